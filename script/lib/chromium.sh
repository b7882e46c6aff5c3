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

# compile_browser_script NAME FOLDER: compiles end2end/NAME.ts into FOLDER, and finds its browser. Needs build.sh.
compile_browser_script() {
  compile_script "end2end/$1.ts" "$2"
  find_chromium || fail "Chromium is missing. Set CHROMIUM to its path, or install it with: $INSTALL_CHROMIUM"
}
