#!/usr/bin/env bash
# Compiles every module, bundles the console's page and removes stale output.
set -euo pipefail
cd "$(dirname "$0")/.."
node scripts/prune-dist.mjs
npx --no-install tsc -b
node scripts/build-page.mjs
