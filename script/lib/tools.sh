# Installs the pinned build tools into the user's cache. Sourced after common.sh.
# The versions go together: wasm-bindgen-cli must equal the crate in Cargo.lock.

CARGO_LEPTOS_VERSION=0.3.11
WASM_BINDGEN_VERSION=0.2.132
TOOLS="$CACHE/tools/cargo-leptos-$CARGO_LEPTOS_VERSION-wasm-bindgen-$WASM_BINDGEN_VERSION"
# The version that cargo-leptos has built in.
WASM_SPLIT_VERSION=0.2.3
TYPOS_VERSION=1.53.0
CARGO_DENY_VERSION=0.19.0
TYPOS="$CACHE/tools/typos-$TYPOS_VERSION"
CARGO_DENY="$CACHE/tools/cargo-deny-$CARGO_DENY_VERSION"
PROMTOOL="$CACHE/tools/promtool"
export PATH="$TOOLS/bin:$PATH:$TYPOS/bin:$CARGO_DENY/bin:$PROMTOOL/usr/bin"

# cargo_install OPTIMIZATION ARGUMENT…: compiles a tool into $TOOLS. A low optimization level halves the compile time. Brotli is always
# optimized, because compression is too slow otherwise.
cargo_install() {
  env -u CARGO_TARGET_DIR -u RUSTFLAGS \
    CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_CODEGEN_UNITS=16 CARGO_PROFILE_RELEASE_OPT_LEVEL="$1" \
    cargo install --config 'profile.release.package.brotli.opt-level=3' --root "$TOOLS" "${@:2}"
}

ensure_rust() {
  require_compilers
  invalidate_other_checkout
}

require_compilers() {
  local missing
  missing="$(
    command -v cargo >/dev/null || say "Rust is missing. Install it with: curl --proto '=https' -sSf https://sh.rustup.rs | sh"
    command -v cc >/dev/null || say "A C compiler is missing. On Debian, install it with: sudo apt-get install build-essential"
    command -v npm >/dev/null && node -e 'process.exit(Number(parseInt(process.versions.node) < 26))' ||
      say "Node.js 26 or newer, or its npm, is missing. Install both from https://nodejs.org/en/download"
  )"
  [ -z "$missing" ] || fail "$missing"
  if [ ! -d "$(cd "$ROOT" && rustc --print sysroot)/lib/rustlib/wasm32-unknown-unknown/lib" ]; then
    command -v rustup >/dev/null || fail "The wasm32-unknown-unknown target is missing, and there is no rustup to add it with."
    (cd "$ROOT" && step "Adding the wasm32 target" rustup target add wasm32-unknown-unknown)
  fi
}

# Checkouts share one target folder, and cargo compares only file times, so it could reuse crates that another checkout built. Deleting
# the fingerprints of these crates rebuilds all of ours, because the others depend on them.
invalidate_other_checkout() {
  local crate mark="$CARGO_TARGET_DIR/checkout"
  [ "$(cat "$mark" 2>/dev/null)" != "$ROOT" ] || return 0
  mkdir -p "$CARGO_TARGET_DIR"
  for crate in words entities service-macros; do
    find "$CARGO_TARGET_DIR" -maxdepth 8 -path "*/build/$crate/*/fingerprint/*" -name 'dep-*' -delete
  done
  printf '%s' "$ROOT" >"$mark"
}

# has_version TOOL VERSION: whether that version of the tool is on the PATH.
has_version() { [ "$("$1" --version 2>/dev/null | awk '{ print $2; exit }')" = "$2" ]; }

# ensure_tool TOOL CRATE VERSION OPTIMIZATION [FLAG…]: uses the tool if it's installed. If not, downloads it with cargo-binstall, and
# compiles it only if that fails. FLAGS go to cargo install.
ensure_tool() {
  ! has_version "$1" "$3" || return 0
  if command -v cargo-binstall >/dev/null; then
    (step "Downloading $1" cargo binstall --no-confirm --force --strategies crate-meta-data --root "$TOOLS" "$2@$3") || true
    hash -r
    ! has_version "$1" "$3" || return 0
  fi
  step "Compiling $1, once" cargo_install "$4" "$2" --force --version "=$3" "${@:5}"
  hash -r
}

