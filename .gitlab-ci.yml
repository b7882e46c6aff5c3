test:
  image: rust:1.95-trixie
  timeout: 90 minutes
  variables:
    # GitLab caches only what lies in the checkout.
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
    # Saves time and disk space, because the runner keeps no build.
    CARGO_INCREMENTAL: "0"
  cache:
    key:
      files: [script/lib/tools.sh]
    paths: [.cache/countersign/tools]
  before_script:
    - apt-get update
    - apt-get install -y --no-install-recommends nodejs npm
  script:
    - .ci/run
