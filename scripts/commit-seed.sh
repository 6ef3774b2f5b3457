#!/usr/bin/env bash
# Prints a seed derived from the commit, so each commit tests new seeds and failures are
# reproducible.
set -euo pipefail
cd "$(dirname "$0")/.."
commit=$(git rev-parse HEAD 2>/dev/null || sha1sum package-lock.json | cut -d ' ' -f 1)
echo $((16#${commit:0:10}))
