#!/usr/bin/env bash
# The first command of docs/guides/kubernetes.md: builds the image from a clean checkout, and starts
# it. Two images made from Debian's packages and this machine's Node stand in for the public ones,
# so no registry of images is needed. "docker build" and "docker push" take the arguments of podman.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
# shellcheck source=test/system/image/lab.sh
. test/system/image/lab.sh
IMAGE=registry.example.com/zabra:0.4.0
lab_open
trap lab_close EXIT

mmdebstrap --quiet --variant=apt --include=libstdc++6,ca-certificates bookworm "$LAB/debian.tar"
podman import --quiet "$LAB/debian.tar" localhost/debian >/dev/null
mkdir -p "$LAB/node/bin" "$LAB/node/lib/node_modules"
cp "$(node -p process.execPath)" "$LAB/node/bin"
npm=$(readlink -f "$(command -v npm)")
cp -r "${npm%/bin/*}" "$LAB/node/lib/node_modules/npm"
ln -s ../lib/node_modules/npm/bin/npm-cli.js "$LAB/node/bin/npm"
ln -s ../lib/node_modules/npm/bin/npx-cli.js "$LAB/node/bin/npx"
# It installs from the registry that this machine uses, and trusts the same authorities.
cp /etc/ssl/certs/ca-certificates.crt "$LAB/node/ca.crt"
cat >"$LAB/node/Containerfile" <<IMAGE
FROM localhost/debian
COPY . /usr/local
ENV npm_config_registry=$(npm config get registry) NODE_EXTRA_CA_CERTS=/usr/local/ca.crt
IMAGE
podman build --quiet --tag localhost/node "$LAB/node" >/dev/null

git clone --quiet . "$LAB/checkout"
cd "$LAB/checkout" || exit 1
check 'the image builds from source' podman build -f deploy/image/Containerfile --target tutorial \
  -t "$IMAGE" --pull-never --network host --build-arg NODE_IMAGE=localhost/node \
  --build-arg DEBIAN_IMAGE=localhost/debian .
podman run --pull never --detach --name zk-0 --hostname zk-0 --network none "$IMAGE" \
  start-zookeeper --servers=1 >/dev/null
check 'it serves' wait_for 60 podman exec zk-0 zookeeper-ready --serving 2181
lab_end
