#!/usr/bin/env bash
# Prints a transaction log, repairs its checksums or truncates it, like Apache ZooKeeper's script.
set -o pipefail

ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"
exec "$ZABRA" tool txn-log "$@"
