#!/usr/bin/env bash
# Starts, stops and queries one server. Commands, variables, messages and exit codes match Apache
# ZooKeeper's script of this name, so that existing service files and procedures keep working:
#
#   zkServer.sh [--config <dir>] <command> [zoo.cfg]
#
# The last argument is a file name in the configuration directory, or a path. For a path, its
# directory becomes the configuration directory, unless --config or ZOOCFGDIR is set.
# Not -u: files of the operator that are sourced below may rely on unset variables.
set -o pipefail

self=$(readlink -f "${BASH_SOURCE[0]}")
ZOOBINDIR=$(dirname "$self")
# `restart` passes it on to `start`.
logging_dir=${ZABRA_RESTART_LOGGING_DIR:-}
# An explicit configuration also selects the flag and logging files next to it, which is where
# `zabra doctor` reads them. Without those, a server could delete data that the flags protect, such
# as TTL znodes, or log to the wrong location.
if [ "${1:-}" != --config ] && [ -z "${ZOOCFGDIR:-}" ]; then
  beside=''
  case ${2:-} in
    '') ;;
    */*) beside=$(dirname -- "$2") ;;
    *)
      # Unlike Apache's script, also accept a file that exists only in the current directory.
      own=$ZOOBINDIR/..
      if [ -e "$2" ] && [ ! -e "$own/conf/$2" ] && [ ! -e "$own/etc/zookeeper/$2" ]; then
        beside=.
      fi
      ;;
  esac
  for flags in java.env zookeeper-env.sh; do
    if [ "$beside" != '' ] && [ -e "$beside/$flags" ]; then ZOOCFGDIR=$beside; fi
  done
  # A logging file alone must not hide the flags of the installation.
  for file in logback.xml log4j.properties log4j.xml; do
    if [[ $beside != '' && (-e $beside/$file || -L $beside/$file) ]]; then logging_dir=$beside; fi
  done
fi
# shellcheck source=bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"
if [ -n "$logging_dir" ]; then ZABRA_LOG_CONFIG_DIR=$logging_dir; fi

command=${1:-}
case ${2:-} in
  '') config=$ZOOCFG_PATH ;;
  */*) config=$2 ;;
  *)
    config=$ZOOCFGDIR/$2
    if [ ! -e "$config" ] && [ -e "$2" ]; then config=$2; fi
    ;;
esac
echo "Using config: $config" >&2

out_file=$ZOO_LOG_DIR/${ZOO_LOG_FILE%.log}.out

# Sets data_dir, log_dir and pid_file from zoo.cfg, and pid to the server's process ID. pid is empty
# if that process has exited, or is not a server for this data directory.
data_dir='' log_dir='' pid_file='' pid=''
find_server() {
  local places
  places=$(ZOOPIDFILE=${ZOOPIDFILE:-} "$ZABRA" places "$config") && eval "$places"
}

# Fails if a data directory is missing and automatic creation is disabled.
check_data_dir() {
  if [ -z "${ZOO_DATADIR_AUTOCREATE_DISABLE:-}" ]; then return 0; fi
  find_server || exit 1
  local dir
  for dir in "$data_dir" "$log_dir"; do
    if [ ! -d "$dir/version-2" ]; then
      echo "ZooKeeper data directory is missing at $dir fix the path or run initialize" >&2
      exit 1
    fi
  done
  SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Dzookeeper.datadir.autocreate=false"
}

start() {
  printf 'Starting zookeeper ... '
  if ! find_server; then
    echo 'FAILED TO START'
    exit 1
  fi
  if [ -n "$pid" ]; then
    echo "already running as process $pid."
    exit 1
  fi
  mkdir -p "$ZOO_LOG_DIR" "$(dirname "$pid_file")"
  # The position in the log at which the output of this start begins.
  local said=1
  if [ -f "$out_file" ]; then said=$(($(wc -c <"$out_file") + 1)); fi
  # Use a new session if possible, so that closing the terminal does not stop the server.
  # shellcheck disable=SC2046
  $(command -v setsid) nohup "$ZABRA" server "$config" >>"$out_file" 2>&1 </dev/null &
  pid=$!
  if ! printf '%s' "$pid" >"$pid_file"; then
    echo 'FAILED TO WRITE PID'
    exit 1
  fi
  # The server has started once it listens or, if it does not log that, survives for a few seconds.
  local tries=0
  while kill -0 "$pid" 2>/dev/null && [ $tries -lt 50 ]; do
    if tail -c "+$said" "$out_file" 2>/dev/null | grep -q 'Listening for client'; then break; fi
    tries=$((tries + 1))
    sleep 0.1
  done
  if kill -0 "$pid" 2>/dev/null; then
    echo 'STARTED'
  else
    echo 'FAILED TO START'
    tail -n 1 "$out_file" >&2
    exit 1
  fi
}

stop() {
  printf 'Stopping zookeeper ... '
  if ! find_server; then
    echo 'FAILED TO STOP'
    exit 1
  fi
  if [ ! -f "$pid_file" ]; then
    echo "no zookeeper to stop (could not find file $pid_file)"
    return 0
  fi
  # An empty pid means that the file is stale, as after a reboot, and names an unrelated process.
  if [ -n "$pid" ] && ! kill "$pid"; then exit 1; fi
  rm -f "$pid_file"
  sleep 1
  echo 'STOPPED'
}

case $command in
  start)
    check_data_dir
    start
    ;;
  start-foreground)
    check_data_dir
    if [ -n "${ZOO_NOEXEC:-}" ]; then
      "$ZABRA" server "$config"
    else
      exec "$ZABRA" server "$config"
    fi
    ;;
  print-cmd)
    printf '"%s" "server" "%s" &>"%s" </dev/null\n' "$ZABRA" "$config" "$out_file"
    ;;
  stop) stop ;;
  version)
    # Tools parse the name and the version number.
    "$ZABRA" version | sed 's/^/Apache ZooKeeper, version /; s/, built on / /'
    ;;
  restart)
    "$self" --config "$ZOOCFGDIR" stop "$config"
    sleep 3
    ZABRA_RESTART_LOGGING_DIR=$logging_dir "$self" --config "$ZOOCFGDIR" start "$config"
    ;;
  status) "$ZABRA" status "$config" ;;
  *)
    echo "Usage: $0 [--config <conf-dir>]" \
      '{start|start-foreground|stop|version|restart|status|print-cmd}' >&2
    ;;
esac
