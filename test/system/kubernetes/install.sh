#!/usr/bin/env bash
# Installs Kubernetes, etcd and Helm from conda-forge into the user's cache, unless they are there,
# and prints the directory of the programs. Needs micromamba.
set -euo pipefail
kubernetes=1.34.3
helm=4.2.0
etcd=3.4.16
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/zabra/kubernetes-$kubernetes-helm-$helm-etcd-$etcd

mkdir -p "${prefix%/*}"
exec {lock}>"$prefix.lock"
flock "$lock"
if [ ! -f "$prefix/complete" ]; then
  if ! command -v micromamba >/dev/null; then
    echo 'Cannot install Kubernetes: micromamba is not on the PATH. Install it first' >&2
    exit 1
  fi
  rm -rf "$prefix"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    kubernetes-{server,node,client}=$kubernetes kubernetes-helm=$helm etcd=$etcd >&2
  touch "$prefix/complete"
fi
echo "$prefix/bin"
