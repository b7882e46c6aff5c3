# GitLab CI: .gitlab-ci.yml
# The image needs curl and git, as the default one at GitLab.com has.
variables:
  COUNTERSIGN_URL: https://countersign.example.com

.countersign:
  before_script:
    - curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
    - chmod +x countersign
    - ./countersign policy test policies.yaml cases.yaml

# A merge request can change this job, so its token can only read.
plan:
  extends: .countersign
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - COUNTERSIGN_TOKEN="$COUNTERSIGN_READ_TOKEN" ./countersign policy plan policies.yaml

apply:
  extends: .countersign
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      changes: [policies.yaml]
  resource_group: policies
  # With an environment, GitLab can refuse the retry of an outdated job.
  environment: policies
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: https://countersign.example.com
  script:
    # Status 20 means that the change waits for approval. Countersign then applies it without this job.
    - ./countersign policy apply policies.yaml --prune --reason "$(git log -1 --format=%s)" || [ $? = 20 ]
