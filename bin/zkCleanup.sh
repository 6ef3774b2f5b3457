#!/usr/bin/env bash
# Removes old snapshots and transaction logs, like Apache ZooKeeper's script. Usage: zkCleanup.sh -n
# COUNT (for the directories in zoo.cfg), or zkCleanup.sh dataLogDir [snapDir] -n COUNT.
set -o pipefail

ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"
exec "$ZABRA" cleanup --config "$ZOOCFG_PATH" "$@"
