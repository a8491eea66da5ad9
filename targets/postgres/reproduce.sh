#!/bin/bash
# Shows, without Cleave, that PostgreSQL loses committed rows when its disk fails for a moment while it recovers from a
# crash. Takes a few seconds. Needs the Debian packages postgresql and strace, which makes system calls fail.
PATH=$PATH:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)  # or another version that comes first in PATH
[ "$(id -u)" != 0 ] || exec runuser -u postgres -- "$0"  # PostgreSQL refuses to run as root
directory=$(mktemp -d /var/tmp/reproduce.XXXX)
trap 'kill -9 $server; wait; rm -rf "$directory"' EXIT
cd "$directory" || exit
exec 2>errors.log

sql() { psql -h "$directory" -d postgres -qAt; }
start() {  # start [WRAPPER…]
  "$@" postgres -D data -k "$directory" -h '' &>server.log &
  until pg_isready -q -h "$directory"; do sleep 0.1; done
  server=$(head -1 data/postmaster.pid)
}

postgres --version
initdb --no-sync -D data >initdb.log
start
sql <<<"CREATE TABLE t (row int); CHECKPOINT;"
for row in {1..1000}; do echo "INSERT INTO t VALUES ($row);"; done | sql
echo "committed: $(sql <<<"SELECT count(*) FROM t") rows"

echo "The server is killed, and starts again. Two reads of its log fail."
kill -9 "$server" && wait
start strace -f --seccomp-bpf -o calls.log -P "$directory/data/pg_wal/000000010000000000000001" -e trace=pread64 \
  -e inject=pread64:error=EIO:when=8..9
grep -oE "LOG:  (redo|could not read).*" server.log
echo "left: $(sql <<<"SELECT count(*) FROM t") rows"
