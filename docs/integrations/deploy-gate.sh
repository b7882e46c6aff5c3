#!/usr/bin/env bash
# Deploys once Countersign approves: opens a request, waits, claims it, runs COMMAND once, and reports the result.
#
#   COUNTERSIGN_URL=https://countersign.example.com COUNTERSIGN_TOKEN=csn_… \
#     ./deploy-gate.sh PROJECT ENVIRONMENT REASON [PAYLOAD] -- COMMAND [ARGUMENT…]
#
# Approvers see COMMAND and its arguments, so pass secrets in variables.
# Needs the command `countersign` and a token with the scopes requests.open and requests.claim.
# Ends with COMMAND's status, or: 10 rejected, 11 expired, 12 cancelled, 13 refused, 14 unreachable, 20 still waiting.
set -euo pipefail

usage() { sed -n '4,5p' "$0" >&2; exit 2; }

[ $# -ge 5 ] || usage
project=$1 environment=$2 reason=$3
shift 3
covered=(--bind-command)
if [ "$1" != "--" ]; then
  covered+=(--payload "$1")
  shift
fi
[ "${1:-}" = "--" ] && [ $# -ge 2 ] || usage
shift
# A COMMAND with a path is your script, so the approval covers its content, too.
case "$1" in */*) covered+=(--bind "$1") ;; esac

exec countersign run \
  --action release.deploy --project "$project" --environment "$environment" --reason "$reason" \
  --idempotency-key "${GATE_KEY:-$(uuidgen 2>/dev/null || cat /proc/sys/kernel/random/uuid)}" \
  --timeout "${GATE_TIMEOUT:-24h}" \
  "${covered[@]}" -- "$@"
