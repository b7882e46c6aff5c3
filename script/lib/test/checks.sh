# Runs checks, and adds up their results. Those go to the file $TEMP/results, so that checks can run in the background.

# check TITLE COMMAND…: a step that lets the others run even when it fails. Counts its tests and its CPU time for $PART.
check() {
  local log passed failed seconds status=0 TIMEFORMAT='%0U + %0S'
  log="$(log_of "$1")"
  # Only what `time` prints is captured.
  { seconds="$({ time { (step "$@") >&3 2>&4 3>&- 4>&-; }; } 2>&1)" || status=1; } 3>&1 4>&2
  passed="$(count passed "$log")"
  failed="$(count failed "$log")"
  # A step that failed without any failed test (a build, a lint) is one failure.
  [ "$status" = 0 ] || [ "$failed" -gt 0 ] || failed=1
  printf '%s\n' "passed $passed" "failed $failed" "$PART $((seconds))" >>"$TEMP/results"
}

# count WORD LOG: the sum of "N WORD" over the closing lines of libtest and Playwright.
count() {
  sed 's/\x1b\[[0-9;]*m//g' "$2" | awk -v word="$1" '
    /^test result:/ || /^ +[0-9]+ (passed|failed)/ { for (i = 2; i <= NF; i++) if ($i ~ "^" word) sum += $(i - 1) }
    END { print sum + 0 }'
}

# total KEY: the number of tests that `passed` or `failed`, or the CPU seconds of a part.
total() { awk -v key="$1" '$1 == key { sum += $2 } END { print sum + 0 }' "$TEMP/results"; }

show_times() {
  local part times=
  for part in build "${PARTS[@]}"; do times+=", $part $(total "$part")"; done
  say "Took $((SECONDS / 60)) min $((SECONDS % 60)) s. CPU seconds: ${times#, }"
}

# The process group of the checks that run in the background.
BACKGROUND=

# in_background COMMAND…: runs checks beside the next parts, so that one computes while the other waits.
in_background() {
  finish_background
  if [ "$PART" = "${PARTS[${#PARTS[@]} - 1]}" ]; then
    "$@"
    return
  fi
  set -m
  "$@" </dev/null >"$TEMP/background" 2>&1 &
  BACKGROUND=$!
  set +m
}

# finish_background: waits for the checks in the background, and prints their results.
finish_background() {
  [ -n "$BACKGROUND" ] || return 0
  local status=0
  wait "$BACKGROUND" || status=$?
  BACKGROUND=
  cat "$TEMP/background"
  [ "$status" = 0 ] || fail "The checks in the background ended early."
}

show_finished_background() { kill -0 "$BACKGROUND" 2>/dev/null || finish_background; }

# stop_background: ends the checks in the background, and prints what they found so far.
stop_background() {
  [ -n "$BACKGROUND" ] || return 0
  # First as Ctrl+C would, so that Playwright stops its browsers and servers.
  if kill -INT -- "-$BACKGROUND" 2>/dev/null; then
    sleep 2
    kill -TERM -- "-$BACKGROUND" 2>/dev/null || true
  fi
  say "$(cat "$TEMP/background")"
}
