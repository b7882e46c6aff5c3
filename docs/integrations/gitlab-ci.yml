# GitLab CI: .gitlab-ci.yml
# The image needs curl and git, as the default one at GitLab.com has.

# Renders the release once, so that a retry deploys the file that was approved.
render:
  stage: build
  script:
    - ./render.sh > release.yaml
  artifacts:
    paths: [release.yaml]

deploy:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # environment: production
  interruptible: false
  timeout: 3 hours
  variables:
    COUNTERSIGN_URL: https://countersign.example.com
    GIT_DEPTH: 100
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: https://countersign.example.com
  script:
    - curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
    - chmod +x countersign
    # In a matrix, each job's name tells it apart.
    - LEG="${CI_NODE_INDEX:+$CI_JOB_NAME}"
    # Put a smoke test into a job of its own.
    - |
      ./countersign run --ci="$LEG" --action release.deploy --project api --environment production \
        --timeout 2h --payload release.yaml --bind deploy.sh -- ./deploy.sh release.yaml
