#!/usr/bin/env bash
# `npm test`: the suites that need only Node, no privileges and, together, at most five CPU minutes.
# Prints what each part took; ends with "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
unset NODE_TEST_CONTEXT
. scripts/parts.sh

UNIT_SUITES=(
  packages/protocol/src
  packages/client/src
  packages/server/src/admin
  packages/server/src/cli/check
  packages/server/src/cli/container/image
  packages/server/src/cli/container/k8s
  packages/server/src/cli/shell
  packages/server/src/cli/terminal
  packages/server/src/cli/toolkits
  packages/server/src/cli/top
  packages/server/src/config
  packages/server/src/console
  packages/server/src/io
  packages/server/src/log
  packages/server/src/ops
  packages/server/src/peer
  packages/server/src/remote
  packages/server/src/testing
  packages/server/src/tree
  packages/server/src/zab
)
SYSTEM_SUITES=(
  test/local/contracts
  test/local/exports
  test/local/fuzz
  test/local/manifests
  test/local/scenarios
  test/local/tidy
)

part 'build' bash scripts/build.sh
for folder in "${UNIT_SUITES[@]}"; do
  part "${folder#packages/*/src/}" node scripts/run-tests.mjs "$folder" "${folder/\/src//dist}"
done
for folder in "${SYSTEM_SUITES[@]}"; do
  part "$folder" node scripts/run-tests.mjs "$folder" "test/dist/${folder#test/}" 1
done
part 'bench' node scripts/run-tests.mjs bench bench/dist/bench
part 'simulation, 4 seeds' bash scripts/simulation.sh 1 4
parts_end
