#!/usr/bin/env bash
# licences.sh PREFIX FILE…: copies the licence of the Debian package that owns each file, and notes
# the source package, where its code is found.
set -euo pipefail
licences=$1/share/doc/cleave/licences
mkdir -p "$licences"
for file in "${@:2}"; do
  file=$(realpath "$file")
  # dpkg knows some files of /usr/lib as /lib.
  package=$({ dpkg-query -S "$file" "${file#/usr}" 2>/dev/null || true; } | sed -n '$s/: .*//p')
  if [ -z "$package" ] && [[ $file =~ /(libstdc\+\+|libgcc_s)\.[^/]*$ ]]; then
    # The system's own GCC may be too old for Cleave, but it has the same licence.
    cp /usr/share/doc/libstdc++6/copyright "$licences/gcc.txt"
    echo "${BASH_REMATCH[1]}: GCC $(g++ -dumpfullversion)" >>"$licences/SOURCES"
    continue
  elif [ -z "$package" ]; then
    echo "cleave: no Debian package owns $file, so its licence text is missing" >&2
    exit 1
  fi
  cp "/usr/share/doc/${package%:*}/copyright" "$licences/${package%:*}.txt"
  dpkg-query -W -f='${Package}: source package ${source:Package} ${source:Version}\n' "$package" \
    >>"$licences/SOURCES"
done
sort -u -o "$licences/SOURCES" "$licences/SOURCES"
# The texts refer to these.
cp -rL /usr/share/common-licenses "$licences"
