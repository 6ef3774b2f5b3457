#!/usr/bin/env bash
# `npm run night`: everything that takes too long for .ci/run. Ends with "N passed, N failed".
# Usage: npm run night [-- PART... | -- --list]
set -euo pipefail
cd "$(dirname "$0")/.."
unset NODE_TEST_CONTEXT
export ZABRA_NO_RETRY=1
. scripts/parts.sh

# Each has a function night_NAME.
NIGHT_PARTS='simulation 5,000 simulation seeds
damage 5,000 simulation seeds with disk damage
chaos three and five real servers under faults and disk damage, 20 minutes (peers)
limits three servers in control groups of 512 MiB, filled until they refuse (root)
ensembles simulated ensembles with a fault at every point instead of at most eight
mutations every mutation, including those that few seeds detect
fuzz ten million fuzzed inputs
recipes 1,000 seeds of the recipes, their contract at every request, a queue of 10,000 items
processes all process and console tests, including the files that CI leaves out (peers)
interop all interoperation tests, including the files and rows that CI leaves out (peers)
third-party the published test suites of kazoo and the Go client (peers)
mixed-recipes the recipes together with Curator and kazoo, a minute each (peers)
large-trees copies of 100,000 and 1,000,000 znodes (peers, 8 GiB of memory)
backups 500 seeds of the archive against its model, and imports of 1 GB
differential 200,000 operations compared with Apache ZooKeeper (peers)
kazoo-handlers the tests of kazoo again, over gevent and eventlet (peers)
admission the recorded admission table on Node 24, and against Apache 3.9.5 and 3.10.0 (peers)
release the npm packages and the images for two architectures (root)
kubernetes the tutorial, the production manifests and the chart on four nodes (root, Debian 12)'
FILE_MINUTES=600

night_simulation() {
  part "simulation from seed $seed" bash scripts/simulation.sh "$seed" 5000
}

night_damage() {
  part "disk damage from seed $seed" bash scripts/simulation.sh "$seed" 5000 --damage
}

night_chaos() {
  install_peers
  part 'chaos' env ZABRA_CHAOS_SECONDS=1200 \
    node scripts/run-tests.mjs test/integration/chaos test/dist/integration/chaos 1 "$FILE_MINUTES"
}

night_limits() {
  part 'memory limits' env ZABRA_LIMIT_MIB=512 node scripts/run-tests.mjs \
    test/system/limits/memory.test.ts test/dist/system/limits/memory.test.js 1 "$FILE_MINUTES"
}

night_ensembles() {
  part 'simulated ensembles' env ZABRA_NIGHT=1 \
    node scripts/run-tests.mjs packages/server/src/sim packages/server/dist/sim 2 "$FILE_MINUTES"
}

night_mutations() {
  part 'mutations' env ZABRA_NIGHT=1 \
    node scripts/run-tests.mjs test/slow/mutations test/dist/slow/mutations 2 "$FILE_MINUTES"
}

night_fuzz() {
  part "fuzz from seed $seed" node test/dist/local/fuzz/main.js --seed "$seed" --count 10000000
}

night_recipes() {
  part "recipes from seed $seed" node test/dist/slow/recipes/main.js "$seed" 1000
  part "contract of the recipes with seed $seed" env ZABRA_NIGHT=1 ZABRA_SEED="$seed" \
    node scripts/run-tests.mjs test/slow/recipes test/dist/slow/recipes 2 "$FILE_MINUTES"
  part 'queue under 50 leader kills' env ZABRA_NIGHT=1 node scripts/run-tests.mjs \
    test/integration/process/acked-queue.test.ts \
      test/dist/integration/process/acked-queue.test.js 1 "$FILE_MINUTES"
}

night_processes() {
  install_peers
  part 'processes' node scripts/run-processes.mjs 2 "$FILE_MINUTES" test/integration/process \
    test/integration/console
}

night_interop() {
  install_peers
  part 'interoperation' node scripts/run-processes.mjs 2 "$FILE_MINUTES" test/integration/interop
}

night_third-party() {
  install_peers
  part 'third-party suites' node scripts/run-processes.mjs 2 "$FILE_MINUTES" \
    test/integration/third-party
}

night_mixed-recipes() {
  interop_file recipes ZABRA_RECIPE_SECONDS=60
}

night_large-trees() {
  interop_file large-trees ZABRA_COPY_COUNT=100000 ZABRA_APACHE_HEAP=4g
}

night_backups() {
  part 'model of the archive' env ZABRA_SEEDS=500 \
    node scripts/run-tests.mjs test/slow/backups test/dist/slow/backups 1 "$FILE_MINUTES"
  part 'large imports' node test/dist/slow/backups/large-import.js
}

night_differential() {
  interop_file differential ZABRA_DIFF_COUNT=200000
}

night_kazoo-handlers() {
  install_peers
  part 'kazoo over gevent and eventlet' node scripts/run-processes.mjs 1 "$FILE_MINUTES" \
    test/integration/night
}

night_admission() {
  install_peers
  part 'admission on Node 24' on_node_24 scripts/run-tests.mjs test/integration/admission \
    test/dist/integration/admission 1 "$FILE_MINUTES"
  local server
  for server in apache-3.9.5 apache-3.10.0; do
    part "admission on $server" env ZABRA_ADMISSION_SERVER=$server \
      node scripts/run-tests.mjs test/integration/admission \
        test/dist/integration/admission 2 "$FILE_MINUTES"
  done
}

night_release() {
  part 'release' bash test/system/image/release.sh
}

night_kubernetes() {
  part 'image from source' bash test/system/image/from-source.sh
  part 'kubernetes' bash test/system/kubernetes/run.sh
}

# interop_file NAME VARIABLE=VALUE...
interop_file() {
  install_peers
  part "$1 with peers" env "${@:2}" node scripts/run-tests.mjs \
    "test/integration/interop/$1.test.ts" \
      "test/dist/integration/interop/$1.test.js" 1 "$FILE_MINUTES"
}

# install-peers.sh installs it.
on_node_24() {
  "${ZABRA_INTEROP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/zabra/interop}/node-24/bin/node" "$@"
}

install_peers() {
  [ -n "${has_peers:-}" ] || part 'peers' bash test/integration/interop/install-peers.sh
  has_peers=1
}

if [ "$*" = --list ]; then
  while read -r name text; do printf '%-14s %s\n' "$name" "$text"; done <<<"$NIGHT_PARTS"
  exit
fi
names=$(cut -d ' ' -f 1 <<<"$NIGHT_PARTS")
# shellcheck disable=SC2086 # one word a name
[ $# -gt 0 ] || set -- $names
for name in "$@"; do
  if ! declare -F "night_$name" >/dev/null; then
    echo "Unknown part \"$name\". List the parts with: npm run night -- --list" >&2
    exit 2
  fi
done

seed=$(bash scripts/commit-seed.sh)
part 'build' bash scripts/build.sh
for name in "$@"; do "night_$name"; done
parts_end
