#!/usr/bin/env bash
# try_systems.sh PACKAGES [deb|tarball|sources]…: uses Cleave as a new user would, on bare systems.
#   deb      the .deb of the folder PACKAGES on this machine's Debian release, without a compiler
#   tarball  the tarball on Debian 13, without a compiler
#   sources  a clone of HEAD on Debian 14: the demo, every test, and the README's commands
# Needs mmdebstrap, and uses sudo. CLEAVE_ROOTS names a folder in which the systems are kept.
set -euo pipefail
[ "$(id -u)" = 0 ] || exec sudo --preserve-env=CLEAVE_ROOTS "$0" "$@"
here=$(dirname "$(realpath "$0")") packages=$1
shift
[ $# -gt 0 ] || set -- deb tarball sources
mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | sed -n 1p)
roots=${CLEAVE_ROOTS:-$(mktemp -d -p /var/tmp)}
[ -n "${CLEAVE_ROOTS:-}" ] || trap 'rm -rf --one-file-system "$roots"' EXIT

as() { "$here/in_root.sh" "$root" "$@"; }

# make_root RELEASE [PACKAGE,…]
make_root() {
  [ ! -e "$root" ] || return 0
  unshare --mount --pid --fork --mount-proc mmdebstrap --quiet --variant=apt \
    --dpkgopt=force-unsafe-io --include="mount,passwd${2:+,$2}" "$1" "$root" ${mirror:+"$mirror"}
  as root 'useradd --create-home user'
}

# use_installed PROGRAM
use_installed() {
  cp "$here/write_skew.edn" "$root/tmp"
  as root "$1 install etcd; $1 install postgres; $1 install mariadb-dump"
  as user "[ ! -e /usr/bin/c++ ]
    $1 demo
    $1 test etcd --nodes 3 --time-limit 20s
    $1 test mariadb-dump
    $1 gallery run postgres-read-error
    $1 check --model list-append --report cycle.html /tmp/write_skew.edn || [ \$? = 1 ]
    grep -q 'class=.edge' cycle.html"
}

try_deb() {
  make_root "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)"
  cp "$packages"/cleave_*.deb "$root/tmp"
  as root 'apt-get update -qq; apt-get install -qq --reinstall --no-install-recommends /tmp/*.deb'
  use_installed cleave
}

try_tarball() {
  make_root trixie
  cp "$packages"/cleave-*.tar.gz "$root/tmp"
  as user "time { tar -xf /tmp/cleave-*.tar.gz
    cleave-*/bin/cleave test raft --bug stale-read --nemesis partition:leader,pause >out || [ \$? = 1 ]; }
    grep INVALID out"
  use_installed '/home/user/cleave-*/bin/cleave'
}

try_sources() {
  make_root forky git,sudo,ca-certificates
  # Debian has the compiler, but its CMake is too old. This wheel is Kitware's own.
  python3 -m pip install --quiet --upgrade --target "$root/opt/wheels" 'cmake>=4.4'
  as root 'ln -sf /opt/wheels/cmake/data/bin/* /usr/local/bin'
  rm -rf "$root/srv/cleave.git"
  git clone --quiet --bare --no-local "$here/../.." "$root/srv/cleave.git"
  # The tests get Table Store's client from the registry that this machine uses.
  echo "registry=$(npm config get registry)" >"$root/home/user/.npmrc"
  cp /etc/ssl/certs/ca-certificates.crt "$root/srv/certificates.crt"
  echo cafile=/srv/certificates.crt >>"$root/home/user/.npmrc"
  as root 'chown -R user /srv/cleave.git; echo "user ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/user'
  as user 'rm -rf cleave; git clone file:///srv/cleave.git; cd cleave
    time ./cleave demo
    ./cleave selftest --all
    python3 harness/tests/guides/guides_test.py build/release/cleave README.md --whole'
}

for trial; do
  root=$roots/$trial
  "try_$trial"
  echo "cleave: the trial of the $trial passed"
done
