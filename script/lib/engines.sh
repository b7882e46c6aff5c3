# Installs the programs that run recipes on this machine. Sourced after common.sh and tools.sh.

export ENGINES="$CACHE/tools/engines"

install_engines() {
  [ -x "$ENGINES/bin/act" ] || conda_tool "act and its linters" "$ENGINES" act actionlint zizmor rsync nodejs=26 ||
    fail "The engines need micromamba, mamba or conda."
  [ -d "$ENGINES/node_modules/@octokit/openapi" ] || PATH="$ENGINES/bin:$PATH" step "Installing gitlab-ci-local and tools for OpenAPI" \
    npm install --prefix "$ENGINES" --no-audit --no-fund gitlab-ci-local@4 openapi-typescript@7 openapi-fetch@0 typescript@5 \
    ajv@8 @octokit/openapi@24
}
