#!/usr/bin/env bash
# package.sh BUILD OUTPUT: packs what `cmake --install` installs as a .deb and as a tarball,
# and the agent as an image.
set -euo pipefail
umask 022
mkdir -p "$2"
here=$(dirname "$(realpath "$0")") build=$1 output=$(realpath "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
version=$("$build/cleave" --version | cut -d ' ' -f 2)
programs=(bin/cleave)  # those in libexec are static
# Graphviz opens its plugins at run time, so ldd does not show them.
graphviz=$(pkg-config --variable=libdir libgvc)/graphviz
plugins=("$graphviz"/libgvplugin_{core,dot_layout}.so.?)
# So does MariaDB's connector, for logins such as MySQL's default one.
logins=("$(mariadb_config --plugindir)"/*.so)

# Both packages bring the compiler's C++ runtime, because that of the system may be older.
add_runtime() {
  local runtime
  mapfile -t runtime < <(ldd root/usr/bin/cleave | awk '$1 ~ /^lib(stdc\+\+|gcc_s)\./ {print $3}')
  install -D -m 644 --strip -t root/usr/lib/cleave "${runtime[@]}"
  "$here/licences.sh" root/usr "${runtime[@]}"
  patchelf --set-rpath "\$ORIGIN/../lib/cleave" root/usr/bin/cleave
  patchelf --set-rpath "\$ORIGIN" root/usr/lib/cleave/*
}

make_deb() {
  local architecture depends owners
  architecture=$(dpkg --print-architecture)
  mkdir debian root/DEBIAN
  touch debian/control
  depends=$(dpkg-shlibdeps -O --warnings=0 "${programs[@]/#/root/usr/}")
  owners=$(dpkg-query -S "${plugins[@]}" | cut -d : -f 1 | sort -u | paste -sd ,)
  cat >root/DEBIAN/control <<END
Package: cleave
Version: $version
Architecture: $architecture
Maintainer: ${DEBFULLNAME:-The Cleave project}${DEBEMAIL:+ <$DEBEMAIL>}
Installed-Size: $(du -sk root/usr | cut -f 1)
Depends: ${depends#*=}, $owners
Recommends: python3, openssh-client, ca-certificates
Section: devel
Priority: optional
Description: consistency tester and fault-injection harness
 Cleave runs a workload against a replicated store while it injects faults,
 checks the recorded history, and reports what broke and why.
END
  dpkg-deb -Zgzip -z6 --root-owner-group --build root "$output/cleave_${version}_$architecture.deb" \
    >/dev/null
  echo "$output/cleave_${version}_$architecture.deb"
}

# The tarball brings every library but glibc. They are found by RPATH, because Cleave starts itself
# again with a minimal environment.
make_tarball() {
  local name libraries config
  name=cleave-$version-linux-$(uname -m)
  mv root/usr "$name"
  cd "$name"
  mkdir -p lib/graphviz lib/cleave-mariadb
  mapfile -t libraries < <(ldd "${programs[@]}" "${plugins[@]}" "${logins[@]}" |
    awk '$2 == "=>" {print $3}' | grep -vE '/lib(c|m|dl|rt|pthread|resolv|stdc\+\+|gcc_s)\.so' |
    sort -u)
  cp -L "${libraries[@]}" lib
  mv lib/cleave/* lib
  rmdir lib/cleave
  cp -L "${plugins[@]}" lib/graphviz
  cp -L "${logins[@]}" lib/cleave-mariadb
  for config in "$graphviz"/config*; do
    sed -nE '/^libgvplugin_(core|dot_layout)\./,/^}/p' "$config" >"lib/graphviz/${config##*/}"
  done
  "$here/licences.sh" . "${libraries[@]}" "${plugins[@]}" "${logins[@]}"
  patchelf --set-rpath "\$ORIGIN/../lib" "${programs[0]}" lib/*.so*
  patchelf --set-rpath "\$ORIGIN/../../lib" lib/{graphviz,cleave-mariadb}/*.so*
  tar -C .. --owner=0 --group=0 -czf "$output/$name.tar.gz" "$name"
  echo "$output/$name.tar.gz"
}

# The image that joins the pods of a store: see docs/clusters.md.
make_agent_image() {
  install -D -t image/usr/local/bin root/usr/libexec/cleave/cleave-agent
  install -d -m 1777 image/tmp
  install -d image/usr/share/doc/cleave
  cp -r root/usr/share/doc/cleave/licences image/usr/share/doc/cleave
  # A tag cannot hold the "+" of a version between releases.
  "$here/image.sh" image "localhost/cleave-agent:${version//+/-}" "$output/cleave-agent-$version.tar"
  echo "$output/cleave-agent-$version.tar"
}

CLEAVE_PACKAGING=1 cmake --install "$build" --strip --prefix "$work/root/usr" >/dev/null
rm -f "$output"/cleave_*.deb "$output"/cleave-*.tar.gz "$output"/cleave-agent-*.tar
cd "$work"
if ldd root/usr/libexec/cleave/cleave-agent &>/dev/null; then
  echo "cleave: the agent of a package must be static: see CMake's warning" >&2
  exit 1
fi
chmod -R u+w,go=u-w root
make_agent_image
add_runtime
make_deb
make_tarball
