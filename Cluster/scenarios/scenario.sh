# What the scenarios share. Each is sourced into a new folder, where `marquee cluster` keeps its nodes, and ends with them
# stopped; it prints the commands as an operator would type them, and fails where one does.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
source "$root/Tools/common.sh"
[ -x "$root/.build/release/marquee" ] || fail "Tools/build makes the binary first"

# A developer's own connection settings must never send a scenario to another cluster.
unset MARQUEE_{NODE,SECRET_FILE,CA_FILE,CERT_FILE,KEY_FILE}
export MARQUEE_CONTEXT=none

ROWS=2000
marquee() { "$root/.build/release/marquee" "$@"; }
cqlsh() { "$tools/venv/bin/python" "$tools/venv/bin/cqlsh" 127.0.0.1 --request-timeout 30 "$@"; }
rows() { "$tools/venv/bin/python" "$root/Cluster/Harness/steady_inserts.py" "$@" --rows "$ROWS" | tr -d '\n'; }

# Prints a command and does it.
run() {
  printf '\n$ %s\n' "$*" >&2
  "$@"
}

# Whether a node has every row by itself: `have_rows 127.0.0.3`.
have_rows() {
  for address in "$@"; do run rows read --consistency LOCAL_ONE --only "$address"; done
}

# The datacenters that have copies, and how many: `spread "'paris': 2"`.
spread() {
  local keyspace
  for keyspace in marquee marquee_strong; do
    run cqlsh -e "ALTER KEYSPACE $keyspace WITH replication = {'class': 'NetworkTopologyStrategy', $1}"
    run wait_until_settled
  done
}

# Until a condition holds, for a minute at most.
wait_until() {
  for _ in $(seq 300); do
    ! "$@" 2>/dev/null || return 0
    sleep 0.2
  done
  fail "waited too long: $*"
}
shows() { marquee status | grep -q "^$1 *$2 "; }
is_settled() { ! marquee status | grep -q "^Moving:"; }
wait_until_up() { wait_until shows UN "$1"; }
wait_until_down() { wait_until shows DN "$1"; }
wait_until_settled() { wait_until is_settled; }

finish() {
  status=$?
  marquee cluster down >/dev/null 2>&1 || true
  cd /
  rm -rf "$directory"
  [ "$status" -eq 0 ] || printf '\n%s: failed\n' "$(basename "$0")" >&2
}
directory=$(mktemp -d)
cd "$directory"
trap finish EXIT

# A cluster with the services' tables and some rows; the arguments are `cluster up`'s.
begin() {
  run marquee cluster up "$@"
  run marquee schema apply >/dev/null
  run rows insert
}
