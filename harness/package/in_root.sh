#!/usr/bin/env bash
# in_root.sh ROOT USER SCRIPT: runs a bash script in another system's root, in namespaces that end
# with it. The network is this machine's, for apt. The kernel's settings are read-only. Needs root.
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --pid --ipc --uts --fork --kill-child "$0" "$@"
mount --rbind "$1" "$1"
cd "$1"
cp -L --remove-destination /etc/hosts /etc/resolv.conf etc
mount -t proc proc proc
# Packages apply their settings as they are installed: procps runs `sysctl --system`.
for settings in proc/{sys,sysrq-trigger,irq,bus,fs}; do
  [ ! -e "$settings" ] || mount --bind -o ro "$settings" "$settings"
done
# A user namespace may mount a proc of its own, as Cleave's do, only while one is mounted without
# covered parts. This is that one, hidden below dev.
mount -t tmpfs hidden dev
mkdir dev/proc
mount -t proc proc dev/proc
mount -t sysfs -o ro sys sys
mount -t tmpfs -o mode=755 dev dev
for device in null zero full random urandom tty fuse; do
  cp -a "/dev/$device" dev && chmod 666 "dev/$device"
done
cp -a /dev/{fd,stdin,stdout,stderr} dev
mkdir -m 1777 dev/shm dev/pts
mount -t devpts -o newinstance,ptmxmode=666 pts dev/pts
ln -s pts/ptmx dev/ptmx
# Not chroot: in a chroot the kernel refuses user namespaces.
pivot_root . mnt
export PATH=/usr/local/bin:/usr/sbin:/usr/bin
umount -l /mnt
# Without these, root cannot undo the mounts, load modules, or change the clock or the network.
dropped=-sys_admin,-sys_module,-sys_time,-sys_boot,-sys_rawio,-net_admin
# This shell stays pid 1, and reaps orphans.
env -i PATH="$PATH" LANG=C.UTF-8 setpriv --bounding-set="$dropped" --inh-caps=-all \
  runuser -u "$2" -- bash -euxc "cd; $3"
