# Builds the site, and runs the tests in end2end.

# check_in_browser TITLE PROJECT: runs one project of end2end/playwright.config.ts.
check_in_browser() {
  local options=("--project=$2")
  can_run "$1" Chromium || return 0
  ensure_test_site
  [ -n "${SLACK_PYTHON:-}" ] || options+=(--grep-invert 'slack\.spec\.ts')
  CHROMIUM="$CHROMIUM" SLACK_PYTHON="${SLACK_PYTHON:-}" check "$1" run_playwright "${options[@]}"
}

# run_playwright ARGUMENT…: each part has its own folder for results, because Playwright empties it first.
run_playwright() {
  COUNTERSIGN_SERVER="$TEMP/release/server" COUNTERSIGN_COMMAND="$CARGO_TARGET_DIR/debug/countersign" COUNTERSIGN_MIGRATED="$MIGRATED" \
    TMPDIR="$MEMORY" npm --prefix end2end test --silent -- --output "$CHECKOUT/end2end/test-results/$PART" "$@" "${OPTIONS[@]}"
}

# ensure_test_site: builds the site beside the tests' server, and installs what its tests need, once.
ensure_test_site() {
  local BUILD="$TEMP/release"
  [ ! -e "$BUILD/site" ] || return 0
  ensure_sqlite
  add_styles
  add_wasm wasm-dev
  # With hash.txt, browsers cache the site's files as they do in a release.
  mv "$BUILD/site/pkg/countersign.css" "$BUILD/site/pkg/countersign.test.css"
  echo 'css: test' >"$BUILD/hash.txt"
  if can_run "The Slack app in the browser" "Python's venv" openssl; then
    install_slack_validators
    ensure_programs openssl
  fi
}
