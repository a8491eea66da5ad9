# shellcheck shell=bash
# A Docker Engine with Compose for lab.sh. It has no container yet, and two images with this
# machine's etcd: etcd:shell has BusyBox too, and etcd:bare has neither a shell nor /tmp.
# The image app:1 has only BusyBox.
#   add-image NAME PROGRAM…   makes another image
# The engine's log is /run/lab/dockerd.log.

equip_for_engine
# Neither another client nor a context of the user's may lead to another engine.
ln -s /usr/bin/docker /run/lab/bin
unset "${!DOCKER_@}" "${!COMPOSE_@}"
export DOCKER_HOST=unix:///run/docker.sock DOCKER_CONFIG=/run/lab/docker
mkdir -p /etc/docker
cat >/etc/docker/daemon.json <<END
{"data-root": "$LAB_DISK/docker", "exec-opts": ["native.cgroupdriver=cgroupfs"],
 "default-ulimits": {"nofile": {"Name": "nofile", "Soft": 4096, "Hard": 4096}}}
END
setsid -f dockerd &>/run/lab/dockerd.log </dev/null

install /dev/stdin /run/lab/bin/add-image <<END
#!/bin/bash -e
$(declare -f make_image)
root=\$(mktemp -d -p /run/lab)
chmod 755 "\$root"
make_image "\$root" "\${@:2}"
tar -C "\$root" -c . | docker import -c 'ENV PATH=/bin' - "\$1" >/dev/null
rm -r "\$root"
END
timeout 120 sh -c 'until docker version >/dev/null 2>&1; do sleep 0.2; done' ||
  { cat /run/lab/dockerd.log >&2; exit 1; }
add-image etcd:shell busybox etcd
add-image etcd:bare etcd
add-image app:1 busybox
