#!/bin/sh
# Debian packages, for the launcher and for `cleave install`.
#   packages.sh installed PACKAGE         exits with 0 if it is installed
#   packages.sh offered PACKAGE…          exits with 0 if apt has them all
#   packages.sh names PACKAGE…            prints their names on this system
#   packages.sh install POLICY PACKAGE…   installs them as root, with their services off
# VERSION in a name stands for a number: any that is installed, or else the newest that apt offers.
set -u

matching() { grep -x -- "$(echo "$1" | sed 's/[.]/[.]/g; s/VERSION/[0-9][0-9.]*/')"; }

# fields FORMAT: a line for each installed package. dpkg-query also lists removed ones.
fields() { dpkg-query -W -f="\${db:Status-Status} $1\n" | sed -n 's/^installed //p'; }

# Another package may provide this one: Node.js from other sources than Debian's contains npm.
installed() {
  [ "$(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null)" = installed ] ||
    fields "\${Package}, \${Provides}" | tr , '\n' | sed 's/^ *//; s/ .*//' |
    matching "$1" >/dev/null
}

names() {
  all=
  for name; do
    case $name in
      *VERSION*)
        newest=$(apt-cache search --names-only "^${name%%VERSION*}" | cut -d ' ' -f 1 |
          matching "$name" | sort -V | tail -n 1)
        name=${newest:-$name}
        ;;
    esac
    all="$all $name"
  done
  echo "${all# }"
}

offered() {
  for name in $(names "$@"); do
    apt-cache show "$name" | grep -q '^Package:' || return 1
  done
}

# Debian's maintainer scripts ask the policy before they start a service. The user's own policy may
# allow that, so ours replaces it until this script ends, in whatever way.
forbid_starts() {
  policy=$1 aside=$1.before-cleave
  # What is aside already was there first: a kill -9 kept it from coming back.
  [ ! -e "$policy" ] || [ -e "$aside" ] || mv "$policy" "$aside" || exit 1
  trap 'rm -f "$policy"; [ ! -e "$aside" ] || mv "$aside" "$policy"; disable_new_services' EXIT
  trap 'exit 130' HUP INT TERM
  printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod 755 "$policy" || exit 1
}

# Also those of dependencies, but none that the user had before, and none that a boot needs.
disable_new_services() {
  command -v systemctl >/dev/null || return 0
  fields "\${binary:Package}" | grep -vxF -- "$before" | grep -vE '^(systemd|dbus|udev)' |
    xargs -r dpkg -L |
    sed -nE -e 's#^.*/systemd/system/([^/@]*[.](service|socket|timer))$#\1#p' \
      -e 's#^/etc/init[.]d/(.+)#\1.service#p' | sort -u |
    while read -r unit; do systemctl disable --quiet "$unit" 2>/dev/null || true; done
}

# apt_install "OPTIONS" PACKAGE…
# shellcheck disable=SC2046,SC2086 # Both are lists of words.
apt_install() {
  options=$1
  shift
  DEBIAN_FRONTEND=noninteractive apt-get install $options --no-install-recommends $(names "$@") \
    </dev/null
}

install() {
  before=$(fields "\${binary:Package}")
  forbid_starts "$1"
  shift
  apt_install '-y -q --no-remove' "$@" && return
  apt-get update -q && apt_install '-y -q --no-remove' "$@" && return
  # Whether packages may go is for the user to say.
  conflicts=$(apt_install -s "$@" 2>/dev/null | sed -n 's/^Remv \([^ ]*\).*/ \1/p' | tr -d '\n')
  [ -z "$conflicts" ] ||
    echo "cleave: $(names "$@") cannot be installed beside$conflicts; if these may be removed:" \
      "apt-get install $(names "$@")"
  return 1
}

"$@"
