# Builds the Rust tests, and runs them on either database.

WORKSPACE=(--workspace --exclude frontend --features app/ssr)

# The modules of server/tests that also run on PostgreSQL.
HTTP_TESTS_ON_POSTGRES=(
  # Stored data, outages, workers, races and strict input.
  released copy upgrades operation stored_secrets outages outbox executors mails webhooks_http live sessions double_submit
  rest::{idempotency,lists,long_poll,payloads,scim,statements,strictness,trips}
  # These send statements that no test of `service` does. RUST_LOG=sql=trace shows a server's statements.
  base_path demo pipelines private_requests rest::{audit,break_glass,coverage,protection,targets} forms::{production,project_teams}
)

# build_tests: builds all test programs and the server in one cargo run, once.
build_tests() {
  [ ! -e "$TEMP/programs" ] || return 0
  PART=build check "Building the tests" list_programs
  [ -s "$TEMP/programs" ] || exit 1
  # A copy, because the server looks for its site beside itself.
  mkdir "$TEMP/release"
  # If the server didn't compile, don't test a stale one from an earlier build.
  if grep -q '"executable":"[^"]*/debug/server"' "$TEMP/messages"; then
    cp "$CARGO_TARGET_DIR/debug/server" "$TEMP/release/"
  else
    say "The server isn't built, so what needs it fails."
  fi
}

# list_programs: builds with --keep-going, so that a package that doesn't compile can't hide the others' results.
list_programs() {
  local status=0
  cargo build "${WORKSPACE[@]}" --tests --bins --keep-going --message-format=json-render-diagnostics >"$TEMP/messages" || status=1
  node script/lib/test/programs.mjs <"$TEMP/messages" >"$TEMP/programs"
  return "$status"
}

# run_programs PACKAGE [ARGUMENT…]: runs that package's test programs, with the user's OPTIONS.
run_programs() {
  local package folder program failed=0
  # The programs run without cargo, so set the variables that it would set.
  local -x INSTA_UPDATE=no INSTA_WORKSPACE_ROOT="$ROOT" PROPTEST_RNG_SEED="${PROPTEST_RNG_SEED:-1}" TMPDIR="$MEMORY"
  # Use more threads than cores, because tests often wait for PostgreSQL, a process or a deadline.
  local -x RUST_TEST_THREADS="${RUST_TEST_THREADS:-$(($(getconf _NPROCESSORS_ONLN) + 2))}"
  while IFS=$'\t' read -r package folder program; do
    [ "$package" = "$1" ] || continue
    (cd "$folder" && CARGO_MANIFEST_DIR="$folder" nice -n "${NICENESS:-0}" "$program" "${@:2}" "${OPTIONS[@]}") || failed=1
  done <"$TEMP/programs"
  return "$failed"
}

# run_one_program PROGRAM [ARGUMENT…]: compiles and runs one test program through cargo.
run_one_program() {
  local status=0 started="$TEST_FOLDER/started"
  touch "$started"
  INSTA_UPDATE="${INSTA_UPDATE:-no}" cargo test "${WORKSPACE[@]}" --test "$@" || status=$?
  copy_snapshots_back "$started"
  return "$status"
}

# check_on_sqlite TITLE COMMAND…: each test starts with a copy of a database that was migrated once.
check_on_sqlite() {
  ensure_sqlite
  unset TEST_DATABASE_URL
  TEST_DATABASE_TEMPLATE="$MIGRATED" check "$1 on SQLite" "${@:2}"
}

# check_on_postgres TITLE COMMAND…: leaves no records, because the run on SQLite has the same pages.
check_on_postgres() {
  ensure_postgres
  (
    unset TEST_RECORDS
    TEST_DATABASE_URL="$POSTGRES_URL/postgres" TEST_DATABASE_TEMPLATE=migrated check "$1 on PostgreSQL" "${@:2}"
  )
}

# run_modules PACKAGE MODULE…: runs the tests of exactly these modules. Fails if one has none, as after a rename.
run_modules() {
  local all module found names=()
  all="$(run_programs "$1" --list)"
  for module in "${@:2}"; do
    found="$(sed -n "/^$module::/s/: test$//p" <<<"$all")"
    [ -n "$found" ] || { say "$1/tests has no module $module."; return 1; }
    names+=($found)
  done
  run_programs "$1" --exact "${names[@]}"
}

# ensure_sqlite: leaves a SQLite database in $MIGRATED, up to date and empty.
ensure_sqlite() {
  MIGRATED="$TEMP/migrated.db"
  [ -e "$MIGRATED" ] || migrate "sqlite://$MIGRATED?mode=rwc"
}

ensure_postgres() {
  [ -z "$POSTGRES_DIR" ] || return 0
  start_postgres "$(memory_folder)" "${POSTGRES_FOR_TESTS[@]}"
  migrate "$POSTGRES_URL/migrated"
}

# migrate URL: brings that database up to date. Its copies must open with any key.
migrate() {
  build_tests
  DATABASE_URL="$1" COUNTERSIGN_SECRETS_KEY=none step "Migrating a database for the tests" "$TEMP/release/server" migrate
}
