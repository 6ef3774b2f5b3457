#!/usr/bin/env bash
# Starts, stops and asks one server, with the commands, variables, messages and exit codes of
# Apache ZooKeeper's script of this name, so that service files and habits keep working:
#
#   zkServer.sh [--config <dir>] <command> [zoo.cfg]
#
# The last argument is a file name inside the configuration directory, or a path; then its directory
# is the configuration directory, unless --config or ZOOCFGDIR says another.
# Not -u: files of the operator that are sourced below may rely on unset variables.
set -o pipefail

self=$(readlink -f "${BASH_SOURCE[0]}")
ZOOBINDIR=$(dirname "$self")
# `restart` passes it on to `start`.
logging_dir=${ZABRA_RESTART_LOGGING_DIR:-}
# Whoever names a configuration means the flags and loggers beside it too, if there are any, and
# `zabra doctor` reads them there. Without them a server may delete what they protect, as TTL
# znodes, or log elsewhere.
if [ "${1:-}" != --config ] && [ -z "${ZOOCFGDIR:-}" ]; then
  beside=''
  case ${2:-} in
    '') ;;
    */*) beside=$(dirname -- "$2") ;;
    *)
      # Beyond Apache's script: a name that is in the present directory alone is meant, too.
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

# Sets data_dir, log_dir, pid_file and pid: what the program makes of zoo.cfg, and the process of
# its server. The pid is empty when that has ended, or is no server of this data.
data_dir='' log_dir='' pid_file='' pid=''
find_server() {
  local places
  places=$(ZOOPIDFILE=${ZOOPIDFILE:-} "$ZABRA" places "$config") && eval "$places"
}

# Refuses a data directory that is not there when it may not be made.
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
  # Where what this start says will begin in the log.
  local said=1
  if [ -f "$out_file" ]; then said=$(($(wc -c <"$out_file") + 1)); fi
  # A session of its own where the system can, so that the end of this terminal is not the end of
  # the server.
  # shellcheck disable=SC2046
  $(command -v setsid) nohup "$ZABRA" server "$config" >>"$out_file" 2>&1 </dev/null &
  pid=$!
  if ! printf '%s' "$pid" >"$pid_file"; then
    echo 'FAILED TO WRITE PID'
    exit 1
  fi
  # Started is a server that listens, or one that lives for some seconds and keeps a quieter log.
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
  # Without a pid the file is older than a reboot, and names a process that is none of ours.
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
    # Tools read the name, the digits and the dots.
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
