# Runs tests in a copy of the checkout. Cargo goes by paths and file times, so it would compile a fresh clone again, and miss
# an edit with an old time. The copy has a fixed path, and a file there gets a new time exactly when its content changes.

CHECKOUT="$ROOT"
TEST_FOLDER="$CACHE/test"

# in_test_folder COMMAND…: locks the copy, updates it, and runs the command there. ROOT then names the copy.
in_test_folder() {
  require_compilers
  command -v flock >/dev/null || fail "flock is missing. Install the package util-linux, or flock on macOS."
  mkdir -p "$TEST_FOLDER"
  exec 9>"$TEST_FOLDER/lock"
  if ! flock -n 9; then
    say "Waiting for another script/test to finish."
    flock 9
  fi
  # A quick command that brings the checkout's Cargo.lock up to date. The build would change only the copy's.
  in_checkout cargo tree --package words --depth 0 ${CI:+--locked} >/dev/null
  ROOT="$TEST_FOLDER/sources"
  node "$CHECKOUT/script/lib/test/copy-sources.mjs" "$CHECKOUT" "$ROOT" "$CACHE" "$LOGS" "$CARGO_TARGET_DIR"
  CARGO_TARGET_DIR="$TEST_FOLDER/target"
  # Where CI is set, Cargo would turn this off, and so compile again all that earlier runs left in the folder.
  export CARGO_INCREMENTAL="${CARGO_INCREMENTAL:-1}"
  cd "$ROOT"
  # Programs don't inherit the lock, so one that outlives a killed run can't block the next.
  "$@" 9>&-
}

in_checkout() { (cd "$CHECKOUT" && "$@"); }

# copy_snapshots_back FILE: copies the snapshots and generated pages that are newer than FILE into the checkout.
copy_snapshots_back() {
  local snapshot
  find . -name node_modules -prune -o \( -name '*.snap' -o -path './docs/*.md' \) -newer "$1" -print | while read -r snapshot; do
    mkdir -p "$CHECKOUT/$(dirname "$snapshot")"
    cp "$snapshot" "$CHECKOUT/$snapshot"
    say "Updated ${snapshot#./}"
  done
}
