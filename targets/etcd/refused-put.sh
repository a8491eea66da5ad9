#!/bin/bash
# refused-put.sh [ETCD]: shows without Cleave that a restart applies a put which etcd has refused.
# The server runs in a network namespace of its own. It needs curl. See README.md.
set -eu
# A variable such as ETCD_WAL_DIR would lead this server to the files of another one.
[ "${1:-}" = --inside ] ||
  exec env -i PATH="$PATH" unshare -rnpf --kill-child --mount-proc "$0" --inside "$@"
server=${2:-etcd}
hash curl "$server"
ip link set lo up
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

post() { curl -s --retry 20 --retry-delay 1 --retry-connrefused "127.0.0.1:2379/v3/$1" -d "$2"; }
alarm() { post maintenance/alarm '{"action": "'"$1"'", "memberID": 1, "alarm": "NOSPACE"}'; }
start() { "$server" --data-dir "$folder/data" >>"$folder/log" 2>&1 & }

start
post kv/put '{"key": "YQ=="}' >/dev/null
alarm ACTIVATE >/dev/null
# The delete saves the index of the last applied entry, so a restart does not raise the alarm again.
post kv/deleterange '{"key": "YQ=="}' >/dev/null
echo "the put of b: $(curl -s 127.0.0.1:2379/v3/kv/put -d '{"key": "Yg=="}')"
alarm DEACTIVATE >/dev/null
echo "b before the restart: $(post kv/range '{"key": "Yg=="}')"
kill $!
wait $! || true
start
echo "b after the restart: $(post kv/range '{"key": "Yg=="}')"
