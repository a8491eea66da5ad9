#!/bin/sh
# start.sh NAME LISTEN CLUSTER HTTP ROUTES SYNC LOGS: runs a server in the current directory.
set -eu
sync="sync_interval: \"$6\","
if nats-server --version | grep -qF ' v2.9.'; then
  [ "$6" = 2m ] || echo "start.sh: NATS 2.9 has no sync_interval, so sync=$6 has no effect"
  sync=
fi
# The configuration lies outside the disk, so that no fault strikes it. Routes carry no direct gets
# of the log, so a poll shows the replica of the client's own node.
cat >"$7/nats.conf" <<END
server_name: $1
listen: "$2"
http: "$4"
jetstream { store_dir: "$PWD", $sync max_file_store: 1G }
cluster {
  name: cleave, listen: "$3", routes: [$5]
  permissions {
    import { deny: ["\$JS.API.DIRECT.GET.log"] }
    export { deny: ["\$JS.API.DIRECT.GET.log"] }
  }
}
END
exec nats-server -c "$7/nats.conf"
