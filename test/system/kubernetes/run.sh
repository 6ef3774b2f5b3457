#!/usr/bin/env bash
# The Kubernetes lab: builds our images, starts a cluster of four nodes on this machine and runs the
# parts that main.ts lists, or all of them. Ends with "N passed, N failed".
#
#   test/system/kubernetes/run.sh [PART...]
#   test/system/kubernetes/run.sh --exec COMMAND...   runs a command, such as bash, in the lab
#
# Needs root on Debian 12 with control groups of version 1, micromamba, and `npm ci`. The cluster
# has its own network and mount namespaces. The transcript is written to .cache/kubernetes-run.md.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
# shellcheck source=test/system/image/lab.sh
. test/system/image/lab.sh
# shellcheck source=test/system/kubernetes/cluster.sh
. test/system/kubernetes/cluster.sh

cluster_check || exit 1
programs=$(test/system/kubernetes/install.sh) || exit 1
bash test/integration/interop/install-peers.sh >/dev/null || exit 1
lab_open containerd containernetworking-plugins docker-registry openssl iproute2 procps
trap lab_close EXIT
trap 'exit 130' INT TERM
deploy/image/build.sh --tag "${IMAGE%:*}" || exit 1

command=(node test/dist/system/kubernetes/main.js "$LAB" "$@")
if [ "${1:-}" = --exec ]; then command=("${@:2}"); fi
PATH=$programs:$PATH unshare --net --mount bash test/system/kubernetes/isolated.sh "$LAB" \
  "${command[@]}"
status=$?
if [ -f "$LAB/transcript.md" ]; then
  install -D -m 644 "$LAB/transcript.md" .cache/kubernetes-run.md
fi
exit $status
