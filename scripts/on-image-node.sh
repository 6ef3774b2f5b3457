#!/usr/bin/env bash
# Runs a command with the Node of the container image first on the PATH. install-peers.sh installs
# that binary. Usage: on-image-node.sh COMMAND [ARGUMENT...]
set -euo pipefail
bin=${ZABRA_INTEROP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/zabra/interop}/image-node
if [ ! -x "$bin/node" ]; then
  echo "Cannot find $bin/node. Run test/integration/interop/install-peers.sh first" >&2
  exit 1
fi
PATH=$bin:$PATH exec "$@"
