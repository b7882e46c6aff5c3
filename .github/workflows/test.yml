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
      - uses: actions/setup-node@6044e13b5dc448c55e2357c09f80417699197238 # v6.2.0
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          path: ~/.cache/countersign/tools
          key: tools-${{ runner.os }}-${{ hashFiles('script/lib/tools.sh') }}
      - id: dependencies
        uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830 # v4.3.0
        with:
          # The database drivers depend on the second folder, and would compile again if its files had new times.
          path: |
            ~/.cache/countersign/test/target
            ~/.cache/countersign/test/sources/migration/no-built-in-roots
          key: dependencies-${{ runner.os }}-${{ hashFiles('Cargo.lock', 'Cargo.toml', '*/Cargo.toml', 'rust-toolchain.toml', '.cargo/config.toml') }}
      # Faster than letting script/test install them.
      - uses: taiki-e/install-action@073e1fd0bc889c9aee68dbaaa927cde1b5653a83 # v2.90.11
        with:
          tool: cargo-deny,typos
      - run: .ci/run
        env:
          # Saves time and disk space, because the runner keeps no build of our own crates.
          CARGO_INCREMENTAL: 0
      - name: Leave our own crates out of the cache
        if: steps.dependencies.outputs.cache-hit != 'true'
        run: |
          target=~/.cache/countersign/test/target
          cargo clean --workspace --target-dir "$target"
          cargo clean --workspace --target-dir "$target/front" --profile wasm-dev --target wasm32-unknown-unknown
