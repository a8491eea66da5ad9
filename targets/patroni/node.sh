#!/bin/sh
# node.sh WHAT ROLE IP [CONFIG]: starts and probes a node. A switchover gets its name as ROLE.
set -eu
what=$1 role=${2:-} ip=${3:-}
for server in /usr/lib/postgresql/*/bin/postgres; do :; done
PATH=${CLEAVE_BIN:-${server%/*}}:$PATH
export PGCONNECT_TIMEOUT=1

ask() { psql -h "$ip" -U daemon -d postgres -Atc "$1"; }

case $what:$role in
  check:*)
    pg_ctl --version && command -v patroni etcd curl && /usr/bin/python3 -c 'import etcd, psycopg2'
    ;;
  start:etcd)
    exec etcd --data-dir etcd --listen-client-urls "http://$ip:2379" \
      --advertise-client-urls "http://$ip:2379"
    ;;
  start:*)
    # A kill leaves this file, and another process may have the same number now.
    rm -f postgres/postmaster.pid
    exec patroni "$4"
    ;;
  ready:etcd) curl -fsS "http://$ip:2379/health" ;;
  ready:*)
    # A replica streams. A primary has a replica that can take over.
    ask "select exists (select from pg_stat_wal_receiver where status = 'streaming')
      or exists (select from pg_stat_replication where state = 'streaming'
        and (sync_state = 'sync' or current_setting('synchronous_standby_names') = ''))" |
      grep -qx t
    ;;
  leader:etcd) exit 1 ;;
  leader:*)
    # Of two primaries, the one that was promoted last has the higher timeline.
    file=$(ask "select pg_walfile_name(pg_current_wal_lsn()) where not pg_is_in_recovery()")
    [ -n "$file" ] && echo $((0x${file%????????????????}))
    ;;
  switchover:*) curl -fsS "http://$ip:8008/switchover" -d "{\"leader\": \"$role\"}" ;;
esac
