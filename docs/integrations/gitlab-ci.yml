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
  variables:
    KEY: gitlab-$CI_JOB_ID
  script:
    # The next job runs the same request. To ask again, retry this job first.
    - echo "KEY=$KEY" > approval.env
    # Not from $CI_COMMIT_TITLE: GitLab replaces `$NAME` in it by that variable, so a title could spell out the token.
    - REASON="$(git log -1 --format=%s || echo "Commit $CI_COMMIT_SHORT_SHA") ($CI_PIPELINE_URL)"
    # With `exec`, cancelling the job cancels the request (Docker and Kubernetes executors).
    - |
      exec countersign run --wait-only --action release.deploy --project api --environment production \
        --reason "$REASON" --payload release.yaml --idempotency-key "$KEY" --timeout 24h \
        --bind deploy.sh --bind-command -- ./deploy.sh release.yaml
  artifacts:
    reports:
      dotenv: approval.env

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
        --bind deploy.sh --bind-command -- ./deploy.sh release.yaml
