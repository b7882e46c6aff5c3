# GitLab CI: .gitlab-ci.yml
# The image needs terraform, curl and git.

apply:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # environment: production
  interruptible: false
  timeout: 3 hours
  variables:
    COUNTERSIGN_URL: https://countersign.example.com
    # Give each stack of an environment its own name.
    STACK: main
  id_tokens:
    COUNTERSIGN_ID_TOKEN:
      aud: https://countersign.example.com
  script:
    - curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
    - chmod +x countersign
    - terraform init -input=false
    - terraform plan -input=false -out plan
    - terraform show -no-color plan > plan.txt
    # The approved command applies the plan only if it still reads like the text that approvers saw.
    - |
      ./countersign run --ci="$STACK" --action terraform.apply --project api --environment production \
        --timeout 2h --payload plan.txt --skip-empty-plan -- \
        sh -c 'terraform show -no-color plan | cmp - plan.txt && terraform apply plan'
