# GitHub Actions: .github/workflows/terraform.yml
name: Terraform
on: { push: { branches: [main] }, workflow_dispatch: {} }
permissions: { contents: read }

jobs:
  apply:
    runs-on: ubuntu-latest
    # environment: production
    permissions: { contents: read, id-token: write }
    env:
      COUNTERSIGN_URL: https://countersign.example.com
      # Give each stack of an environment its own name.
      STACK: main
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - uses: hashicorp/setup-terraform@dfe3c3f87815947d99a8997f908cb6525fc44e9e # v4.0.1
      - run: |
          curl -fsS --retry 5 --proto =https -o countersign "$COUNTERSIGN_URL/download/countersign-linux-$(uname -m)"
          chmod +x countersign
          terraform init -input=false
          terraform plan -input=false -out plan
          terraform show -no-color plan > plan.txt
          # The approved command applies the plan only if it still reads like the text that approvers saw.
          exec ./countersign run --ci="$STACK" --action terraform.apply --project api --environment production \
            --timeout 2h --payload plan.txt --skip-empty-plan -- \
            sh -c 'terraform show -no-color plan | cmp - plan.txt && terraform apply plan'
