# Builds the site and its server. Sourced after common.sh and tools.sh.

# The files that the server and its site are built from.
SOURCES=(.cargo CHANGELOG.md Cargo.lock Cargo.toml admission app docs frontend governance messages migration package-lock.json public reader rust-toolchain.toml server service style words)

# npm_packages FOLDER COMMAND: installs the folder's npm packages if its lock file has changed.
npm_packages() {
  local folder="$ROOT/$1" stamp="$ROOT/$1/node_modules/.installed-lock"
  if ! cmp -s "$folder/package-lock.json" "$stamp"; then
    step "Installing the npm packages of $1" npm --prefix "$folder" "$2" --no-audit --no-fund --no-save
    cp "$folder/package-lock.json" "$stamp"
  fi
}

# compile_script FILE FOLDER [FILE…]: compiles scripts into FOLDER, because Node needs extensions in imports, and no parameter properties.
compile_script() {
  command -v npm >/dev/null || fail "Node.js is missing. Install Node 26 or newer and run this again."
  npm_packages end2end ci
  step "Compiling $1" in_root end2end/node_modules/.bin/tsc "$1" "${@:3}" --ignoreConfig --noCheck --rootDir end2end --target es2025 --module commonjs --outDir "$2"
  # Override any package.json in a folder above.
  echo '{ "type": "commonjs" }' >"$2/package.json"
}

# ensure_site_tools: installs what `cargo leptos build` needs.
ensure_site_tools() {
  ensure_rust
  ensure_wasm_bindgen
  ensure_cargo_leptos
  ensure_tailwind
}

# Not `npm ci`: Tailwind's lock names optional packages of other systems, which npm drops from it.
ensure_tailwind() { npm_packages . install; }

# macOS has shasum instead.
CHECKOUT_ID="$(printf '%s' "$ROOT" | { sha256sum 2>/dev/null || shasum -a 256; } | cut -c1-16)"
# Each of these folders holds the last `server` of its kind that was built from this checkout.
RELEASE="$CACHE/release/$CHECKOUT_ID"
OPTIMIZED="$CACHE/serve/$CHECKOUT_ID"
FIRST="$CARGO_TARGET_DIR/first-start"
# The folder of the `countersign` command that script/serve builds. It's in the checkout, so that the README can name it.
COMMAND_FOLDER="$ROOT/target/bin"

# is_current PROGRAM [SOURCE…]: whether the program is newer than the server's sources and these.
is_current() { [ -x "$1" ] && [ -z "$(in_root find "${SOURCES[@]}" "${@:2}" -newer "$1" -print -quit)" ]; }

# keep_program PROGRAM FOLDER STARTED: copies the program into FOLDER. It gets the time of the file STARTED, so that edits made
# during the build are newer.
keep_program() {
  local copy="$2/${1##*/}"
  mkdir -p "$2"
  cp "$1" "$copy.$$"
  touch -r "$3" "$copy.$$"
  mv "$copy.$$" "$copy"
}

# release: builds the release server into $RELEASE, with its site inside.
release() {
  ! is_current "$RELEASE/server" || return 0
  local started
  started="$(mktemp)"
  [ -x "$RELEASE/server" ] || say "  The first release build takes about an hour on two cores."
  # It builds the site first, and server/build.rs then puts that into the server.
  step "Building the release" in_root env COUNTERSIGN_SITE="$ROOT/target/site" cargo leptos build --release --split --precompress \
    --bin-cargo-args=--locked --lib-cargo-args=--locked
  keep_program "$CARGO_TARGET_DIR/release/server" "$RELEASE" "$started"
  rm "$started"
}

# build_static_command: builds a `countersign` that needs no shared library, and sets $COMMAND. Uses musl if its target and its C
# compiler are installed, and otherwise glibc.
build_static_command() {
  local target
  target="$(uname -m)-unknown-linux-musl"
  if [ ! -d "$(in_root rustc --print sysroot)/lib/rustlib/$target" ] || ! command -v musl-gcc >/dev/null; then target="${target%musl}gnu"; fi
  # With static glibc, random numbers would otherwise need /dev/urandom.
  step "Building the command for $target" in_root env RUSTFLAGS='-C target-feature=+crt-static --cfg getrandom_backend="linux_getrandom"' \
    cargo build --release --locked --package cli --target "$target"
  COMMAND="$CARGO_TARGET_DIR/$target/release/countersign"
}

