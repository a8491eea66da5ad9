#!/usr/bin/env bash
# Checks that in_root.sh keeps the kernel's settings from root, and that nodes can still be made.
# The root borrows this machine's /usr, read-only. The test asks for permissions and writes nothing.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
if ! unshare --mount true || [ ! -L /bin ] || ! command -v runuser; then
  printf '%s: Skipped\nit needs root, runuser and a merged /usr\n' "$0"
  exit 77
fi
root=$(mktemp -d)
trap 'rm -rf --one-file-system "$root"' EXIT
cd "$root"
chmod 755 .
mkdir usr etc proc sys dev mnt root
ln -s usr/{bin,sbin,lib,lib64} .
cp -rL /etc/{passwd,group,pam.d,security} etc
cat >checks <<'END'
for setting in /proc/sys/{kernel/pid_max,vm/swappiness,net/ipv4/ip_forward} /proc/sysrq-trigger; do
  [ ! -w $setting ]
done
if umount /proc/sys; then exit 1; fi
[ "$(setpriv --dump | grep -cE 'sys_module|sys_time|net_admin')" = 0 ]
setpriv --reuid=65534 --regid=65534 --clear-groups \
  unshare --map-root-user --pid --net --fork --mount-proc test -w /proc/sys/net/ipv4/ip_forward
END
# shellcheck disable=SC2016 # The inner shell expands them.
unshare --mount sh -ec 'mount --bind -o ro /usr usr; exec "$0" "$1" root ". /checks"' \
  "$here/in_root.sh" "$root"
