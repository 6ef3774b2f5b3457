#!/usr/bin/env bash
# Compiles every module, bundles the console's page and removes stale output.
set -euo pipefail
cd "$(dirname "$0")/.."
node scripts/prune-dist.mjs
force=$(node scripts/moved-sources.mjs)
status=0
npx --no-install tsc -b ${force:+"$force"} || status=$?
node scripts/moved-sources.mjs --built
[ "$status" -eq 0 ] || exit "$status"
node scripts/build-page.mjs
