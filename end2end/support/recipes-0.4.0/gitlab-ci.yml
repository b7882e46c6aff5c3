# GitLab CI: .gitlab-ci.yml
#
# At GitLab, Settings → CI/CD → Variables: COUNTERSIGN_URL, the server's public address. No secret.
# If several organizations use that server, also set COUNTERSIGN_ORGANIZATION there: the slug of yours.
# In Countersign, Settings → Service accounts: one that trusts this project and its default branch.
# The image needs the command `countersign`, or the runner does (shell executor).
stages: [approval, deploy]

.production:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  interruptible: false
  variables:
    # Stays the same when you retry a job, so that it continues the same request. To ask again, run a new pipeline.
    KEY: gitlab-$CI_PIPELINE_ID
  # Proves to Countersign which job it is and who started it. Works for one command.
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: $COUNTERSIGN_URL

# Waits outside the queue, so a newer release can ask for approval meanwhile and replace this one.
# It names the command so that the approval covers it, and doesn't run it.
approval:
  extends: .production
  stage: approval
  # The project's own limit (Settings → CI/CD) must allow it, too.
  timeout: 25 hours
  script:
    # Not from $CI_COMMIT_TITLE: GitLab replaces `$NAME` in it by that variable, so a title could spell out the token.
    - REASON="$(git log -1 --format=%s || echo "Commit $CI_COMMIT_SHORT_SHA") ($CI_PIPELINE_URL)"
    - |
      exec countersign run --wait-only --action release.deploy --project api --environment production \
        --reason "$REASON" --payload release.yaml --idempotency-key "$KEY" --timeout 24h \
        --not-before next-window --on-interrupt leave \
        --bind deploy.sh --bind-command -- ./deploy.sh release.yaml

# Runs what was approved, one deployment at a time.
deploy:
  extends: .production
  stage: deploy
  resource_group: production
  environment:
    name: production
  script:
    # The same reason as above, for the same request.
    - REASON="$(git log -1 --format=%s || echo "Commit $CI_COMMIT_SHORT_SHA") ($CI_PIPELINE_URL)"
    - |
      exec countersign run --no-wait --action release.deploy --project api --environment production \
        --reason "$REASON" --payload release.yaml --idempotency-key "$KEY" \
        --not-before next-window --on-interrupt leave \
        --bind deploy.sh --bind-command -- ./deploy.sh release.yaml
