#!/bin/sh
# Runs the server of one node in its data directory. The first node creates the cluster, the others
# join it. After a kill the database exists already.
# start.sh ID IP PORT RAFT_ADDRESS "RAFT_ADDRESS_OF_ANOTHER …" SCHEMA ELECTION_TIMER_MS
set -e
if [ ! -e db ] && [ "$1" = 1 ]; then
  ovsdb-tool --election-timer="$7" create-cluster db "$6" "$4"
  sync db .
elif [ ! -e db ]; then
  # shellcheck disable=SC2086
  ovsdb-tool join-cluster db Cleave "$4" $5
  sync db .
fi
exec ovsdb-server --remote="ptcp:$3:$2" --unixctl="$PWD/ctl" --no-chdir \
  -vconsole:info -vsyslog:off -vfile:off db
