#!/usr/bin/env bash
# `npm run test:commands`: the suites of commands that need only Node but do not fit into the CPU
# budget of `npm test`. Ends with "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/parts.sh

SUITES=(
  'packages/server/src/bin/*'
  packages/server/src/bin/offline
  packages/server/src/bin/pod
  packages/server/src/bin/tree
)

part 'build' bash scripts/build.sh
for folder in "${SUITES[@]}"; do
  part "${folder#packages/*/src/}" node scripts/run-tests.mjs "$folder" "${folder/\/src//dist}"
done
parts_end
