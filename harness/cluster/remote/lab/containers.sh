# shellcheck shell=bash
# The containers of lab.sh: c1, c2 and c3 at 10.76.0.11 to .13, with the labels of a Compose project
# "lab". Each has BusyBox, and this machine's etcd as its pid 1. Together they are one cluster.

equip_for_engine
# Cleave takes docker if there is one. In this lab, that is podman too.
ln -s /usr/bin/podman /run/lab/bin/docker
cat >/etc/containers/containers.conf <<'END'
[containers]
cgroups = "no-conmon"
log_driver = "k8s-file"
pids_limit = 0
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_backend = "netavark"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
END

image=/run/lab/image
make_image $image busybox etcd
tar -C $image -c . | TMPDIR=/run/lab podman import -q - localhost/etcd >/dev/null
podman network create --disable-dns --subnet 10.76.0.0/24 lab >/dev/null
members=c1=http://10.76.0.11:2380,c2=http://10.76.0.12:2380,c3=http://10.76.0.13:2380
for i in 1 2 3; do
  url=http://10.76.0.1$i
  podman run -d --name c$i --pull never --network lab --ip 10.76.0.1$i \
    --mac-address 02:00:00:00:00:0$i --label com.docker.compose.project=lab \
    --label com.docker.compose.service=etcd localhost/etcd \
    /bin/etcd --name c$i --data-dir /data --initial-cluster $members \
    --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380 \
    --listen-client-urls $url:2379 --advertise-client-urls $url:2379 >/dev/null
done
for i in 1 2 3; do
  timeout 60 sh -c "until busybox wget -Y off -qO- http://10.76.0.1$i:2379/health 2>&1 |
    grep -q true; do sleep 0.2; done"
done
