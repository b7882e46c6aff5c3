#!/usr/bin/env bash
# Deploys once Countersign approves: opens a request, waits, claims it, runs COMMAND once, and reports the result.
#
#   COUNTERSIGN_URL=https://countersign.example.com COUNTERSIGN_TOKEN=csn_… \
#     ./deploy-gate.sh PROJECT ENVIRONMENT REASON [PAYLOAD] -- COMMAND [ARGUMENT…]
#
# Approvers see COMMAND and its arguments, so pass secrets in variables.
# If PAYLOAD is a pipe, set GATE_KEY to something that names the release.
# Set COUNTERSIGN_TRIGGERED_BY to the email address of the person who deploys. The default is Git's user.email.
# Needs the command `countersign` and a token with the scopes requests.open and requests.claim.
# Ends with COMMAND's status, or: 10 rejected, 11 expired, 12 cancelled, 13 refused, 14 unreachable, 20 still waiting.
set -euo pipefail

usage() { sed -n '4,5p' "$0" >&2; exit 2; }

[ $# -ge 5 ] || usage
project=$1 environment=$2 reason=$3
shift 3
covered=() files=()
if [ "$1" != "--" ]; then
  covered+=(--payload "$1") files+=("$1")
  shift
fi
[ "${1:-}" = "--" ] && [ $# -ge 2 ] || usage
shift
# A COMMAND with a path is your script, so the approval covers its content, too.
case "$1" in */*) covered+=(--bind "$1") files+=("$1") ;; esac
# The same call gets the same key, so that a retry continues the same request. A pipe can be read only once.
content() { for file in ${files[@]+"${files[@]}"}; do if [ -f "$file" ]; then cat "$file"; fi; done; }
key=${GATE_KEY:-gate-$({ printf '%s\n' "$project" "$environment" "$reason" "$@"; content; } | cksum | tr ' ' -)}
# At GitHub and GitLab, the job names its starter.
if [ -z "${GITHUB_ACTIONS:-}${GITLAB_CI:-}" ]; then
  export COUNTERSIGN_TRIGGERED_BY="${COUNTERSIGN_TRIGGERED_BY:-$(git config user.email || true)}"
fi

# `exec` ends this script, so put a smoke test into COMMAND or after the script.
exec countersign run \
  --action release.deploy --project "$project" --environment "$environment" --reason "$reason" \
  --idempotency-key "$key" --timeout "${GATE_TIMEOUT:-24h}" \
  --not-before next-window --on-interrupt leave --ask-again \
  ${covered[@]+"${covered[@]}"} -- "$@"
