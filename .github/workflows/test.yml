name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with: { persist-credentials: false }
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ~/.cache/countersign/tools
          key: tools-${{ runner.os }}-${{ hashFiles('script/lib/tools.sh') }}
      # Faster than letting script/test install them.
      - uses: taiki-e/install-action@073e1fd0bc889c9aee68dbaaa927cde1b5653a83 # v2.90.11
        with:
          tool: cargo-deny,typos
      - run: .ci/run
        env:
          # Saves time and disk space, because the runner keeps no build.
          CARGO_INCREMENTAL: 0
