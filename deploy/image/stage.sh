#!/usr/bin/env bash
# Copies the compiled program, without its tests, and the entry points for an image:
#
#   stage.sh NODE_MODULES DIRECTORY      from the root of a checkout
set -euo pipefail
libraries=$1 context=$2
program=$context/zookeeper
mkdir -p "$program/conf"
cp -r bin LICENSE package.json "$program"
cp -a "$libraries" "$program/node_modules"
for part in protocol client server; do
  mkdir -p "$program/packages/$part"
  cp -r "packages/$part/package.json" "packages/$part/dist" "$program/packages/$part"
done
find "$program/packages" \( -name '*.test.*' -o -name '*.test-kit.*' -o -name '*.d.ts' -o \
  -name '*.map' -o -name '*.tsbuildinfo' \) -delete
# Set the file modes that git records, regardless of the umask of the checkout.
chmod -R u=rwX,go=rX "$program"
install -D -m 755 -t "$context/bitnami" deploy/image/bitnami/*
install -D -m 755 -t "$context/confluent" deploy/image/confluent/*
# The entry point refuses a bash-config that does not match this record, such as a mounted one.
sum=$(sha256sum <"$context/confluent/bash-config")
printf %s "${sum%% *}" >"$context/confluent/bash-config.generated"
chmod 644 "$context/confluent/bash-config.generated"
