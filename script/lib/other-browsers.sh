# Finds or installs Firefox and WebKit, with their WebDrivers. Sourced after common.sh and tools.sh.

GECKODRIVER_VERSION=0.36.0

# find_firefox: sets FIREFOX and GECKODRIVER. Returns 1 if one is missing and can't be installed.
find_firefox() {
  local folder="$CACHE/tools/geckodriver-$GECKODRIVER_VERSION"
  if ! command -v firefox-esr firefox >/dev/null && can_install_packages; then (debian_packages firefox-esr) || return 1; fi
  FIREFOX="$(command -v firefox-esr || command -v firefox)" || return 1

  GECKODRIVER="$(command -v geckodriver)" && return
  GECKODRIVER="$folder/bin/geckodriver"
  [ -x "$GECKODRIVER" ] || conda_tool geckodriver "$folder" "geckodriver=$GECKODRIVER_VERSION"
}

# find_webkit: sets WEBKIT. Returns 1 if it or its driver is missing and can't be installed.
find_webkit() {
  if ! hash WebKitWebDriver Xvfb 2>/dev/null; then
    can_install_packages && (debian_packages webkit2gtk-driver xvfb) || return 1
  fi
  WEBKIT="$(compgen -G '/usr/lib/*/webkit2gtk-4.1/MiniBrowser')"
}
