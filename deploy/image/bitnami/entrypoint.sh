#!/usr/bin/env bash
# Entry point for Bitnami's chart and compose files. It applies Bitnami's paths and defaults, then
# runs our own entry point.
set -euo pipefail
export ZOO_DATA_DIR=/bitnami/zookeeper/data
export ZOO_CONF_DIR=/opt/bitnami/zookeeper/conf
export ZOO_LOG_DIR=/opt/bitnami/zookeeper/logs
export ZOO_DATA_LOG_DIR=${ZOO_DATA_LOG_DIR:-$ZOO_DATA_DIR}
export ZOO_INIT_LIMIT=${ZOO_INIT_LIMIT:-10} ZOO_SYNC_LIMIT=${ZOO_SYNC_LIMIT:-5}
export ZOO_4LW_COMMANDS_WHITELIST=${ZOO_4LW_COMMANDS_WHITELIST:-srvr, mntr}
case ${1:-} in
  /run.sh | /opt/bitnami/scripts/zookeeper/run.sh)
    export ALLOW_ANONYMOUS_LOGIN=${ALLOW_ANONYMOUS_LOGIN:-no}
    # As in Bitnami's image, zkCli.sh logs in as ZOO_CLIENT_USER.
    if [ -n "${ZOO_CLIENT_USER:-}" ] && [ ! -e $ZOO_CONF_DIR/java.env ] &&
      [ -w $ZOO_CONF_DIR ]; then
      jaas=$ZOO_CONF_DIR/zoo_jaas.conf
      flags="-Djava.security.auth.login.config=$jaas \${CLIENT_JVMFLAGS:-}"
      echo "if [ -r $jaas ]; then CLIENT_JVMFLAGS=\"$flags\"; fi" >$ZOO_CONF_DIR/java.env
    fi
    exec docker-entrypoint.sh zkServer.sh start-foreground "${@:2}"
    ;;
esac
exec "$@"
