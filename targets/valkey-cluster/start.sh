#!/bin/sh
# start.sh SERVER IP PORT manual|automatic OPTION…: runs a node in the current directory.
server=$1 ip=$2 port=$3 only_manual=yes
[ "$4" = manual ] || only_manual=no
shift 4
# The timeout and the delay are shorter than by default, because the faults of a test are short.
# Without replica migration, each shard keeps its nodes.
exec "$server" --bind "$ip" --port "$port" --protected-mode no --dir . --appendonly yes --save '' \
  --cluster-enabled yes --cluster-announce-ip "$ip" --cluster-require-full-coverage no \
  --cluster-node-timeout 2000 --repl-diskless-sync-delay 0 --cluster-allow-replica-migration no \
  --cluster-replica-no-failover "$only_manual" "$@"