# Not --locked, because its lock file names a withdrawn version. Only its test runner needs the default features.
ensure_wasm_bindgen() { ensure_tool wasm-bindgen wasm-bindgen-cli "$WASM_BINDGEN_VERSION" 0 --bin wasm-bindgen --no-default-features; }

# The tool has no --version and no binaries, so ensure_tool can't install it.
ensure_wasm_split() {
  grep -qs "^\"wasm_split_cli_support $WASM_SPLIT_VERSION " "$TOOLS/.crates.toml" ||
    step "Compiling wasm-split-cli, once" cargo_install 0 wasm_split_cli_support --force --version "=$WASM_SPLIT_VERSION" --features build-binary
}

ensure_cargo_leptos() { ensure_tool cargo-leptos cargo-leptos "$CARGO_LEPTOS_VERSION" 0 --locked --features no_downloads; }

has_python() { python3 -c 'import ensurepip' 2>/dev/null; }

# python_tool NAME FOLDER PACKAGE…: installs packages from PyPI into a virtual environment, once.
python_tool() {
  [ ! -e "$2/installed" ] || return 0
  has_python || debian_packages python3 python3-venv
  python3 -m venv --clear "$2"
  step "Installing $1" "$2/bin/pip" install --quiet "${@:3}"
  touch "$2/installed"
}

# install_slack_validators: sets SLACK_PYTHON to a Python that has Slack's SDK.
install_slack_validators() {
  local folder="$CACHE/tools/slack-sdk-3.53.0"
  python_tool "Slack's SDK" "$folder" slack-sdk==3.53.0
  SLACK_PYTHON="$folder/bin/python"
}

# The linters come as binaries if possible, because each takes minutes to compile.
install_typos() {
  { has_python || can_install_packages; } && (python_tool typos "$TYPOS" "typos==$TYPOS_VERSION") && return
  TOOLS="$TYPOS" step "Compiling typos" cargo_install 1 typos-cli --locked --version "=$TYPOS_VERSION"
}

conda_client() { command -v micromamba || command -v mamba || command -v conda; }

# conda_tool NAME FOLDER PACKAGE…: installs packages from conda-forge. Returns 1 if that fails or there's no conda client.
conda_tool() {
  local conda
  conda="$(conda_client)" || return 1
  (step "Installing $1" "$conda" create --yes --prefix "$2" --override-channels --channel conda-forge "${@:3}")
}

install_cargo_deny() {
  conda_tool cargo-deny "$CARGO_DENY" "cargo-deny=$CARGO_DENY_VERSION" && return
  TOOLS="$CARGO_DENY" step "Compiling cargo-deny" cargo_install 0 cargo-deny --locked --version "=$CARGO_DENY_VERSION"
}

# install_promtool: unpacks Debian's package, because installing it could start a Prometheus.
install_promtool() {
  command -v apt-get >/dev/null && mkdir -p "$PROMTOOL" && cd "$PROMTOOL" || return 1
  if can_install_packages; then step "Updating the package lists" as_root apt-get update; fi
  step "Downloading promtool" sh -c 'apt-get download promtool || apt-get download prometheus'
  dpkg-deb --extract ./*.deb . && rm ./*.deb
}

# debug_server: builds a server, unless $COUNTERSIGN_SERVER names one, and leaves its path there.
debug_server() {
  [ -z "${COUNTERSIGN_SERVER:-}" ] || return 0
  ensure_rust
  step "Building the server" cargo build --workspace --exclude frontend --features app/ssr --bin server
  COUNTERSIGN_SERVER="$CARGO_TARGET_DIR/debug/server"
}
