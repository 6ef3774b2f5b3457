#!/usr/bin/env bash
# What needs only Node and a few minutes: compiles, then runs the tests of every room, the tests of
# the whole and a few simulation seeds. Prints what each part took; ends with "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
unset NODE_TEST_CONTEXT
. scripts/parts.sh

part 'build' bash scripts/build.sh
for room in packages/protocol packages/client packages/server/src/*; do
  case $room in
    packages/server/src/*) sources=$room compiled=packages/server/dist/${room##*/} ;;
    *) sources=$room/src compiled=$room/dist ;;
  esac
  # Minutes of simulated ensembles, each for one thing: npm run test:ensembles.
  [ "$room" != packages/server/src/sim ] || continue
  [ -n "$(find "$sources" -name '*.test.ts' -print -quit)" ] || continue
  part "${room#packages/}" node scripts/run-tests.mjs "$sources" "$compiled"
done
for folder in test/*/; do
  folder=${folder%/}
  # What needs more than Node, or longer, has a command of its own: npm run test:interop,
  # test:processes, test:mutations.
  case ${folder#test/} in
    admission | dist | interop | differential | third-party | process | mutations) continue ;;
  esac
  [ -n "$(find "$folder" -name '*.test.ts' -print -quit)" ] || continue
  part "$folder" node scripts/run-tests.mjs "$folder" "test/dist/${folder#test/}" 1
done
part 'bench' node scripts/run-tests.mjs bench bench/dist/bench
part 'simulation, 50 seeds' bash scripts/simulation.sh 1 50
parts_end
