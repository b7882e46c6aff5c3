# GitHub Actions: .github/workflows/deploy.yml
name: Deploy
on: { push: { branches: [main] }, workflow_dispatch: {} }
permissions: { contents: read }

jobs:
  # Renders the release once, so that a re-run deploys the file that was approved.
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - run: ./render.sh > release.yaml
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with: { name: release, path: release.yaml }

  deploy:
    needs: build
    runs-on: ubuntu-latest
    # environment: production
    permissions: { contents: read, id-token: write }
    env:
      COUNTERSIGN_URL: https://countersign.example.com
      LEG: ${{ toJSON(matrix) }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false, fetch-depth: 100 }
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: { name: release }
      - run: |
          curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          chmod +x countersign
          exec ./countersign run --ci="$LEG" --action release.deploy --project api --environment production \
            --timeout 2h --payload release.yaml --bind deploy.sh -- ./deploy.sh release.yaml
          # `exec` ends this step. Put a smoke test into a job of its own.
