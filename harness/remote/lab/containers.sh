# shellcheck shell=bash
# The containers of lab.sh: c1, c2 and c3 at 10.76.0.11 to .13, with the labels of a Compose project
# "lab". Each has BusyBox, and this machine's etcd as its pid 1. Together they are one cluster.

equip_controller
# The guide's commands take docker if there is one. In the lab, that is podman too.
mkdir /run/lab/bin
ln -s /usr/bin/podman /run/lab/bin/docker
PATH=/run/lab/bin:$PATH
ln -sf xtables-nft-multi /usr/sbin/iptables
ln -sf xtables-nft-multi /usr/sbin/ip6tables
mount -t cgroup2 cgroup /sys/fs/cgroup
for folder in /var/lib /dev/shm; do mount -t tmpfs lab $folder; done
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
mkdir -p $image/{bin,var}
mkdir -m 1777 $image/tmp $image/var/tmp
cp /usr/bin/busybox "$(command -v etcd)" $image/bin
chroot $image /bin/busybox --install -s /bin
{ ldd $image/bin/etcd || true; } | sed -nE 's|[^/]*(/\S+) \(.*|\1|p' |
  xargs -r cp -L --parents -t $image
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
