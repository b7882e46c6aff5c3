# Builds the site and its server. Sourced after common.sh and tools.sh.

# What a release is made of.
SOURCES=(.cargo CHANGELOG.md Cargo.lock Cargo.toml app docs frontend governance messages migration package-lock.json public rust-toolchain.toml server service style words)

# npm_packages FOLDER COMMAND: installs by the lock file, and only when that has changed.
npm_packages() {
  local folder="$ROOT/$1" stamp="$ROOT/$1/node_modules/.installed-lock"
  if ! cmp -s "$folder/package-lock.json" "$stamp"; then
    step "Installing the npm packages of $1" npm --prefix "$folder" "$2" --no-audit --no-fund --no-save
    cp "$folder/package-lock.json" "$stamp"
  fi
}

ensure_site_tools() {
  ensure_build_tools
  # Not `npm ci`: Tailwind's lock names optional packages of other systems, which npm drops from it.
  npm_packages . install
}

# first_server: leaves in $FIRST a server that compiles in a fraction of the release's time. It isn't optimized, and its
# pages have no wasm, which they can do without.
first_server() {
  FIRST="$CARGO_TARGET_DIR/debug/server"
  npm_packages . install
  # A folder for this start alone: another one can build meanwhile, from this checkout or another.
  SITE="$(mktemp -d "$CACHE/site.XXXXXX")"
  trap 'rm -rf "$SITE"' EXIT
  mkdir "$SITE/pkg"
  cp -r "$ROOT/public/." "$SITE/"
  step "Building the styles" in_root node_modules/.bin/tailwindcss --minify --input style/tailwind.css --output "$SITE/pkg/countersign.css"
  step "Building a first server" in_root env COUNTERSIGN_SITE="$SITE" cargo build --package server
  rm -rf "$SITE"
}

# has_release: whether this checkout was ever built as a release.
has_release() { [ -x "$CACHE/release/$(checkout_id)/server" ]; }

# macOS has shasum instead.
checkout_id() { printf '%s' "$ROOT" | { sha256sum 2>/dev/null || shasum -a 256; } | cut -c1-16; }

# release: leaves the release server in $RELEASE, with its site inside, building only what changed.
release() {
  RELEASE="$CACHE/release/$(checkout_id)"
  if [ -x "$RELEASE/server" ] && [ -z "$(cd "$ROOT" && find "${SOURCES[@]}" -newer "$RELEASE/server" -print -quit)" ]; then
    return 0
  fi
  local started
  started="$(mktemp)"
  [ -x "$RELEASE/server" ] || say "  The first release build takes about 20 minutes on two cores."
  # It builds the site first, and server/build.rs then puts that into the server.
  step "Building the release" in_root env COUNTERSIGN_SITE="$ROOT/target/site" cargo leptos build --release --precompress
  rm -rf "$RELEASE.new"
  mkdir -p "$RELEASE.new"
  cp "$CARGO_TARGET_DIR/release/server" "$RELEASE.new/"
  # What was edited while it was being built is newer than it.
  touch -r "$started" "$RELEASE.new/server"
  rm -rf "$RELEASE" "$started"
  mv "$RELEASE.new" "$RELEASE"
}

in_root() { (cd "$ROOT" && "$@"); }
