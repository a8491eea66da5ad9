#!/bin/sh
# Debian packages, for the launcher and for `cleave install`.
#   packages.sh installed PACKAGE         exits with 0 if it is installed
#   packages.sh offered PACKAGE…          exits with 0 if apt has them all
#   packages.sh names PACKAGE…            prints their names on this system
#   packages.sh install POLICY PACKAGE…   installs them as root, with their services off, whatever
#                                         the file POLICY (policy-rc.d) allows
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

# Maintainer scripts start services through two programs, which ask the machine's policy. The folder
# $refusals comes first in their PATH, and answers as these do when the policy says no. So the
# policy is never written, and no way out of this script can leave it changed.
make_refusals() {
  for parent in "${TMPDIR:-/tmp}" /var/lib; do # The first may be mounted with noexec.
    refusals=$(mktemp -d -p "$parent" cleave-install.XXXXXX) || continue
    printf '#!/bin/sh\nexit 101\n' >"$refusals/policy"
    printf '#!/bin/sh\n' >"$refusals/deb-systemd-invoke"
    cat >"$refusals/invoke-rc.d" <<'END'
#!/bin/sh
case " $* " in
  *' --query '* | *' --disclose-deny '*) exit 101 ;;
  *' status '*) exit 4 ;;
esac
END
    chmod -R 755 "$refusals" && "$refusals/deb-systemd-invoke" 2>/dev/null && return
    rm -rf "$refusals"
  done
  echo "cleave: cannot run a program in ${TMPDIR:-/tmp} or /var/lib: set TMPDIR" >&2
  exit 1
}

# confined COMMAND…: in a mount namespace, where the kernel's settings are read-only, because procps
# applies its own as it is installed. Scripts that ask the policy themselves find ours there.
# Containers allow no namespace, and their settings are read-only anyway.
confined() {
  if unshare --mount mount --bind -o ro /proc/sys /proc/sys 2>/dev/null; then
    # shellcheck disable=SC2016 # The inner shell expands them.
    set -- unshare --mount --propagation slave sh -ec '
      mount --bind -o ro /proc/sys /proc/sys
      [ ! -f "$1" ] || mount --bind "$0" "$1"
      shift; exec "$@"' "$refusals/policy" "$policy" "$@"
  fi
  # This variable makes systemctl start and stop nothing.
  SYSTEMD_OFFLINE=1 DEBIAN_FRONTEND=noninteractive "$@" </dev/null
}

# Also those of dependencies, but none of the user's packages, and none that a boot needs.
disable_new_services() {
  command -v systemctl >/dev/null || return 0
  echo "$planned" | grep -vE '^(systemd|dbus|udev)' | xargs -r dpkg -L 2>/dev/null |
    sed -nE -e 's#^.*/systemd/system/([^/@]*[.](service|socket|timer))$#\1#p' \
      -e 's#^/etc/init[.]d/(.+)#\1.service#p' | sort -u |
    while read -r unit; do systemctl disable --quiet "$unit" 2>/dev/null || true; done
}

# Whether another program holds one of apt's locks, as unattended upgrades do on a new machine.
apt_is_busy() {
  lists='' archives='' database=''
  eval "$(apt-config shell lists Dir::State::lists/d archives Dir::Cache::archives/d \
    database Dir::State::status/f)"
  lslocks --noheadings --raw --output PATH | grep -qxF -e "${lists}lock" -e "${archives}lock" \
    -e "${database%/*}/lock" -e "${database%/*}/lock-frontend"
} 2>/dev/null

# patiently COMMAND…: apt itself can wait for the lock of dpkg, but not for its other two.
patiently() {
  while :; do
    ! apt_is_busy || echo "cleave: waiting until another apt has finished; Ctrl-C gives up" >&2
    while apt_is_busy; do sleep 1; done
    "$@" && return
    apt_is_busy || return 1
  done
}

# apt_install "OPTIONS" PACKAGE…
# shellcheck disable=SC2046,SC2086 # Both are lists of words.
apt_install() {
  options=$1
  shift
  confined apt-get install $options --no-install-recommends $(names "$@") \
    -o DPkg::Lock::Timeout=60 -o "DPkg::Path=$refusals:/usr/sbin:/usr/bin:/sbin:/bin"
}

# Notes the new packages of apt's plan first, because another apt may install the user's services
# at any time. An upgrade has the old version in brackets.
plan_and_install() {
  planned="$planned
$(apt_install -s "$@" 2>/dev/null | sed -n 's/^Inst \([^ ]*\) (.*/\1/p')"
  apt_install '-y -q --no-remove' "$@"
}

install() {
  planned=
  policy=$1
  shift
  make_refusals
  trap 'rm -rf "$refusals"; disable_new_services' EXIT
  trap 'exit 130' HUP INT TERM
  patiently plan_and_install "$@" && return
  patiently apt-get update -q && patiently plan_and_install "$@" && return
  # Whether packages may go is for the user to say.
  conflicts=$(apt_install -s "$@" 2>/dev/null | sed -n 's/^Remv \([^ ]*\).*/ \1/p' | tr -d '\n')
  [ -z "$conflicts" ] ||
    echo "cleave: $(names "$@") cannot be installed beside$conflicts; if these may be removed:" \
      "apt-get install $(names "$@")"
  return 1
}

"$@"