# The functions below serve and test from source. They use neither cargo-leptos nor LTO, because each adds minutes to the build.

# build_first_programs: builds an unoptimized server into $FIRST, and the command into $COMMAND_FOLDER. That server reads its site
# from a folder.
build_first_programs() {
  local started
  started="$(mktemp)"
  # In one run, because the command alone would compile most of its crates again, with other features.
  COUNTERSIGN_SITE= build_packages "Building the server and the command" first-start --package server --package cli
  keep_program "$FIRST/countersign" "$COMMAND_FOLDER" "$started"
  rm "$started"
}

# build_packages TITLE PROFILE --package NAME…: shows how many of their crates are compiled.
build_packages() {
  local COUNTS
  COUNTS="$(mktemp -d)"
  HOW_FAR=count_crates step "$1" in_root compile_packages "${@:2}"
  rm -r "$COUNTS"
}

compile_packages() {
  cargo tree "${@:2}" --edges normal,build --prefix none >"$COUNTS/tree" &&
    cargo build --profile "$1" "${@:2}" --message-format json-render-diagnostics >"$COUNTS/messages"
}

count_crates() {
  [ -e "$COUNTS/messages" ] || { say "downloading crates"; return; }
  local compiled total
  # Cargo also reports a crate's build script, and reports twice what both macros and the server use.
  compiled="$(awk -F '"' '$4 == "compiler-artifact" && !/"custom-build"/ && !seen[$8]++ { n++ } END { print n + 0 }' "$COUNTS/messages")"
  total="$(awk 'NF && !seen[$1 $2]++ { n++ } END { print n }' "$COUNTS/tree")"
  say "$compiled of $total crates"
}

# start_site: creates the temporary folder $BUILD, with the public files and the styles in $BUILD/site. Each start has its own folder,
# because another one can build meanwhile.
start_site() {
  BUILD="$(mktemp -d "$CACHE/site.XXXXXX")"
  trap 'rm -rf "$BUILD"' EXIT
  touch "$BUILD/started"
  add_styles
}

# add_styles: puts the public files and the styles into $BUILD/site.
add_styles() {
  ensure_tailwind
  mkdir -p "$BUILD/site/pkg"
  cp -r "$ROOT/public/." "$BUILD/site/"
  step "Building the styles" in_root node_modules/.bin/tailwindcss --minify --input style/tailwind.css --output "$BUILD/site/pkg/countersign.css"
}

# add_wasm [PROFILE]: builds the wasm into $BUILD/site.
add_wasm() {
  local target=wasm32-unknown-unknown profile="${1:-wasm-serve}"
  ensure_wasm_bindgen
  ensure_wasm_split
  step "Building the wasm" in_root cargo rustc --profile "$profile" --package frontend --lib --target "$target" \
    --target-dir "$CARGO_TARGET_DIR/front" -- -C link-arg=--emit-relocs
  # As `cargo leptos build --split` does: each lazy island gets its own file.
  mkdir "$BUILD/wasm"
  step "Splitting the wasm" wasm-split-cli --out-name countersign "$CARGO_TARGET_DIR/front/$target/$profile/frontend.wasm" "$BUILD/wasm"
  mv "$BUILD/wasm/countersign.wasm" "$BUILD/unbound.wasm"
  step "Binding the wasm" wasm-bindgen --target web --no-typescript --remove-name-section --remove-producers-section \
    --keep-lld-exports --no-demangle --out-name countersign --out-dir "$BUILD/wasm" "$BUILD/unbound.wasm"
  mv "$BUILD/wasm/countersign_bg.wasm" "$BUILD/countersign.wasm"
  cp -r "$BUILD/wasm/." "$BUILD/site/pkg/"
  # Last, because a running server links to all these files as soon as this one exists.
  mv "$BUILD/countersign.wasm" "$BUILD/site/pkg/"
}

# build_optimized_server: builds an optimized server into $OPTIMIZED, with $BUILD/site inside.
build_optimized_server() {
  COUNTERSIGN_SITE="$BUILD/site" build_packages "Building the optimized server" serve --package server
  keep_program "$CARGO_TARGET_DIR/serve/server" "$OPTIMIZED" "$BUILD/started"
}

in_root() { (cd "$ROOT" && "$@"); }
