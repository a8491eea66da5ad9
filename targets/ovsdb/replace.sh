#!/bin/sh
# Runs the server of a node that has lost its disk. Takes what start.sh takes. The others must
# forget the old server first, because the new one has the same address and another identity.
set -e
# forgotten RAFT_ADDRESS: asks the servers that run to remove the old one, until it is gone.
forgotten() {
  for server in ../../*/data/ctl; do
    server=$(realpath "$server")
    members=$(ovs-appctl -T 2 -t "$server" cluster/status Cleave) || continue
    case $members in *"at $1)"*) ;; *) return 0 ;; esac
    ovs-appctl -T 2 -t "$server" cluster/kick Cleave "$1" || continue
  done
  return 1
}
until forgotten "$4"; do sleep 0.1; done
# shellcheck disable=SC2086
ovsdb-tool join-cluster db Cleave "$4" $5
sync db .
exec sh "$(dirname "$0")/start.sh" "$@"
