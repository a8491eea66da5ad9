#!/usr/bin/env bash
# package_test.sh BUILD: makes both packages, and uses the tarball from a folder of its own.
set -eux
here=$(dirname "$(realpath "$0")")
if ! command -v dpkg-shlibdeps || ! command -v patchelf; then
  printf '%s: Skipped\nthis machine lacks dpkg-dev or patchelf\n' "$0"
  exit 77
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$here/package.sh" "$1" "$work"
cd "$work"
prefix="$work/another place"
mkdir "$prefix"
tar -xf cleave-*.tar.gz -C "$prefix" --strip-components=1
dpkg-deb -x cleave_*.deb deb
PATH=$prefix/bin:$PATH

# Both have the data of every target.
diff -r deb/usr/share/cleave "$prefix/share/cleave"
data() { (cd "$1" && find . -name node_modules -prune -o -regex './.*/.*\.\(json\|sh\|py\|js\|sql\)' -print); }
diff <(data "$here/../../targets" | sort) <(data "$prefix/share/cleave/targets" | sort)
diff <(cleave list targets) <("$1/cleave" list targets)

# The libraries come from the tarball, with their licences.
ldd "$prefix/bin/cleave" >libraries
grep "libgvc.* => $prefix" libraries
grep "libstdc++.* => $prefix" libraries
ldd deb/usr/bin/cleave | grep "libstdc++.* => $work/deb/"
[ "$(grep -cE 'libnft|libxtables' libraries)" = 0 ]
grep -i 'eclipse public' "$prefix"/share/doc/cleave/licences/libgvc*.txt
test -f "$prefix/share/doc/cleave/targets/clients/examples/orders.py"  # A guide links to it.
grep -F '](docs/tutorial.md)' "$prefix/share/doc/cleave/README.md"
(cd "$prefix/share/doc/cleave" && grep -roP --include='*.md' '\]\(\K[\w./-]+(?=[)#])' . |
  sed 's|[^/]*:||' | sort -u | xargs ls -d >/dev/null)  # Every link of the manual leads somewhere.
grep cadical deb/usr/share/doc/cleave/licences/SOURCES
dpkg-deb --field cleave_*.deb Depends | grep libpq
dpkg-deb --field cleave_*.deb Recommends | grep openssh-client | grep ca-certificates
grep re2 "$prefix/share/doc/cleave/licences/SOURCES"
python3 -B "$here/login_plugin_test.py" "$prefix/bin/cleave"

# What is uploaded needs no library.
for program in cleave-agent cleave-node; do
  "$prefix/libexec/cleave/$program" --version
  [ "$(ldd "$prefix/libexec/cleave/$program" | grep -c '=>')" = 0 ]
done
grep fuse3 deb/usr/share/doc/cleave/licences/SOURCES

# The image has the agent, and a tag that engines accept.
tar -xOf cleave-agent-*.tar layer.tar | tar -xO ./usr/local/bin/cleave-agent |
  cmp - "$prefix/libexec/cleave/cleave-agent"
tar -xOf cleave-agent-*.tar manifest.json | grep -E '"localhost/cleave-agent:[[:alnum:]_.-]+"'

cleave check --model list-append --report report.html "$here/write_skew.edn" || [ $? = 1 ]
grep -q 'class="edge' report.html
zgrep -x '.SS cleave gallery run' deb/usr/share/man/man1/cleave.1.gz
zgrep -x '.SH SYNOPSIS' deb/usr/share/man/man1/cleave.1.gz
test -f deb/usr/share/cleave/runners/cmake/CMakeLists.txt

completion() {
  bash -c '. "$0"; COMP_LINE=$* word=${!#}; COMP_POINT=${#COMP_LINE}; _cleave cleave "${word##*[:=]}"
    echo "${COMPREPLY[@]}"' \
    "$prefix/share/bash-completion/completions/cleave" cleave "$@"
}
[ "$(completion doc)" = doctor ]
[ "$(completion test et)" = etcd ]
[ "$(completion test etcd --seri)" = --serializable ]
[ "$(completion test etcd --nemesis pow)" = power-loss ]
[ "$(completion test raft --bug stale-r)" = stale-read ]
[ "$(completion test etcd --nemesis kill,pow)" = kill,power-loss ]
[ "$(completion test etcd --nemesis kill:lead)" = leader ]
