#!/usr/bin/env bash
# Entry point compatible with the official ZooKeeper image, for compose files and charts written for
# it. Generates zoo.cfg and myid from ZOO_ variables if they do not exist, then runs the command.
# Also accepts Bitnami's and Confluent's variables. If started as root with zkServer.sh, it changes
# the owner of the data to the user zookeeper and switches to that user. Otherwise it changes no
# owner.
set -euo pipefail
umask 022

bin=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
data=${ZOOKEEPER_DATA_DIR:-${ZOO_DATA_DIR:-/data}}
data_log=${ZOOKEEPER_DATA_LOG_DIR:-${ZOO_DATA_LOG_DIR:-/datalog}}
logs=${ZOO_LOG_DIR:-/logs}
# An empty value, as in Bitnami's chart, puts the log with the data, unless /datalog already has
# one.
if [ -z "${ZOOKEEPER_DATA_LOG_DIR:-}${ZOO_DATA_LOG_DIR-unset}" ] &&
  ! compgen -G '/datalog/version-2/log.*' >/dev/null; then
  data_log=$data
  export ZOO_DATA_LOG_DIR=$data
fi
if [ "$data" = /data ] && [ ! -d /data/version-2 ] &&
  { mountpoint -q /bitnami || mountpoint -q /bitnami/zookeeper; }; then
  echo 'Cannot keep the data in /data: the volume is at /bitnami. Use the tag "bitnami"' >&2
  exit 1
fi
mkdir -p "$data" "$data_log" "$logs"

if [ "${1:-}" = zkServer.sh ] && [ "$(id -u)" = 0 ]; then
  chown -R zookeeper "$data" "$data_log" "$logs"
  if [ -w "${ZOO_CONF_DIR:-/conf}" ]; then chown zookeeper "${ZOO_CONF_DIR:-/conf}"; fi
  exec setpriv --reuid=zookeeper --regid=zookeeper --init-groups "$0" "$@"
fi

flags=$("$bin/zabra" image-files)
# The user's flags come later and take precedence.
export SERVER_JVMFLAGS="$flags ${SERVER_JVMFLAGS:-}"
export ZOOCFGDIR=${ZOO_CONF_DIR:-/conf}
exec "$@"
