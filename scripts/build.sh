#!/usr/bin/env bash
# Compiles every module and removes stale output.
set -euo pipefail
cd "$(dirname "$0")/.."
node scripts/prune-dist.mjs
npx --no-install tsc -b
