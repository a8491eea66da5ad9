#!/bin/sh
# install.sh: puts the client's libraries into $CLEAVE_PROGRAMS, and a server unless there is one.
# install.sh check: exits with 0 if both are there.
set -eu

# 2.10 is the first version that can sync every write.
has_server() {
  hash -r
  nats-server --version 2>/dev/null | grep -qE ' v(2\.[1-9][0-9]|[3-9])'
}

# unpack APT-OPTION…: only unpacks the package. That needs no root, and leaves the system as it is.
unpack() {
  rm -rf root ./*.deb "$CLEAVE_PROGRAMS/bin/nats-server"
  apt-get -qq -o APT::Sandbox::User=root "$@" download nats-server && dpkg-deb -x ./*.deb root &&
    cp root/usr/*bin/nats-server "$CLEAVE_PROGRAMS/bin" && has_server
}

# from_debian SUITE: asks the system's own mirror. Debian 12 itself has only 2.9.
from_debian() {
  mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | head -n 1)
  [ -n "$mirror" ] || return 1
  echo "looking for nats-server in Debian $1"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >sources.list
  mkdir -p lists/partial
  set -- -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- \
    -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o Acquire::Languages=none
  apt-get -qq -o APT::Sandbox::User=root "$@" update && unpack "$@"
}

if [ "${1:-}" = check ]; then
  # Whoever names a release or a folder may want an older server.
  if [ -n "${CLEAVE_BIN:-}" ]; then
    nats-server --version 2>/dev/null | grep -qE ' v(2\.(9|[1-9][0-9])|[3-9])' ||
      { echo "there is no nats-server 2.9 or later in $CLEAVE_BIN"; exit 1; }
  else
    has_server || { echo "there is no nats-server 2.10 or later"; exit 1; }
  fi
  node -e "require.resolve('@nats-io/kv')" 2>/dev/null && exit
  echo "the client's libraries are missing"
  exit 1
fi

mkdir -p "${CLEAVE_PROGRAMS:?}/bin"
exec 9<"$CLEAVE_PROGRAMS"
flock 9
cp package.json package-lock.json "$CLEAVE_PROGRAMS"
(cd "$CLEAVE_PROGRAMS" && npm install --loglevel=error --ignore-scripts --no-audit --no-fund)

PATH=$CLEAVE_PROGRAMS/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM
cd "$work"
if has_server || unpack || from_debian unstable || from_debian stable; then exit; fi
rm -f "$CLEAVE_PROGRAMS/bin/nats-server"
echo "found no nats-server 2.10 or later: get one, and give \`cleave test\` its folder with --bin"
exit 1
