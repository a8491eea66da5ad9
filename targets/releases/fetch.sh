#!/bin/sh
# Fetches one release of a store into a folder, for `cleave install --release`.
#   fetch.sh FOLDER VERSION MICROMAMBA "DEBIAN-PACKAGE…" "CONDA-PACKAGE…"
# The programs are in FOLDER/bin afterwards, and FOLDER/cleave-release says where they came from.
# Debian's packages are only unpacked, so none of their scripts runs and the system stays as it is.
# VERSION in the name of a Debian package stands for the first number of the version.
# shellcheck disable=SC2086 # Lists of packages and options are split into words.
set -u
folder=$1 version=$2 micromamba=$3 conda=$5
debian=$(echo "$4" | sed "s/VERSION/${version%%.*}/g")

mkdir -p "${folder%/*}" && exec 9<"${folder%/*}" && flock 9 || exit 1
[ ! -e "$folder/cleave-release" ] || exit 0
work=$(mktemp -d "${folder%/*}/.work.XXXXXX") && cd "$work" || exit 1
trap 'rm -rf "$work"; [ -e "$folder/cleave-release" ] || rm -rf "$folder"' EXIT
trap 'exit 130' HUP INT TERM
apt_options='-o APT::Sandbox::User=root'
: >reasons

# apt_tool get|cache ARGUMENT…: once there is a sources.list here, apt sees only that.
apt_tool() {
  tool=$1
  shift
  if [ -e sources.list ]; then
    set -- -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- \
      -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o Dir::State::status=/dev/null "$@"
  fi
  # The machine's hooks would rebuild its own caches after an update.
  LC_ALL=C "apt-$tool" -c no-hooks $apt_options "$@" 2>>errors
}
printf '#clear APT::Update::%s;\n' Pre-Invoke Post-Invoke Post-Invoke-Success >no-hooks

refuse() {
  echo "  $*" >>reasons
  return 1
}
last_errors() { grep . errors | tail -n 8 | sed '1!s/^/    /'; }
one_line() { sort -uV | tr '\n' ' ' | sed 's/ $//'; }

# Prints "UPSTREAM DEBIAN" for each version of the package, the newest first.
debian_versions() {
  apt_tool cache madison "$1" | awk -F '|' '$3 ~ /Packages/ {
    gsub(/ /, "", $2); upstream = $2; sub(/^[0-9]+:/, "", upstream); sub(/[-+].*/, "", upstream)
    print upstream, $2 }'
}

# Unpacks the package, and those of its dependencies that were built from the same source.
unpack() {
  case $unpacked in *" $1 "*) return 0 ;; esac
  unpacked="$unpacked$1 "
  apt_tool get -qq download "$1=$built" && dpkg-deb -x "$1"_*.deb "$folder/root" || return 1
  for needed in $(dpkg-deb -f "$1"_*.deb Depends | tr ',' '\n' | awk '{print $1}'); do
    debian_versions "$needed" | grep -qxF "$version $built" || continue
    unpack "$needed" || return 1
  done
}

# from_apt NAME: takes the release from the package lists that apt_tool sees.
from_apt() {
  debian_versions "${debian%% *}" >offered
  built=$(awk -v wanted="$version" '$1 "" == wanted {print $2; exit}' offered)
  if [ -z "$built" ]; then
    others=$(cut -d ' ' -f 1 offered | one_line)
    refuse "$1 has ${others:-no package ${debian%% *}}"
    return
  fi
  echo "cleave: fetching $debian $built from $1"
  rm -rf "$folder" ./*.deb errors
  mkdir -p "$folder/bin"
  unpacked=' '
  for package in $debian; do
    unpack "$package" || refuse "$1 has it, but the download failed: $(last_errors)" || return
  done
  for program in "$folder"/root/usr/bin/* "$folder"/root/usr/sbin/* \
    "$folder"/root/usr/lib/*/bin/* "$folder"/root/usr/lib/*/*/bin/*; do
    [ ! -x "$program" ] || ln -sf "../${program#"$folder"/}" "$folder/bin"
  done
  lacking=$(ldd "$folder"/bin/* 2>&1 | sed -n -e 's/^\t\(.*\) => not found/\1/p' \
    -e 's/.*version .\([^ ]*\). not found.*/\1/p' | one_line)
  [ -z "$lacking" ] || refuse "$1 has it, but this machine lacks its libraries: $lacking" || return
  echo "$1: $debian $built" >"$folder/cleave-release"
}

from_this_system() {
  [ -n "$debian" ] || return 1
  command -v apt-get >/dev/null || refuse "Debian was not asked, because there is no apt-get" ||
    return
  from_apt "this system's apt"
}

from_conda() {
  [ -n "$conda" ] || return 1
  [ -n "$micromamba" ] ||
    refuse "conda-forge was not asked, because micromamba is missing: put it into PATH" \
      "(one file, no root: see the manual of Mamba)" || return
  channel='--override-channels -c conda-forge'
  "$micromamba" search --json $channel "${conda%% *}" >found 2>errors ||
    refuse "conda-forge did not answer: $(last_errors)" || return
  sed -n 's/.*"version": "\(.*\)".*/\1/p' found >offered
  grep -qxF "$version" offered ||
    refuse "conda-forge has $(one_line <offered | grep . || echo "no package ${conda%% *}")" ||
    return
  set --
  for package in $conda; do set -- "$@" "$package==$version"; done
  echo "cleave: fetching $* from conda-forge"
  # Packages contain the path of their folder, so they cannot be installed aside and renamed.
  rm -rf "$folder"
  "$micromamba" create -y -p "$folder" $channel "$@" >errors 2>&1 ||
    refuse "conda-forge has it, but micromamba failed: $(last_errors)" || return
  echo "conda-forge: $*" >"$folder/cleave-release"
}

# Asks the system's own mirror for the other suites. Apt checks their signatures as usual.
from_other_suites() {
  [ -n "$debian" ] && command -v apt-get >/dev/null || return 1
  mirror=$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | head -n 1)
  [ -n "$mirror" ] ||
    refuse "Debian's other suites were not asked, because apt knows no mirror of Debian" \
      "(on Debian, run apt-get update)" || return
  keys=/usr/share/keyrings/debian-archive-keyring.gpg
  for suite in stable oldstable unstable testing oldoldstable; do
    echo "cleave: looking in Debian $suite"
    echo "deb [signed-by=$keys target=Packages] $mirror $suite main" >sources.list
    rm -rf lists errors
    mkdir -p lists/partial
    if apt_tool get -qq --error-on=any update; then
      from_apt "Debian $suite" && return
    else
      refuse "Debian $suite did not answer: $(last_errors)"
    fi
  done
  return 1
}

from_this_system || from_conda || from_other_suites || {
  echo "cleave: cannot fetch release $version:"
  cat reasons
  echo "Name one of the releases above, or get this one yourself and give \`cleave test\` --bin DIR."
  exit 1
}
