#!/usr/bin/env bash
# The CPU-bound parts of .ci/run: simulation, fuzzing and mutations. Most are short versions of
# parts of scripts/night.sh. They run at a low priority, so none may depend on the wall clock. Needs
# a build. The last line is "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/parts.sh

seed=$(bash scripts/commit-seed.sh)

# npm test has run the seeds 1 to 4.
part 'simulation, seeds 5 to 50' bash scripts/simulation.sh 5 46
part "simulation from seed $seed" bash scripts/simulation.sh "$seed" 20
part "simulation with disk damage from seed $seed" bash scripts/simulation.sh "$seed" 30 --damage
part 'recipes' node scripts/run-tests.mjs test/slow/recipes test/dist/slow/recipes 2 20
part "recipes from seed $seed" node test/dist/slow/recipes/main.js "$seed" 5
part "fuzz from seed $seed" node \
  test/dist/local/fuzz/main.js --seed "$seed" --count 30000 --sockets 0
part 'simulated ensembles' \
  node scripts/run-tests.mjs packages/server/src/sim packages/server/dist/sim 2 20
part 'table of disk damage' node scripts/run-tests.mjs test/slow/damage test/dist/slow/damage 2 20
part 'model of the archive' node scripts/run-tests.mjs test/slow/backups test/dist/slow/backups 2 20
part 'mutations' node scripts/run-tests.mjs test/slow/mutations test/dist/slow/mutations 2 20
parts_end
