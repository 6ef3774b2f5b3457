#!/usr/bin/env bash
# Builds, and runs one benchmark. `NAME --help` prints its options, from the header of its source.
# Usage: npm run bench [-- [NAME] OPTION... | -- --list]
set -euo pipefail
cd "$(dirname "$0")/.."

# The name, the source in bench/, and what it measures. The first is the default.
BENCHMARKS='throughput macro rates, latency and CPU time beside Apache and the limit of the runtime
breadth breadth/main the cost of each request, report and command at two sizes, beside Apache
failover failover the pause in writes after a kill or a planned stop of the leader
crashes crashes what Curator and kazoo notice of a killed leader
network network what clients notice of network faults (root)
overload overload the latency of a well-behaved client while others flood the server
idle idle the CPU time of idle members
proxy proxy the latency, CPU time and memory of the proxy, and the pause of a move
proxy-crowd proxy-crowd a rolling restart with thousands of proxied connections, and stuck clients
trial trial the time and memory of a trial at two sizes, and the latency that recording adds
large-tree large-tree the start with ten million znodes, and bytes on disk for each write
watches watches many watches that fire together
scale scale what observers and sessions cost the leader, in the simulator
cost write-cost instructions, system calls and allocations of a write (strace, Valgrind)
scrub scrub the latency of writes with and without a scrub
console console the latency of clients while a console is open, and its memory
tree-du tree-du the progress, memory and effect on a neighbour of tree du, beside tree export
clients clients/main our client beside the Java client, kazoo and node-zookeeper-client
recipes recipes requests, memory and time of the recipes at two sizes
smoke smoke loose thresholds that catch a tenfold slowdown'

list() {
  while read -r name file text; do
    printf '%-11s %-22s %s\n' "$name" "bench/$file.ts" "$text"
  done <<<"$BENCHMARKS"
}

chosen=throughput
case ${1:-} in
  --list | --help) list && exit ;;
  '' | -*) ;;
  *) chosen=$1 && shift ;;
esac
file=$(awk -v name="$chosen" '$1 == name { print $2 }' <<<"$BENCHMARKS")
if [ -z "$file" ]; then
  { echo "Unknown benchmark \"$chosen\". These exist:" && list; } >&2
  exit 2
fi
if [ "${1:-}" = --help ]; then
  exec sed -n '2,/\*\//{/\*\//!s/^ \* \{0,1\}//p;}' "bench/$file.ts"
fi
flags=()
if [ "$chosen" = recipes ]; then flags=(--expose-gc); fi
bash scripts/build.sh
exec node ${flags[@]+"${flags[@]}"} "bench/dist/bench/$file.js" "$@"
