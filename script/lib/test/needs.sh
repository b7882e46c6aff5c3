# Finds the programs that tests need and that can't be installed here, and skips those tests. Sourced by script/test.

# The names of the missing programs, each between commas.
MISSING=,

# find_missing PART…: names what these parts lack, before anything compiles.
find_missing() {
  local parts=" $* " program in_browser='e2e|postgres|pages|no-js'
  if ! can_install_packages; then
    if [[ "$parts" =~ postgres|cluster ]] && [ -z "$(postgres_bin)" ]; then lacks PostgreSQL "sudo apt-get install postgresql"; fi
    if [[ "$parts" =~ $in_browser ]] && ! has_python; then lacks "Python's venv" "sudo apt-get install python3-venv"; fi
    for program in curl jq openssl; do
      if [[ "$parts" =~ cli|cluster|$in_browser ]] && ! command -v "$program" >/dev/null; then lacks "$program" "sudo apt-get install $program"; fi
    done
  fi
  if [[ "$parts" =~ cluster ]] && [ ! -e "$KUBERNETES/installed" ] && ! conda_client >/dev/null; then
    lacks micromamba '"$SHELL" <(curl -L https://micro.mamba.pm/install.sh)'
  fi
  if [[ "$parts" =~ $in_browser ]]; then
    npm_packages end2end ci
    find_chromium || lacks Chromium "$INSTALL_CHROMIUM"
  fi
  if [[ "$parts" =~ browsers ]]; then
    npm_packages end2end ci
    find_firefox || lacks Firefox "sudo apt-get install firefox-esr && cargo install geckodriver"
    find_webkit || lacks WebKit "sudo apt-get install webkit2gtk-driver xvfb"
  fi
}

# lacks NAME LINE: says that a program is missing, and which line installs it.
lacks() {
  MISSING+="$1,"
  say "$1 is missing, so some tests can't run. To install it: $2"
}

# can_run TITLE NAME…: whether these programs are there or can be installed. If not, reports the check.
can_run() {
  local name lacking=
  for name in "${@:2}"; do [[ "$MISSING" != *",$name,"* ]] || lacking+=", $name"; done
  [ -n "$lacking" ] || return 0
  report_missing "${lacking#, }" "$1"
  return 1
}

# ensure_programs NAME…: installs the missing ones from the Debian packages of the same names.
ensure_programs() { hash "$@" 2>/dev/null || debian_packages "$@"; }

# report_missing NAMES TITLE: skips the check that needs these programs, or fails it with COUNTERSIGN_NO_SKIP.
report_missing() {
  if [ -n "${COUNTERSIGN_NO_SKIP:-}" ]; then check "$2" sh -c 'echo "$0"; exit 1' "Missing: $1"; else skip "$2" "missing $1"; fi
}

# skip TITLE WHY: reports a check that can't run here.
skip() {
  printf '  %-58sskipped\n' "$1"
  say "Skipped: $1 ($2)" >>"$TEMP/skipped"
}
