#!/usr/bin/env bash
# lab.sh KIND COMMAND…: runs COMMAND as the controller of hosts or containers, in namespaces that end
# with it. The table below names the script that sets up each kind. Needs root and apt.
#
# This machine gets no server, user or sudo rule. Packages are only unpacked into CLEAVE_LAB_CACHE,
# and laid over /usr inside the lab. COMMAND sees this machine's files, and no network but the lab's.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
export PATH=$PATH:/usr/sbin
script='' newer=()  # Debian 12 takes the packages of `newer` from Debian 13.
case ${1:-}:$# in
  *:1) ;;
  ssh:*) script=ssh_hosts.sh packages=(iproute2 nftables procps openssh-{client,server} sudo) ;;
  podman:*) script=containers.sh
    packages=(iproute2 nftables podman runc netavark iptables busybox-static systemd) ;;
  docker:*) script=docker.sh newer=(docker.io docker-cli docker-compose containerd)
    packages=(iproute2 nftables procps runc tini iptables busybox-static) ;;
  kubernetes:*) script=kubernetes.sh newer=(containerd)
    packages=(iproute2 nftables runc containernetworking-plugins dnsmasq-base busybox-static) ;;
esac
[ -n "$script" ] || { echo "usage: $0 ssh|podman|docker|kubernetes COMMAND…" >&2; exit 2; }
cache=${CLEAVE_LAB_CACHE:-/var/cache/cleave-lab}
unpacked=$cache/$1

# Unpacks what apt would install. No package's script runs.
unpack() (
  flock 9
  [ ! -d "$unpacked" ] || exit 0
  new=$unpacked.new
  rm -rf "$new"
  mkdir -p "$new"/{debs/partial,lists/partial,etc,usr/{bin,sbin,lib}}
  ln -s usr/{bin,sbin,lib} "$new"
  apt=(apt-get -qq -o "Dir::Cache=$new" -o "Dir::Cache::Archives=$new/debs" -o Acquire::Retries=3
    -o Debug::NoLocking=1 -o APT::Sandbox::User=root)
  if ! grep -qx VERSION_CODENAME=bookworm /etc/os-release; then
    packages+=("${newer[@]}") newer=()
  fi
  download=(install --download-only --no-install-recommends --no-upgrade "${packages[@]}")
  if ! "${apt[@]}" "${download[@]}"; then  # This machine's lists may be old.
    apt+=(-o "Dir::State::Lists=$new/lists")
    "${apt[@]}" update
    "${apt[@]}" "${download[@]}"
  fi
  if [ ${#newer[@]} -gt 0 ]; then
    mirror=$("${apt[@]}" indextargets --format "\$(REPO_URI)" 'Label: Debian' | sed -n 1p)
    keys=/usr/share/keyrings/debian-archive-keyring.gpg
    echo "deb [signed-by=$keys] $mirror trixie main" >"$new/debs/newer.list"
    apt+=(-o "Dir::State::Lists=$new/lists" -o "Dir::Etc::SourceList=$new/debs/newer.list"
      -o Dir::Etc::SourceParts=-)
    "${apt[@]}" update
    (cd "$new/debs" && "${apt[@]}" download "${newer[@]/%//trixie}")
  fi
  shopt -s nullglob
  for deb in "$new"/debs/*.deb; do
    dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C "$new"
  done
  rm -rf "$new"/{debs,lists,*.bin}
  mv "$new" "$unpacked"
) 9>"$unpacked.lock" >&2

if [ $$ != 1 ]; then
  install -d -m 700 "$cache"
  unpack
  enter=(setpriv --pdeathsig KILL unshare --mount --net --pid --uts --ipc --cgroup --fork
    --kill-child --mount-proc "$0" "$@")
  [ "$1" != ssh ] || exec "${enter[@]}"
  # To pause a container takes a cgroup. The lab sees only a new child of this process's.
  cgroup=$(findmnt -nft cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/cleave-lab-$$
  mkdir "$cgroup"
  # An engine's volumes must be on a disk, because Cleave kills no store whose data is in memory.
  LAB_DISK=$(mktemp -d -p "$cache" disk.XXXXXX)
  export LAB_DISK
  trap 'echo 1 >"$cgroup/cgroup.kill"
    while grep -q "populated 1" "$cgroup/cgroup.events"; do sleep 0.1; done
    find "$cgroup" -depth -type d -delete; rm -rf --one-file-system "$LAB_DISK"' EXIT
  (echo $BASHPID >"$cgroup/cgroup.procs" && exec "${enter[@]}")
  exit
fi

# overlay FOLDER TARGET: this machine's FOLDER with the packages' files. Changes stay in memory.
overlay() {
  local changes
  changes=$(mktemp -d -p /run/lab)
  mkdir -p "$changes"/{upper,work} "$2"
  mount -t overlay overlay "$2" \
    -o "lowerdir=$unpacked$1:$1,upperdir=$changes/upper,workdir=$changes/work"
}

# Gives the controller the packages too. Overlays do not nest deeply, so this comes after the hosts'.
equip_controller() {
  overlay /usr /usr
  overlay /etc /etc
  hostname controller
  ip link set lo up
}

# Readies the controller for a container engine. Engines write settings of the whole kernel, so only
# those of the lab's own network stay writable.
equip_for_engine() {
  equip_controller
  ln -sf xtables-nft-multi /usr/sbin/iptables
  ln -sf xtables-nft-multi /usr/sbin/ip6tables
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  mount -t sysfs -o ro sys /sys
  mount -t cgroup2 cgroup /sys/fs/cgroup
  # The packages that a test makes take their licence texts from dpkg.
  mount --mkdir -o bind,ro /var/lib/dpkg /run/lab/dpkg
  for folder in /var/lib /dev/shm; do mount -t tmpfs lab $folder; done
  mount --mkdir --bind /run/lab/dpkg /var/lib/dpkg
  rm -f /etc/resolv.conf
  touch /etc/resolv.conf
  mkdir /run/lab/bin
  PATH=/run/lab/bin:$PATH
}

# make_image FOLDER PROGRAM…: the root of an image that has only these programs of this machine and
# their libraries. With busybox among them, it has a shell.
make_image() {
  local program
  mkdir -p "$1"/{bin,etc}
  echo 'hosts: files dns' >"$1/etc/nsswitch.conf"
  cp /etc/ld.so.cache "$1/etc"  # A newer GCC's libraries lie outside the loader's own folders.
  install -d -o 1001 "$1/data"
  for program in "${@:2}"; do
    cp "$(command -v "$program")" "$1/bin"
    { ldd "$1/bin/${program##*/}" 2>/dev/null || true; } | sed -nE 's|[^/]*(/\S+) \(.*|\1|p' |
      xargs -r cp -L --parents -t "$1"
  done
  [ -e "$1/bin/busybox" ] || return 0
  install -d -m 1777 "$1"/{tmp,var/tmp}
  chroot "$1" /bin/busybox --install -s /bin
}

umask 022
mount -t tmpfs -o mode=755 run /run
mkdir /run/lab
# shellcheck source=/dev/null
. "$here/$script"
# This shell stays pid 1 and reaps orphans. When it ends, the kernel ends the rest.
"${@:2}" || exit
