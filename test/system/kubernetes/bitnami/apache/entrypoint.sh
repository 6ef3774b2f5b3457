#!/usr/bin/env bash
# Starts Apache's server with Bitnami's paths: snapshots and log in one directory, a static list.
set -euo pipefail
data=/bitnami/zookeeper/data
config=/opt/bitnami/zookeeper/conf/zoo.cfg
mkdir -p $data
echo "$ZOO_SERVER_ID" >$data/myid
printf '%s\n' dataDir=$data tickTime=2000 initLimit=10 syncLimit=5 clientPort=2181 \
  reconfigEnabled=false admin.enableServer=false \
  "4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST" >$config
for server in $ZOO_SERVERS; do echo "server.${server##*::}=${server%::*};2181" >>$config; done
exec /opt/java/bin/java -Xmx128m -XX:TieredStopAtLevel=1 -Dzookeeper.electionPortBindRetry=0 \
  -cp '/opt/jars/*' org.apache.zookeeper.server.quorum.QuorumPeerMain $config
