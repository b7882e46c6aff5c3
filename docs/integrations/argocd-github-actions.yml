# GitHub Actions: .github/workflows/sync.yml
on:
  # Name the folders that the Application reads, so that a commit to another one supersedes no request.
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
      - { uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd, with: { persist-credentials: false, fetch-depth: 100 } } # v6.0.2
      - run: |
          curl -fsS --retry 5 --proto =https --create-dirs -o .bin/countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          curl -fsS --retry 5 --create-dirs -o .bin/argocd "https://$ARGOCD_SERVER/download/argocd-linux-amd64"
          chmod +x .bin/countersign .bin/argocd
          exec .bin/countersign run --ci="$APP" --action release.deploy --project api --environment production \
            --timeout 2h --argocd ${LIVE:+--live} --wait-healthy 10m -- \
            .bin/argocd app sync "$APP" --revision "$GITHUB_SHA" --prune
