#!/bin/sh
# ready.sh CLI IP PORT: exits with 0 if the node has loaded its data, sees the whole cluster, and
# follows its primary if it has one.
said=$(printf 'PING\nCLUSTER INFO\nINFO replication\n' | "$1" -h "$2" -p "$3" 2>&1)
for wanted in ^PONG cluster_state:ok cluster_slots_ok:16384 'role:master\|master_link_status:up'; do
  echo "$said" | grep -q "$wanted" || { echo "the server does not say $wanted"; exit 1; }
done
