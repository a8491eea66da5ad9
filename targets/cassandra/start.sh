#!/bin/bash
# start.sh CONFIG INDEX NODES IP OTHERS JOINING: runs a node in the current directory.
config=$1 index=$2 nodes=$3 ip=$4 others=$5 joining=$6
here=$(dirname "$0") release=$(cleave-java --release)

# A node that lists itself as a seed streams no data when it joins. From 6.0 on, one seed must found
# the cluster.
seeds=$PEERS
[ "${release%%.*}" -lt 6 ] || seeds=${PEERS%%,*}
[ "$joining" = false ] || seeds=$others
{
  cat "$config"
  [ "$SYNC" != periodic ] || echo "commitlog_sync_period: 10s"
  echo "auto_bootstrap: $joining"
  echo "seed_provider: [{class_name: org.apache.cassandra.locator.SimpleSeedProvider,
    parameters: [{seeds: '$seeds'}]}]"
  [[ $release = 4* ]] || echo "crypto_provider: [{class_name: org.apache.cassandra.security.JREProvider}]"
  [ "$MODE" != accord ] || echo "accord: {enabled: true, command_store_shard_count: 1,
    queue_shard_count: 1, queue_thread_count: 2, recover_txn: '1s*attempts <= 5s',
    journal: {flush_mode: $JOURNAL, stop_marker_failure_policy: $UNCLEAN}}"
} >"$config.complete"

flags=("-Dcassandra.initial_token=$(((index * 2 - nodes + 1) * (9223372036854775807 / nodes)))")
[ "$WAITS" = stock ] || flags+=("-Dcassandra.ring_delay_ms=$RING_DELAY"
  -Dcassandra.skip_wait_for_gossip_to_settle=0 -Dcassandra.shutdown_announce_in_ms=0
  -Dcassandra.memtable_row_overhead_computation_step=100 -Dcassandra.broadcast_interval_ms=1000)
# Cassandra unpacks native libraries at each start, which no disk fault should hit.
scratch=$(dirname "$config")/tmp
rm -rf "$scratch"
mkdir -p "$scratch/triggers"
# Whoever reaches JMX can run code on the node, so it gets a login that only nodetool.sh knows.
login=$HOME/../.jmx-login
[ -s "$login" ] || (umask 077 && echo "cleave $(cat /proc/sys/kernel/random/uuid)" >"$login")
agent=("$CLEAVE_BIN"/../lib/jamm-*.jar)
exec cleave-java "@$here/java.options" "-javaagent:${agent[0]}" -Xms256m -Xmx512m -Xss512k "${flags[@]}" \
  -Djava.io.tmpdir="$scratch" -Djna.tmpdir="$scratch" -Dcassandra.triggers_dir="$scratch/triggers" \
  -Dcassandra.config="file://$config.complete" -Dcassandra.storagedir="$PWD" -Dcassandra-foreground=yes \
  -Dcassandra-rackdc.properties="file://$here/rack.properties" -Dlogback.configurationFile="$here/logback.xml" \
  -Dcassandra.enable_nodelocal_queries=true -Dcassandra.jmx.remote.port=7199 -Djava.rmi.server.hostname="$ip" \
  -Dcom.sun.management.jmxremote.rmi.port=7199 -Dcom.sun.management.jmxremote.authenticate=true \
  -Dcom.sun.management.jmxremote.password.file="$login" \
  org.apache.cassandra.service.CassandraDaemon
