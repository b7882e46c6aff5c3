# GitLab CI: .gitlab-ci.yml
# The image needs curl and git, as the default one at GitLab.com has.
sync:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      # Name the folders that the Application reads, so that a commit to another one supersedes no request.
      changes: ["api/**/*"]
  # environment: production
  interruptible: false
  timeout: 3 hours
  variables:
    COUNTERSIGN_URL: https://countersign.example.com
    GIT_DEPTH: 100
    ARGOCD_OPTS: --grpc-web
    APP: api
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: https://countersign.example.com
  script:
    - curl -fsS --retry 5 --proto =https --create-dirs -o .bin/countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
    - curl -fsS --retry 5 --create-dirs -o .bin/argocd "https://$ARGOCD_SERVER/download/argocd-linux-amd64"
    - chmod +x .bin/countersign .bin/argocd
    # To compare with the live objects, start a pipeline with the variable LIVE.
    - |
      .bin/countersign run --ci="$APP" --action release.deploy --project api --environment production \
        --timeout 2h --argocd ${LIVE:+--live} --wait-healthy 10m -- \
        .bin/argocd app sync "$APP" --revision "$CI_COMMIT_SHA" --prune
