#!/usr/bin/env bash
# Runs the suites that need more than Node: installs the peers, builds, and tests against real
# third-party servers and clients. A missing peer is a failure. The last line is
# "N passed, N failed".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
. scripts/parts.sh

part 'peers' bash test/integration/interop/install-peers.sh
part 'build' bash scripts/build.sh
part 'suites' node scripts/run-tests.mjs --jobs 2 --minutes 15 test/integration/third-party \
  test/integration/interop test/integration/differential
parts_end
