#!/bin/sh
# start.sh ID IP PORT STORAGE "server.1=… server.2=…": runs a server in the current directory.
set -e
# A container without a volume begins with an empty disk after every restart.
[ "$4" = kept ] || rm -rf version-2
echo "$1" >myid
cat >zoo.cfg <<END
tickTime=${TICK_MS:-500}
initLimit=10
syncLimit=${SYNC_LIMIT:-4}
dataDir=$PWD
clientPort=$3
clientPortAddress=$2
maxClientCnxns=0
localSessionsEnabled=${LOCAL_SESSIONS:-false}
localSessionsUpgradingEnabled=${LOCAL_SESSIONS:-false}
${COMPRESSION:+snapshot.compression.method=$COMPRESSION}
admin.enableServer=false
4lw.commands.whitelist=srvr,mntr
$(printf '%s\n' $5)
END
exec sh "$(dirname "$0")/java.sh" \
  -Dorg.slf4j.simpleLogger.showDateTime=true \
  "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS" \
  -Dzookeeper.extendedTypesEnabled=true -Dzookeeper.enforceQuota=true \
  -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
