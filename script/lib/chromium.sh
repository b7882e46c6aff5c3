# Finds or installs the browser for the tests. Sourced after common.sh.

INSTALL_CHROMIUM='(cd end2end && npx playwright install --with-deps --only-shell chromium)'

# find_chromium: leaves the path of a Chromium in $CHROMIUM, or nothing there if Playwright has downloaded its own. Returns 1 if
# there is none, and none can be installed.
find_chromium() {
  local browser
  if [ -n "${CHROMIUM:-}" ]; then
    browser="$(command -v "$CHROMIUM")" || fail "CHROMIUM is $CHROMIUM, and there is no such program."
    CHROMIUM="$browser"
    return
  fi
  # The headless shell runs the tests a third faster than full Chromium.
  CHROMIUM="$(command -v chromium-headless-shell)" && return
  if has_playwright_chromium; then return; fi
  if grep -qx ID=debian /etc/os-release 2>/dev/null && can_install_packages; then (debian_packages chromium-headless-shell) || true; fi
  for browser in chromium-headless-shell google-chrome chromium chromium-browser; do
    CHROMIUM="$(command -v "$browser")" && return
  done
  return 1
}

has_playwright_chromium() {
  (cd "$ROOT/end2end" && node -e 'require("@playwright/test").chromium.launch().then((browser) => browser.close())') >/dev/null 2>&1
}

# compile_browser_script NAME FOLDER: compiles end2end/NAME.ts into FOLDER, because Node 20 can't run TypeScript. Needs build.sh.
compile_browser_script() {
  command -v npm >/dev/null || fail "Node.js is missing. Install Node 20 or newer and run this again."
  npm_packages end2end ci
  find_chromium || fail "Chromium is missing. Set CHROMIUM to its path, or install it with: $INSTALL_CHROMIUM"
  step "Compiling $1.ts" in_root end2end/node_modules/.bin/tsc "end2end/$1.ts" --noCheck --target es2023 --module commonjs --outDir "$2"
  # Override any package.json in a folder above.
  echo '{ "type": "commonjs" }' >"$2/package.json"
}
