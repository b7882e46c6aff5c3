# GitHub Actions: .github/workflows/deploy.yml
#
# At GitHub, Settings → Secrets and variables → Actions: the variable COUNTERSIGN_URL, the server's public address. No secret.
# If several organizations use that server, also set COUNTERSIGN_ORGANIZATION below, under `env`: the slug of yours.
# In Countersign, Settings → Service accounts: one that trusts this repository and its branch `main`.
# The runner needs the command `countersign` (on your own runner, or in the image of `container:`).
name: Deploy
on:
  push:
    branches: [main]
  # To ask again after a request has ended, start a new run.
  workflow_dispatch:

permissions:
  contents: read
  # Lets jobs prove to Countersign who they are and who started them.
  id-token: write

env:
  COUNTERSIGN_URL: ${{ vars.COUNTERSIGN_URL }}
  # Stays the same when you re-run a job, so that it continues the same request.
  KEY: github-${{ github.repository_id }}-${{ github.run_id }}
  # Other people write commit messages, so they reach the shell as a variable and never as part of the script.
  REASON: ${{ github.event.head_commit.message || github.sha }} (${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }})

jobs:
  # Waits outside the queue, so a newer release can ask for approval meanwhile and replace this one.
  # It names the command so that the approval covers it, and doesn't run it.
  approval:
    runs-on: [self-hosted, linux]
    # A job on a hosted runner ends after 6 hours, on your own after 5 days.
    timeout-minutes: 1500
    steps:
      - uses: actions/checkout@v4
      - name: Wait for approval
        run: |
          exec countersign run --wait-only --action release.deploy --project api --environment production \
            --reason "$REASON" --payload release.yaml --idempotency-key "$KEY" --timeout 24h \
            --not-before next-window --on-interrupt leave \
            --bind deploy.sh --bind-command -- ./deploy.sh release.yaml

  # Runs what was approved, one deployment at a time.
  deploy:
    needs: approval
    runs-on: [self-hosted, linux]
    timeout-minutes: 60
    concurrency:
      group: deploy-production
      cancel-in-progress: false
      # Keeps every approved deployment that waits, not only the latest to arrive. Older GitHub Enterprise Servers lack it.
      queue: max
    steps:
      - uses: actions/checkout@v4
      - name: Deploy
        run: |
          exec countersign run --no-wait --action release.deploy --project api --environment production \
            --reason "$REASON" --payload release.yaml --idempotency-key "$KEY" \
            --not-before next-window --on-interrupt leave \
            --bind deploy.sh --bind-command -- ./deploy.sh release.yaml
