#!/bin/sh
# start.sh FILERS ID IP MASTERS S3_PORT MASTER_PORT VOLUME_PORT FILER_PORT: the servers of one node.
filers=$1 id=$2 ip=$3 masters=$4 s3_port=$5 filer_port=$8
set -- -logtostderr server -ip="$ip" -dir=. -master.telemetry=false -master.peers="$masters" \
  -master.port="$6" -master.electionTimeout=2s -master.defaultReplication=001 \
  -master.volumeSizeLimitMB=64 -volume.port="$7" -volume.max=100 -volume.preStopSeconds=0
if [ "$filers" = each ] || [ "$id" = 1 ]; then
  exec weed "$@" -filer -filer.port="$filer_port" -s3 -s3.port="$s3_port" -s3.port.iceberg=0
fi
weed -logtostderr s3 -ip.bind="$ip" -port="$s3_port" -port.iceberg=0 \
  -filer="${masters%%:*}:$((filer_port - id + 1))" &
exec weed "$@"
