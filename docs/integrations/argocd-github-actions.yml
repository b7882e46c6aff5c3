# GitHub Actions: .github/workflows/sync.yml
on:
  # Name the folders that the Application reads, so that a commit to another one replaces no request.
  push: { branches: [main], paths: ["api/**"] }
  workflow_dispatch: { inputs: { LIVE: { type: boolean, description: Compare with the live objects } } }

jobs:
  sync:
    runs-on: ubuntu-latest
    # environment: production
    permissions: { contents: read, id-token: write }
    env:
      COUNTERSIGN_URL: https://countersign.example.com
      ARGOCD_SERVER: ${{ vars.ARGOCD_SERVER }}
      ARGOCD_AUTH_TOKEN: ${{ secrets.ARGOCD_AUTH_TOKEN }} # zizmor: ignore[secrets-outside-env]
      ARGOCD_OPTS: --grpc-web
      APP: api
      LIVE: ${{ inputs.LIVE && 'true' || '' }}
    steps:
      - { uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd, with: { persist-credentials: false } } # v6.0.2
      - run: |
          curl -fsS --retry 5 --proto =https --create-dirs -o .bin/countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          curl -fsS --retry 5 --create-dirs -o .bin/argocd "https://$ARGOCD_SERVER/download/argocd-linux-amd64"
          chmod +x .bin/countersign .bin/argocd
          namespace=$(.bin/argocd app get "$APP" --refresh | awk '/^Namespace:/ { print $2 }')
          render=".bin/argocd app manifests $APP --revision $GITHUB_SHA"
          $render > release.yaml
          .bin/argocd app manifests "$APP" --source live > live.yaml
          # The sync prunes again what a finalizer has kept, so approvers must see that.
          if grep -q '^  deletionTimestamp:' live.yaml; then LIVE=true; fi
          # An object is the same whether or not it names the Application's own namespace.
          sed -i.full "/^metadata:/,/^[^ ]/{/^  namespace:.$namespace\$/d;}" release.yaml live.yaml
          # The approved command syncs only if the commit still renders what approvers saw.
          sync="$render \$newest | cmp - release.yaml.full && .bin/argocd app sync $APP --revision $GITHUB_SHA --prune \$newest"
          # Where no one approves, the gate can ask for the newest commit. Its denial then has the flags for another try.
          read_denial="cat sync.log; newest=\$(grep -Eo -- '--(revisions?|source-positions)=[0-9a-f]+' sync.log)"
          exec .bin/countersign run --ci="$APP" --action release.deploy --project api --environment production \
            --timeout 2h --payload release.yaml ${LIVE:+--before live.yaml} --bind-command -- \
            sh -c "for try in 1 2 3 4 5; do { $sync; } 2> sync.log && exit; $read_denial || break; done; exit 1"
