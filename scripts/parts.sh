# Runs the parts of a test run; sourced by the other scripts here and by .ci/run. A part is a
# command that is timed and counted, and its failure does not stop later parts. Its last line,
# "N passed, N failed", gives its counts; without that line it counts as one test. A nonzero exit
# status or zero passed tests counts as a failure. Both wall-clock time and CPU time are printed;
# other load on the machine has little effect on the latter.

PARTS_PASSED=0
PARTS_FAILED=0
PARTS_SUMMARY=''
# The last failures of each part, repeated at the end because CI services truncate long logs.
PARTS_FAILURES=''

# failures_in FILE prints the line that reports each failure, and the start of a test's reason.
failures_in() {
  awk '/^(Seed .* fails|\*\* )/ { left = 1 } /^not ok / { left = 7 }
    /^$|^[0-9]+ passed, / { left = 0 } left-- > 0 { print substr($0, 1, 300) }' "$1"
}

# part NAME COMMAND [ARGUMENT...]
part() {
  local name=$1
  shift
  local output status=0 counts passed failed seconds user system
  local TIMEFORMAT='%1R %1U %1S'
  output=$(mktemp)
  printf '== %s\n' "$name"
  {
    time { { "$@" 2>&1 || echo "$?" >"$output.status"; } | tee "$output" || true; }
  } 2>"$output.times"
  read -r seconds user system < <(tail -n 1 "$output.times")
  if [ -e "$output.status" ]; then status=$(cat "$output.status"); fi
  counts=$(grep -E '^[0-9]+ passed, [0-9]+ failed$' "$output" | tail -n 1 || true)
  PARTS_FAILURES+=$(failures_in "$output" | tail -n 35)
  if [ -n "${PARTS_FAILURES##*$'\n'}" ]; then PARTS_FAILURES+=$'\n'; fi
  rm -f "$output" "$output.status" "$output.times"
  if [ -n "$counts" ]; then
    passed=${counts%% *}
    failed=${counts#*, }
    failed=${failed%% *}
    if [ $((passed + failed)) -eq 0 ]; then failed=1; fi
    if [ "$status" -ne 0 ] && [ "$failed" -eq 0 ]; then failed=1; fi
  else
    passed=$((status == 0 ? 1 : 0))
    failed=$((status == 0 ? 0 : 1))
  fi
  PARTS_PASSED=$((PARTS_PASSED + passed))
  PARTS_FAILED=$((PARTS_FAILED + failed))
  local line
  line=$(awk -v name="$name" -v seconds="$seconds" -v user="$user" -v kernel="$system" \
    -v counts="$passed passed, $failed failed" \
    'BEGIN { printf "%-28s %7.1f s %7.1f s  %s", name, seconds, user + kernel, counts }')
  PARTS_SUMMARY="$PARTS_SUMMARY$line"$'\n'
  if [ "$failed" -gt 0 ]; then printf '** %s\n' "$line"; fi
}

# Prints what each part took and the sums; fails when anything failed or nothing ran.
parts_end() {
  printf '\n%-28s %9s %9s\n%s\n' part elapsed CPU "$PARTS_SUMMARY"
  printf '%s' "$PARTS_FAILURES"
  printf '%d passed, %d failed\n' "$PARTS_PASSED" "$PARTS_FAILED"
  [ "$PARTS_FAILED" -eq 0 ] && [ "$PARTS_PASSED" -gt 0 ]
}
