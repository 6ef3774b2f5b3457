#!/usr/bin/env bash
# Checks lint rules, floating promises and formatting. test/local/tidy has the other style checks.
set -euo pipefail
cd "$(dirname "$0")/.."
status=0
npx --no-install oxlint --deny-warnings || status=1
npx --no-install biome lint --diagnostic-level=warn --error-on-warnings . || status=1
npx --no-install biome format . || status=1
exit "$status"
