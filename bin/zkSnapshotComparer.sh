#!/usr/bin/env bash
# Compares two snapshots, like Apache ZooKeeper's script.
set -o pipefail

ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"
exec "$ZABRA" tool snapshot-comparer "$@"
