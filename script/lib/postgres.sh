# Runs a temporary PostgreSQL on a free port, for tests and benchmarks. Sourced after common.sh.

# The server's folder. It's empty until the server starts.
POSTGRES_DIR=

# Options for tests, which need neither durability nor autovacuum.
POSTGRES_FOR_TESTS=(-c max_connections=200 -c fsync=off -c synchronous_commit=off -c full_page_writes=off -c wal_level=minimal
  -c max_wal_senders=0 -c autovacuum=off)

# start_postgres FOLDER [OPTION…]: installs PostgreSQL if need be, starts it below FOLDER with the empty databases postgres and
# migrated, and sets POSTGRES_URL, to which the name of a database is added.
start_postgres() {
  POSTGRES_BIN="$(postgres_bin)"
  if [ -z "$POSTGRES_BIN" ]; then
    debian_packages postgresql
    POSTGRES_BIN="$(postgres_bin)"
  fi
  POSTGRES_DIR="$(mktemp -d "$1/countersign-postgres.XXXXXX")"
  POSTGRES_PORT="$(free_port)"
  POSTGRES_URL="postgres://postgres@127.0.0.1:$POSTGRES_PORT"
  [ "$(id -u)" != 0 ] || chown postgres "$POSTGRES_DIR"
  step "Starting a temporary PostgreSQL" create_and_start_postgres "${@:2}"
}

# postgres_bin: the folder with the server's programs. Debian keeps them off the PATH, one folder a version.
postgres_bin() {
  local initdb
  initdb="$(ls /usr/lib/postgresql/*/bin/initdb 2>/dev/null | sort -V | tail -n 1)" || true
  [ -n "$initdb" ] || initdb="$(command -v initdb)" || return 0
  dirname "$initdb"
}

stop_postgres() {
  [ -n "$POSTGRES_DIR" ] || return 0
  as_postgres "$POSTGRES_BIN/pg_ctl" -D "$POSTGRES_DIR/data" -m immediate stop >/dev/null 2>&1 || true
  rm -rf "$POSTGRES_DIR"
}

create_and_start_postgres() {
  as_postgres "$POSTGRES_BIN/initdb" -D "$POSTGRES_DIR/data" -U postgres -A trust -E UTF8 --no-sync
  local options="-p $POSTGRES_PORT -c listen_addresses=127.0.0.1 -k $POSTGRES_DIR $*"
  as_postgres "$POSTGRES_BIN/pg_ctl" -D "$POSTGRES_DIR/data" -w -l "$POSTGRES_DIR/log" -o "$options" start
  as_postgres "$POSTGRES_BIN/createdb" -h 127.0.0.1 -p "$POSTGRES_PORT" -U postgres migrated
}

# PostgreSQL refuses to run as root.
as_postgres() {
  if [ "$(id -u)" = 0 ]; then (cd / && runuser -u postgres -- "$@"); else "$@"; fi
}

free_port() {
  node -e 'const s = require("net").createServer().listen(0, "127.0.0.1", () => { console.log(s.address().port); s.close() })'
}
