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
      - uses: actions/checkout@v5
      - uses: actions/cache@v4
        with:
          path: ~/.cache/countersign/tools
          key: tools-${{ runner.os }}-${{ hashFiles('script/lib/tools.sh') }}
      # Faster than letting script/test install them.
      - uses: taiki-e/install-action@v2
        with:
          tool: cargo-deny,typos
      - run: .ci/run
        env:
          # Saves time and disk space, because the runner keeps no build.
          CARGO_INCREMENTAL: 0
