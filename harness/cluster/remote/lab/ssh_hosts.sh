# shellcheck shell=bash
# The hosts of lab.sh: h1, h2 and h3 at 10.77.0.1 to .3 and fd77::1 to ::3. The controller is .254.
# Each has a root of its own, with this machine's /usr and /etc as they were at the start.
#   ssh h1 COMMAND   as the user "tester", who may use sudo
#   on h1 COMMAND    as root, and without the network
# The bridge is "lab", and its ports have the names of their hosts.

make_root() {
  local root=/run/lab/$1 device
  mkdir "$root"
  mount -t tmpfs -o mode=755 root "$root"
  overlay /usr "$root/usr"
  overlay /etc "$root/etc"
  (
    cd "$root" || exit
    ln -s usr/{bin,sbin,lib,lib64} .
    mkdir -p dev/pts home/tester mnt proc root run/sshd sys var/{lib,log}
    mkdir -m 1777 tmp var/tmp dev/shm
    ln -s /run var/run
    for device in null zero full random urandom tty fuse; do
      if [ -e /dev/$device ]; then cp -a /dev/$device dev && chmod 666 dev/$device; fi
    done
    cp -a /dev/{fd,stdin,stdout,stderr} dev
    rm -rf etc/{ssh,hosts,resolv.conf,sudoers.d}
    mkdir etc/ssh
    cp /run/lab/hosts etc
    sed -i -E '/^(sshd|tester):/d' etc/passwd etc/group
    printf '%s\n' sshd:x:4998:65534::/run/sshd:/bin/false \
      tester:x:4999:4999::/home/tester:/bin/sh >>etc/passwd
    echo tester:x:4999: >>etc/group
    sed 's/:.*/:*:::::::/' etc/passwd >etc/shadow
    printf '%s\n' 'Defaults env_reset, secure_path=/usr/local/bin:/usr/sbin:/usr/bin' \
      'root, tester ALL=(ALL) NOPASSWD: ALL' >etc/sudoers
    chown 4999:4999 home/tester
  )
}

start_host() {
  local host=h$1 root=/run/lab/h$1
  ip netns add "$host"
  ip link add "$host" up master lab type veth peer name eth0 netns "$host"
  printf '%s\n' "address add 10.77.0.$1/24 dev eth0" 'link set eth0 up' 'link set lo up' |
    ip -n "$host" -batch -
  [ ! -e /proc/net/if_inet6 ] || ip -n "$host" address add "fd77::$1/64" dev eth0 nodad
  ssh-keygen -q -t ed25519 -N '' -f "$root/etc/ssh/key"
  echo "$host,10.77.0.$1,fd77::$1 $(<"$root/etc/ssh/key.pub")" >>/etc/ssh/ssh_known_hosts
  cp /run/lab/key.pub "$root/etc/ssh/authorized_keys"
  printf '%s\n' 'HostKey /etc/ssh/key' 'AuthorizedKeysFile /etc/ssh/authorized_keys' \
    'AuthenticationMethods publickey' 'Subsystem sftp internal-sftp' >"$root/etc/ssh/sshd_config"
  # Not chroot: in a chroot the kernel refuses user namespaces.
  env -i PATH=/usr/sbin:/usr/bin nsenter "--net=/run/netns/$host" \
    unshare --mount --pid --uts --ipc --fork bash -ec "
      read -r pid _ </proc/self/stat; echo \$pid >$root.pid
      cd $root; hostname $host; mount -t proc proc proc; mount -t sysfs -o ro sys sys
      pivot_root . mnt; umount -l /mnt; cd /
      /usr/sbin/sshd -D -e; exit" &>"$root.log" </dev/null &
}

printf '%s\n' '127.0.0.1 localhost controller' '10.77.0.1 h1' '10.77.0.2 h2' '10.77.0.3 h3' \
  >/run/lab/hosts
for host in h1 h2 h3; do make_root $host; done
equip_controller
cp --remove-destination /run/lab/hosts /etc
for folder in /etc/ssh ~root/.ssh; do
  [ ! -d "$folder" ] || mount -t tmpfs -o mode=755 ssh "$folder"
done
ssh-keygen -q -t ed25519 -N '' -f /run/lab/key
printf '%s\n' 'User tester' 'IdentityFile /run/lab/key' 'IdentityAgent none' \
  'KexAlgorithms curve25519-sha256' >/etc/ssh/ssh_config
install /dev/stdin /usr/bin/on <<'END'
#!/bin/bash
exec nsenter -t "$(<"/run/lab/$1.pid")" -m -n -p -u -i env -i PATH=/usr/sbin:/usr/bin "${@:2}"
END
ip link add lab address 02:00:00:00:00:fe up type bridge
ip address add 10.77.0.254/24 dev lab
[ ! -e /proc/net/if_inet6 ] || ip address add fd77::254/64 dev lab nodad
for i in 1 2 3; do start_host $i; done
for host in h1 h2 h3; do
  timeout 60 sh -c "until grep -qs listening /run/lab/$host.log; do sleep 0.05; done" ||
    { cat /run/lab/$host.log >&2; exit 1; }
  umount -l /run/lab/$host
done
