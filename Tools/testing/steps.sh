# shellcheck shell=bash
# Runs the steps of a test tier, each with a timeout and a log, and ends with a summary. Source it after common.sh.
#
# Steps that depend on timing run one after the other (`check`). Builds and simulations do not, so they may run beside
# those at idle priority (`start` and `await`). A step that the results folder records as passed is not run again.

steps=()
declare -A background=() reused=()

# open_results TIER: sets $results. One tier may use a checkout at a time, with the tiers that it calls.
open_results() {
  local lock="${root:?}/.build/checks/lock"
  results="$root/.build/checks/$1"
  mkdir -p "$results"
  if [ "${MARQUEE_HELD_LOCK:-}" != "$lock" ]; then
    exec 9>>"$lock"
    flock --wait 2 9 || fail "tests are already running in this checkout, as process $(cat "$lock"). Wait, or stop it"
    echo $$ >"$lock"
    export MARQUEE_HELD_LOCK=$lock
  fi
  # These would narrow a tier, or have it test something else.
  unset PYTEST_ADDOPTS MARQUEE_ONLY MARQUEE_BINARY
  trap stop_steps EXIT
  trap 'exit 130' INT TERM HUP
}
clear_results() { find "$results" -mindepth 1 -delete; }

stop_steps() {
  local job
  trap '' INT TERM HUP
  for job in $(jobs -p); do kill -TERM -- "-$job" 2>/dev/null || true; done
  wait
}

has_passed() { [ -e "$results/$1.passed" ]; }
forget() { rm -f "$results/$1.passed"; }

# measure NAME MINUTES [--idle] COMMAND...
measure() {
  local file="$results/$1" seconds=$(($2 * 60)) TIMEFORMAT='%0R %0U %0S'
  shift 2
  # Stops the step if the tier's own process is killed.
  { tail --pid=$$ --follow /dev/null && kill -TERM 0; } &
  # Only isolation.py acts on that signal. This shell and tee wait until it has ended the step.
  trap '' TERM TTOU
  if { time python3 "$root/Cluster/Processes/isolation.py" --timeout "$seconds" "$@" </dev/null 2>&1 |
    tee -p "$file.log" 2>&3; } 3>&2 2>"$file.time"; then
    touch "$file.passed"
  fi
  kill -TERM 0
}

# In a process group of its own.
launch() {
  : >"$results/$1.log"
  set -m
  measure "$@" &
  set +m
}

announce() {
  steps+=("$1")
  step "$1"
}

reuse() {
  reused[$1]=yes
  say "passed earlier"
}

# check NAME MINUTES COMMAND...
check() {
  announce "$1"
  if has_passed "$1"; then
    reuse "$1"
  else
    launch "$@"
    wait $!
  fi
}

# start NAME MINUTES COMMAND...: the minutes include the time that it waits for a free core.
start() {
  ! has_passed "$1" || return 0
  say "$1 runs in the background"
  launch "$1" "$2" --idle "${@:3}" >/dev/null
  background[$1]=$!
}

await() {
  announce "$1"
  if [ -n "${background[$1]:-}" ]; then
    tail --lines=+1 --follow --pid="${background[$1]}" "$results/$1.log" &
    wait "${background[$1]}" $!
  else
    reuse "$1"
  fi
}

# Ends the run if a step has failed that the rest depends on.
require() { has_passed "$1" || finish "The other steps need $1, and did not run."; }

# finish [ADVICE AFTER A FAILURE]
finish() {
  local name wall user system result failed=0
  for name in "${steps[@]}"; do
    ! has_passed "$name" || continue
    failed=$((failed + 1))
    step "$name failed; the end of ${results#"$root/"}/$name.log:"
    tail -n 40 "$results/$name.log" | cut -c 1-500
  done
  printf '\n%7s %7s  %s\n' "wall s" "CPU s" "step (* at idle priority)"
  for name in "${steps[@]}"; do
    read -r wall user system < <(tail -n 1 "$results/$name.time") || true
    result=${reused[$name]:+  (passed earlier)}
    has_passed "$name" || result="  FAILED"
    printf '%7d %7d  %s%s%s\n' "${wall:-0}" $((user + system)) "$name" "${background[$name]:+ *}" "$result"
  done
  printf '%7d %7s  in all\n\n%d passed, %d failed\n' "$SECONDS" "" $((${#steps[@]} - failed)) "$failed"
  [ "$failed" = 0 ] || [ $# = 0 ] || say "$1"
  exit $((failed > 0))
}
