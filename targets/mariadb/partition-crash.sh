#!/bin/sh
# partition-crash.sh [N]: starts a new server without a network, and kills it at the Nth rename of
# an ALTER TABLE of a partitioned table. Then it reads the table. It needs strace. See README.md.
set -eu
folder=$(mktemp -d) rename=${1:-2} server=
trap 'kill -9 $server; wait; rm -rf "$folder"' EXIT
set -- --no-defaults --user="$(id -un)" --datadir="$folder/data"
ask() { mariadb --no-defaults --socket="$folder/socket" -u root -N -e "$1"; }
start() {
  mariadbd "$@" --socket="$folder/socket" --skip-networking --log-error="$folder/log" &
  server=$!
  until ask "DO 1" 2>/dev/null; do
    kill -0 $server
    sleep 0.2
  done
}

mariadb-install-db "$@" --auth-root-authentication-method=normal >/dev/null
start "$@"
ask "CREATE TABLE test.t (k int PRIMARY KEY) PARTITION BY HASH (k) PARTITIONS 2;
     INSERT INTO test.t VALUES (1), (2)"
strace -f -qq -p $server -o /dev/null -e inject=/rename:signal=KILL:when="$rename" &
until grep -q 'TracerPid:.[1-9]' /proc/$server/status; do sleep 0.2; done
if ask "ALTER TABLE test.t PARTITION BY HASH (k) PARTITIONS 2"; then kill -9 $server; fi
wait
start "$@"
ask "SELECT COUNT(*) FROM test.t"
