test:
  image: rust:1.100-trixie
  timeout: 90 minutes
  variables:
    # GitLab caches only what lies in the checkout.
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
    # Saves time and disk space, because the runner keeps no build of our own crates.
    CARGO_INCREMENTAL: "0"
  cache:
    - key:
        files: [script/lib/tools.sh]
      paths: [.cache/countersign/tools]
    - key:
        prefix: dependencies
        files: [Cargo.lock, rust-toolchain.toml]
      # The database drivers depend on the second folder, and would compile again if its files had new times.
      paths: [.cache/countersign/test/target, .cache/countersign/test/sources/migration/no-built-in-roots]
  before_script:
    # Debian's Node.js is too old.
    - node_file="$(curl -fsSL https://nodejs.org/dist/latest-v26.x/SHASUMS256.txt | grep -o 'node-.*-linux-x64.tar.gz$')"
    - curl -fsSL "https://nodejs.org/dist/latest-v26.x/$node_file" | tar -xz -C /usr/local --strip-components 1
  script:
    - .ci/run
    # Leave our own crates out of the cache.
    - cargo clean --workspace --target-dir .cache/countersign/test/target
    - cargo clean --workspace --target-dir .cache/countersign/test/target/front --profile wasm-dev --target wasm32-unknown-unknown
