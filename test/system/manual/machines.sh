#!/usr/bin/env bash
# Starts machines for commands that need a dedicated host. Each is a container with systemd, its own
# network and a temporary copy of this machine's files, with a copy of the checkout at /srv/zabra.
# The script runs in its own namespaces (`machines.ts`) until it is stopped.
#
#   machines.sh FOLDER CHECKOUT NAME...
set -euo pipefail
folder=$1 checkout=$2
shift 2
mount --make-rprivate /
mkdir "$folder/root"
mount --bind / "$folder/root"
ip link add name machines type bridge
ip link set machines up

# own_group NAME: each machine has its control groups below those of who starts it.
own_group() {
  local tree group
  for tree in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
    if [ ! -e "$tree/cgroup.procs" ]; then continue; fi
    group=$tree/$(basename "$folder")/$1
    mkdir -p "$group"
    echo "$BASHPID" >"$group/cgroup.procs"
  done
}

# start_machine NAME
start_machine() {
  own_group "$1"
  exec systemd-nspawn --quiet --machine="$1" --register=no --keep-unit --link-journal=no \
    --directory="$folder/root" --volatile=overlay --overlay="$checkout::/srv/zabra" \
    --network-bridge=machines --console=pipe --boot systemd.unit=basic.target \
    </dev/null >"$folder/$1.log" 2>&1
}

for name in "$@"; do start_machine "$name" & done
wait
