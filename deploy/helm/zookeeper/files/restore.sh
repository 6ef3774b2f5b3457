# The restore job. Arguments: the name of a backup or "latest", the server ID, and dataDir.
set -euo pipefail
data=$3
backup=/backup/$1
# Backup names sort by time, so the last match is the newest.
if [ "$1" = latest ]; then for backup in /backup/zookeeper-*; do :; done; fi
if [ ! -d "$backup" ]; then
  echo "Cannot restore \"$1\": there is no such backup. The volume has:" >&2
  ls /backup >&2
  exit 1
fi
# Write myid first, so that a second restore of this server gets a higher epoch.
mkdir -p "$data"
if [ ! -e "$data/myid" ]; then echo "$2" >"$data/myid"; fi
exec zabra snapshot restore "$backup" "$data"
