#!/bin/sh
# sharded.sh ROLE CONFIG_SERVERS CHECKPOINT_SECONDS HISTORY_SECONDS OPTION…: runs a router, or a
# member of the replica set ROLE, in the current directory.
role=$1 config=$2 checkpoint=$3 history=$4 kind=--shardsvr
shift 4
set -- "$@" --nounixsocket --quiet --setParameter diagnosticDataCollectionEnabled=false
[ "$role" != router ] || exec mongos --configdb "config/$config" "$@" \
  --setParameter mongosShutdownTimeoutMillisForSignaledShutdown=100
[ "$role" != config ] || kind=--configsvr
# A chunk cannot return to a shard before its old copy is deleted, which usually waits for long.
# A move must also outwait the locks of transactions on slow links.
exec mongod $kind --replSet "$role" --dbpath . "$@" --wiredTigerCacheSizeGB 0.25 \
  --syncdelay "$checkpoint" --setParameter "minSnapshotHistoryWindowInSeconds=$history" \
  --setParameter transactionLifetimeLimitSeconds=5 --setParameter orphanCleanupDelaySecs=0 \
  --setParameter migrationLockAcquisitionMaxWaitMS=10000 \
  --setParameter shutdownTimeoutMillisForSignaledShutdown=100
