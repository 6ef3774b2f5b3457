#!/usr/bin/env bash
# Starts the cluster, runs a command and stops the cluster. run.sh calls it in new namespaces:
#
#   isolated.sh LAB COMMAND...
set -uo pipefail
# shellcheck source=test/system/image/lab.sh
. test/system/image/lab.sh
# shellcheck source=test/system/kubernetes/cluster.sh
. test/system/kubernetes/cluster.sh
export LAB=$1
shift

trap cluster_down EXIT
trap 'exit 130' INT TERM
if ! cluster_up; then
  echo 'Cannot start the cluster; the ends of its logs:'
  for log in "$LAB"/*.log; do
    echo "-- ${log##*/}"
    tail -n 5 "$log"
  done
  exit 1
fi
"$@"
