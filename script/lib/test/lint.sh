# The parts `lint` and `clippy`.

# A test in the browser costs several times as much as one over HTTP. A test that also runs without JavaScript counts twice.
MAX_BROWSER_RUNS=140

part_lint() {
  check "rustfmt" in_checkout cargo fmt --all --check
  # The benchmarks skip clippy, which would compile 150 more crates, including other policy engines.
  check "rustfmt, benchmarks" in_checkout cargo fmt --manifest-path script/benchmarks/Cargo.toml --check
  if has_linter typos "Spelling"; then check "Spelling" in_checkout typos; fi
  if has_linter promtool "Alert rules"; then check "Alert rules" promtool test rules docs/prometheus/alerts.test.yaml; fi
  check_dependencies
  if python3 -c 'import tomllib' 2>/dev/null; then
    check "The packages' list of crates" python3 packaging/sbom.py . 0 0 /dev/null
  else
    skip "The packages' list of crates" "missing Python 3.11"
  fi
  npm_packages end2end ci
  check "Types of the scripts and the browser tests" npm --prefix end2end run types
  check "The scripts for pictures and benchmarks parse" parse_browser_scripts
  check "At most $MAX_BROWSER_RUNS runs in the browser" limit_browser_runs
  check "The script that copies the sources" node --test script/lib/test/copy-sources.test.mjs
  ensure_tailwind
  check "Every class has a style" find_unstyled_classes
}

find_unstyled_classes() {
  node_modules/.bin/tailwindcss --minify --input style/tailwind.css --output "$TEMP/styles.css" &&
    node script/lib/test/unstyled-classes.mjs "$TEMP/styles.css"
}

# These scripts run as CommonJS, unlike the tests that share their files, so they can't use import.meta.
parse_browser_scripts() {
  local folder status=0
  folder="$(mktemp -d)"
  compile_script end2end/pictures.ts "$folder" end2end/{admission,reacting}.ts
  find "$folder" -name '*.js' -print0 | xargs -0 -n 1 node --check || status=$?
  rm -rf "$folder"
  return "$status"
}

# run_clippy [PROGRAM]: always with the tests' packages and features, because another set would compile shared crates again.
run_clippy() {
  local targets=(--all-targets)
  [ $# = 0 ] || targets=(--test "$1")
  cargo clippy "${WORKSPACE[@]}" "${targets[@]}" -- -D warnings
}

part_clippy() {
  check "clippy" run_clippy
  # In the workspace, the command gets the features that the server turns on.
  check "The command compiles alone" cargo check --package cli --quiet
  check "clippy, browser side" cargo clippy -p frontend -p app --features app/islands --profile wasm-dev \
    --target wasm32-unknown-unknown --target-dir "$CARGO_TARGET_DIR/front" --quiet -- -D warnings
}

limit_browser_runs() {
  local list runs
  list="$(npm --prefix end2end test --silent -- --list)" || { say "$list"; return 1; }
  runs="$(awk '/^Total:/ { print $2 }' <<<"$list")"
  say "end2end/tests has $runs runs. Tests that need no browser belong in server/tests/forms."
  [ "$runs" -le "$MAX_BROWSER_RUNS" ]
}

# has_linter TOOL TITLE: installs the tool if it's missing. Reports it if that fails.
has_linter() {
  command -v "$1" >/dev/null || ("install_${1//-/_}") || true
  command -v "$1" >/dev/null && return 0
  report_missing "$@"
  return 1
}

check_dependencies() {
  has_linter cargo-deny "Licences and advisories of dependencies" || return 0
  check "Licences of dependencies" cargo deny check licenses bans sources
  if cargo deny fetch db >/dev/null 2>&1; then
    check "Advisories for dependencies" cargo deny check --disable-fetch advisories
  else
    skip "Advisories for dependencies" "their database can't be reached"
  fi
}
