"""kernel_test.py CLEAVE: `init` and a power loss on the kernel of Debian 12, in QEMU.

The guest has no network. Its root is this machine's, read-only, and it writes to a disk of its own.
"""
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from scripted_test import ROOT, main

CLEAVE = Path(sys.argv.pop(1)).resolve()
PACKAGES = ["qemu-system-x86", "busybox-static", "kmod", "cpio", "e2fsprogs"]
MODULES = ["virtio_pci", "virtio_blk", "9pnet_virtio", "9p", "crc32c_generic", "ext4"]
BOOT = """#!/busybox sh
/busybox mkdir /dev /new; /busybox mount -t devtmpfs none /dev
for module in /modules/*; do /busybox insmod $module; done
/busybox mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 root /new
/busybox mount -t ext4 /dev/vda /new/mnt
/busybox mount --move /dev /new/dev
exec /busybox switch_root /new /bin/sh /mnt/guest.sh
"""
GUEST = """export PATH=/usr/bin:/usr/sbin HOME=/mnt/home
mount -t proc none /proc; mount -t sysfs none /sys; mount -t tmpfs none /run
mkdir /dev/shm; ln -s /proc/self/fd /dev/fd
for folder in /tmp /var/tmp; do mkdir -pm 1777 /mnt$folder; mount --bind /mnt$folder $folder; done
echo /mnt/modprobe >/proc/sys/kernel/modprobe
/mnt/modprobe -a fuse overlay; chmod 666 /dev/fuse
chown -R 4711:4711 /mnt/home; cd /mnt/home/kv
cleave() { setpriv --reuid=4711 --regid=4711 --clear-groups /mnt/cleave "$@" </dev/null 2>&1; }
echo "result of uname: $(uname -r)"
cleave init kv --start 'sh start.sh' --write 'curl localhost:9001/{key} -d {value}' \\
  --read 'curl localhost:9001/{key}' | cat
for way in synced lazy; do
  echo $way >way
  { cleave test kv.json --schedule loss.json --ops 120 --rate 20 --concurrency 2 --ops-per-key 6 \\
    --time-limit 10m --op-timeout 60s --no-audit; echo "result of $way: $?"; } | cat
done
echo "result of old data: $(cat data/old)"
/mnt/busybox poweroff -f
"""
LOSS = """{"faults": [{"after": {"ok": 40}, "f": "start-power-loss", "value": {"unsynced": "lost"}},
                      {"after": {"ms": 500}, "f": "stop-power-loss"}]}"""


def sh(line):
    return subprocess.check_output(["bash", "-eo", "pipefail", "-c", line], text=True)


def write_program(name, text):
    Path(name).write_text(text)
    Path(name).chmod(0o755)


class Kernel(unittest.TestCase):
    def fetch_kernel(self):
        """Only unpacks it, so this machine boots as before."""
        debian = Path("/etc/debian_version")
        if os.uname().machine != "x86_64" or not debian.exists() or debian.read_text()[:2] != "12":
            self.skipTest("the kernel of Debian 12 comes from that system's packages")
        packages = ROOT / "targets/packages.sh"
        if any(subprocess.call([packages, "installed", name]) for name in PACKAGES):
            if os.getuid() != 0:
                self.skipTest("install " + " ".join(PACKAGES))
            subprocess.check_call([packages, "install", "/usr/sbin/policy-rc.d", *PACKAGES])
        version = re.search(r"Depends: linux-image-(\S+)",
                            sh("apt-cache depends linux-image-amd64"))[1]
        sh(f"apt-get download -q linux-image-{version}; dpkg -x linux-image-*.deb disk;"
           f"cd disk/lib/modules/{version}/kernel; rm -r sound drivers/gpu drivers/media;"
           f"cd -; /sbin/depmod -b disk {version}")
        return version

    def make_initramfs(self, version):
        Path("first/modules").mkdir(parents=True)
        listed = sh(f"/sbin/modprobe -d disk -S {version} --show-depends -a {' '.join(MODULES)}")
        for number, module in enumerate(dict.fromkeys(re.findall(r"insmod (\S+)", listed))):
            shutil.copy(module, f"first/modules/{number:02}.ko")
        write_program("first/init", BOOT)
        sh("cp /bin/busybox first; cd first; find . | cpio --quiet -oH newc >../initramfs")

    def make_disk(self):
        project = Path("disk/home/kv")
        (project / "data").mkdir(parents=True)
        (project / "data/old").write_text("kept")
        (project / "way").write_text("synced")
        (project / "start.sh").write_text("set -e; rm -rf data; mkdir data; ./kv 9001 data\n")
        (project / "loss.json").write_text(LOSS)
        subprocess.check_call(["cc", "-o", project / "kv", Path(__file__).with_name("kv.c")])
        write_program("disk/guest.sh", GUEST)
        write_program("disk/modprobe", '#!/bin/sh\nexec /sbin/modprobe -d /mnt "$@"\n')
        for program in CLEAVE, CLEAVE.with_name("cleave-agent"), "/bin/busybox":
            shutil.copy(program, "disk")
        sh("/sbin/mkfs.ext4 -q -d disk disk.img 4G")

    def test_init_and_a_power_loss_work_for_an_ordinary_user(self):
        version = self.fetch_kernel()
        self.make_initramfs(version)
        self.make_disk()
        said = sh("timeout 1500 qemu-system-x86_64 -nodefaults -nographic -serial stdio -nic none"
                  f" -m 2G -no-reboot -kernel disk/boot/vmlinuz-{version} -initrd initramfs"
                  " -append 'console=ttyS0 quiet panic=-1 mitigations=off no_timer_check'"
                  " -drive file=disk.img,format=raw,if=virtio,cache=unsafe -virtfs"
                  " local,path=/,mount_tag=root,security_model=none,readonly=on,multidevs=remap"
                  " </dev/null || true")
        self.assertEqual(dict(re.findall(r"result of (.*): (\S*)", said)),
                         {"uname": version, "synced": "0", "lazy": "1", "old data": "kept"}, said)


if __name__ == "__main__":
    main()
