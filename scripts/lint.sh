#!/usr/bin/env bash
# Lint, floating promises and format; what no linter can see is in test/local/tidy.
set -euo pipefail
cd "$(dirname "$0")/.."
status=0
npx --no-install oxlint --deny-warnings || status=1
npx --no-install biome lint --diagnostic-level=warn --error-on-warnings . || status=1
npx --no-install biome format . || status=1
exit "$status"
