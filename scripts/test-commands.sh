#!/usr/bin/env bash
# `npm run test:commands`: the suites of commands that need only Node but do not fit into the CPU
# budget of `npm test`. Ends with "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/parts.sh

SUITES=(
  'packages/server/src/cli/*'
  packages/server/src/cli/console
  packages/server/src/cli/container/pod
  packages/server/src/cli/doctor
  packages/server/src/cli/ensemble
  packages/server/src/cli/recover
  packages/server/src/cli/snapshot
  packages/server/src/cli/status
  packages/server/src/daemon
  packages/server/src/host
  packages/server/src/offline
  packages/server/src/subtree
)

part 'build' bash scripts/build.sh
# With ZABRA_SAMPLE_SEED, as in CI, only an eighth of the files after --sample run.
part 'commands' node scripts/run-tests.mjs "${SUITES[@]}" --sample packages/server/src/cli/tree
parts_end
