#!/usr/bin/env bash
# Creates a new server's data directories, its myid, and the `initialize` file that lets it start
# without data, like Apache ZooKeeper's script of this name.
set -o pipefail

ZOOBINDIR=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
# shellcheck source=bin/zkEnv.sh
. "$ZOOBINDIR/zkEnv.sh"

usage() {
  cat <<EOF
usage: $0 <parameters>
  Optional parameters:
     -h, --help            Display this message
     --configfile=<file>   zoo.cfg, which says where the directories are
     --myid=#              Set the myid to be used, if any (1-255)
     --force               Remove what is there, and begin anew
EOF
  exit 1
}

config=$ZOOCFG_PATH myid='' force=''
while [ $# -gt 0 ]; do
  option=$1
  shift
  case $option in
    --configfile=*) config=${option#*=} ;;
    --configfile) config=${1:?--configfile wants a file} && shift ;;
    --myid=*) myid=${option#*=} ;;
    --myid) myid=${1:?--myid wants a number} && shift ;;
    --force) force=yes ;;
    -h | --help) usage ;;
    *)
      echo "Unknown option: $option"
      usage
      ;;
  esac
done
if [ ! -f "$config" ]; then
  echo "Unable to find config file at $config"
  exit 1
fi
if [[ $myid != '' && ! $myid =~ ^[0-9]+$ ]]; then
  echo "Cannot use --myid=$myid: expected a number"
  exit 1
fi

data_dir='' log_dir='' pid=''
places=$("$ZABRA" places "$config") || exit 1
eval "$places"
if [ "$pid" != '' ]; then
  echo "Cannot initialize $data_dir: process $pid uses it"
  exit 1
fi

if [ "$force" != '' ]; then
  echo 'Force enabled, data/txnlog directories will be re-initialized'
  rm -rf "$data_dir/myid" "$data_dir/version-2" "$log_dir/version-2"
fi
for dir in "$data_dir" "$log_dir"; do
  if [ -e "$dir/version-2" ]; then
    echo "ZooKeeper data directory already exists at $dir" \
      '(or use --force to force re-initialization)'
    exit 1
  fi
done
mkdir -p "$data_dir/version-2" "$log_dir/version-2" || exit 1

if [ "$myid" != '' ]; then
  echo "Using myid of $myid"
  echo "$myid" >"$data_dir/myid" || exit 1
else
  echo "No myid provided, be sure to specify it in $data_dir/myid if using non-standalone"
fi
touch "$log_dir/initialize"
