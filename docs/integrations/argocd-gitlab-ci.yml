# GitLab CI: .gitlab-ci.yml
# The image needs curl and git, as the default one at GitLab.com has.
sync:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      # Name the folders that the Application reads, so that a commit to another one replaces no request.
      changes: ["api/**/*"]
  # environment: production
  interruptible: false
  timeout: 3 hours
  variables:
    COUNTERSIGN_URL: https://countersign.example.com
    ARGOCD_OPTS: --grpc-web
    APP: api
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: https://countersign.example.com
  script:
    - curl -fsS --retry 5 --proto =https --create-dirs -o .bin/countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
    - curl -fsS --retry 5 --create-dirs -o .bin/argocd "https://$ARGOCD_SERVER/download/argocd-linux-amd64"
    - chmod +x .bin/countersign .bin/argocd
    - namespace=$(.bin/argocd app get "$APP" --refresh | awk '/^Namespace:/ { print $2 }')
    - render=".bin/argocd app manifests $APP --revision $CI_COMMIT_SHA"
    - $render > release.yaml
    # To compare with the live objects, start a pipeline with the variable LIVE.
    - .bin/argocd app manifests "$APP" --source live > live.yaml
    # The sync prunes again what a finalizer has kept, so approvers must see that.
    - if grep -q '^  deletionTimestamp:' live.yaml; then LIVE=true; fi
    # An object is the same whether or not it names the Application's own namespace.
    - sed -i.full "/^metadata:/,/^[^ ]/{/^  namespace:.$namespace\$/d;}" release.yaml live.yaml
    # The approved command syncs only if the commit still renders what approvers saw.
    - sync="$render \$newest | cmp - release.yaml.full && .bin/argocd app sync $APP --revision $CI_COMMIT_SHA --prune \$newest"
    # Where no one approves, the gate can ask for the newest commit. Its denial then has the flags for another try.
    - read_denial="cat sync.log; newest=\$(grep -Eo -- '--(revisions?|source-positions)=[0-9a-f]+' sync.log)"
    - |
      .bin/countersign run --ci="$APP" --action release.deploy --project api --environment production \
        --timeout 2h --payload release.yaml ${LIVE:+--before live.yaml} --bind-command -- \
        sh -c "for try in 1 2 3 4 5; do { $sync; } 2> sync.log && exit; $read_denial || break; done; exit 1"
