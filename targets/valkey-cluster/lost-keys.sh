#!/bin/sh
# lost-keys.sh no|yes [PORT]: loses keys in a slot migration, without Cleave and without a fault.
# The first argument is aof-use-rdb-preamble. It needs valkey-server 9 and valkey-cli in PATH, and
# runs two servers on loopback. Exits with 1 if keys are lost.
set -eu
preamble=$1 source=${2:-7301} keys=100000
target=$((source + 1))
work=$(mktemp -d) servers=
# shellcheck disable=SC2086 # It is a list of process ids.
trap 'kill $servers 2>/dev/null || true; wait; rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM

ask() { valkey-cli -h 127.0.0.1 -p "$@" 2>&1; }

# await PATTERN PORT COMMAND…
await() {
  pattern=$1 tries=0
  shift
  until ask "$@" | tr -d '\r' | tr '\n' ' ' | grep -qE "$pattern"; do
    [ $((tries += 1)) -lt 1200 ] || { echo "no answer to $* has $pattern" >&2; exit 2; }
    sleep 0.1
  done
}

serve() {
  mkdir -p "$work/$1"
  valkey-server --bind 127.0.0.1 --port "$1" --dir "$work/$1" --logfile log --cluster-enabled yes \
    --appendonly yes --appendfsync always --aof-use-rdb-preamble "$preamble" --save '' &
  servers="$servers $!"
  await "process_id:$! .* loading:0" "$1" info server persistence
}

serve "$source"
serve "$target"
slot=$(ask "$source" cluster keyslot '{b}')
ask "$source" cluster addslotsrange 0 8191 >/dev/null
ask "$target" cluster addslotsrange 8192 16383 >/dev/null
ask "$source" cluster meet 127.0.0.1 "$target" >/dev/null
await state:ok "$source" cluster info
await state:ok "$target" cluster info

# These 100 MB make the target's file outgrow auto-aof-rewrite-min-size during the import.
seq $keys | sed "s/.*/SET {b}& $(printf '%01000d' 0)/" | ask "$source" --pipe >/dev/null
await 'aof_rewrite_in_progress:0' "$source" info persistence
echo "written to the source: $(ask "$source" dbsize)"
ask "$source" cluster migrateslots slotsrange "$slot" "$slot" node "$(ask "$target" cluster myid)" >/dev/null
await success "$source" cluster getslotmigrations
await 'aof_rewrite_in_progress:0 aof_rewrite_scheduled:0' "$target" info persistence
echo "after the migration:   source $(ask "$source" dbsize), target $(ask "$target" dbsize)"

ask "$target" shutdown
wait $!
servers=${servers% *}
serve "$target"
echo "after a clean restart: source $(ask "$source" dbsize), target $(ask "$target" dbsize)"
[ "$(ask "$target" dbsize)" = $keys ]
