name: Stand-in for hashicorp/setup-terraform
description: Installs nothing, because the trial has put its own wrapper on the path.
runs:
  using: composite
  steps:
    - run: terraform version
      shell: bash
