# GitHub Actions: .github/workflows/policies.yml
name: Policies
on:
  pull_request: { paths: [policies.yaml, cases.yaml] }
  push: { branches: [main], paths: [policies.yaml] }
permissions: { contents: read }
env:
  COUNTERSIGN_URL: https://countersign.example.com

jobs:
  # A pull request can change this job, so its token can only read.
  plan:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - env:
          COUNTERSIGN_TOKEN: ${{ secrets.COUNTERSIGN_READ_TOKEN }} # zizmor: ignore[secrets-outside-env]
        run: |
          curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          chmod +x countersign
          ./countersign policy test policies.yaml cases.yaml
          ./countersign policy plan policies.yaml

  apply:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    concurrency: policies
    permissions: { contents: read, id-token: write }
    steps:
      # The newest commit, so that re-running an old job doesn't bring back old policies.
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false, ref: refs/heads/main }
      - run: |
          curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          chmod +x countersign
          ./countersign policy test policies.yaml cases.yaml
          # Status 20 means that the change waits for approval. Countersign then applies it without this job.
          ./countersign policy apply policies.yaml --prune --reason "$(git log -1 --format=%s)" || [ $? = 20 ]
