#!/usr/bin/env bash
# The checks to run before submitting a change: types, lint, format, then scripts/test.sh. Prints
# the duration of each part. The last line is "N passed, N failed".
set -euo pipefail
cd "$(dirname "$0")/.."
unset NODE_TEST_CONTEXT
. scripts/parts.sh

part 'lint' bash scripts/lint.sh
part 'tests' bash scripts/test.sh
parts_end
