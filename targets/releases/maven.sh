#!/bin/bash
# Builds one release of a store from Maven's artifacts, for `cleave install`. See maven.h.
#   maven.sh FOLDER STAMP "ARTIFACT…" OPTIONS-FILE JDK SOURCE… -- [TRAINING-COMMAND…]
# FOLDER is named after the version. JDK is a major version, or 0 for any. A step is skipped if its
# result is there, and what a step replaces stays until the step has succeeded.
set -euo pipefail
shopt -s nullglob
folder=$1 stamp=$2 artifacts=$3 options=$4 major=$5 sources=()
shift 5
while [ "$1" != -- ]; do sources+=("$1") && shift; done
shift

stop() {
  echo "cleave: $*"
  exit 1
}
holds() { [ -e "$folder/$1" ] && [ "$(<"$folder/$1")" = "$2" ]; }
quoted() { printf "'%s'" "${1//\'/\'\\\'\'}"; }
# The jars keep Maven's order, which decides between two classes of one name.
jars() { while read -r name; do printf ':%s' "$folder/lib/$name"; done <"$folder/lib/order"; }

pom() {
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>cleave</groupId>'
  echo '<artifactId>release</artifactId><version>1</version><dependencies>'
  for artifact in $artifacts; do
    IFS=: read -r group name version classifier <<<"$artifact"
    echo "<dependency><groupId>$group</groupId><artifactId>$name</artifactId>"
    echo "<version>$version</version><classifier>$classifier</classifier></dependency>"
  done
  echo '</dependencies></project>'
}

fetch() {
  command -v mvn >/dev/null || stop "there is no mvn in PATH: install Maven (Debian: maven)"
  echo "cleave: fetching $artifacts with mvn"
  pom >"$work/pom.xml"
  mvn -B -q -f "$work/pom.xml" -DincludeScope=runtime \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
    -Dmdep.outputFile="$work/paths" >"$work/log" 2>&1 9<&- || {
    head -n 12 "$work/log"
    stop "mvn cannot fetch release ${folder##*/}: check the version, and Maven's settings.xml"
  }
  mkdir -p "$work/lib" "$folder"
  IFS=: read -ra paths <<<"$(<"$work/paths")"
  for path in "${paths[@]}"; do
    name=${path##*/}
    [[ $name == *.jar ]] || continue
    while [ -e "$work/lib/$name" ]; do name=other-$name; done # Two groups may share a name.
    cp "$path" "$work/lib/$name"
    echo "$name"
  done >"$work/lib/order"
  echo "$artifacts" >"$work/lib/artifacts"
  rm -rf "${folder:?}"/{lib,cleave-release,stamp}
  mv "$work/lib" "$folder"
}

# launcher FOLDER OPTION: the option is text for the shell.
launcher() {
  mkdir -p "$1"
  cat >"$work/launcher" <<END
#!/bin/sh
[ "\$*" != --release ] || exec echo ${folder##*/}
[ "\${CLEAVE_JVM:-}" = stock ] || set -- $(quoted "@$folder/lean.options") $2 "\$@"
exec $(quoted "$jdk/java") -cp $(quoted "$folder/cleave.jar$(jars)") "\$@"
END
  chmod +x "$work/launcher"
  mv "$work/launcher" "$1/cleave-java"
}

compile() {
  echo "cleave: compiling ${sources[*]##*/}"
  mkdir "$work/classes"
  # A public class must lie in a file of its name.
  cp "${sources[0]}" "$work/CleaveClient.java"
  cp "${sources[1]}" "$work/Json.java"
  # Otherwise each concatenation of strings generates classes when it first runs.
  "$jdk/java" "@$options" com.sun.tools.javac.Main -XDstringConcat=inline -encoding UTF-8 \
    -proc:none -cp "$work/classes$(jars)" -d "$work/classes" "$work"/*.java "${sources[@]:2}" ||
    stop "the \"sources\" do not compile against release ${folder##*/}"
  "$jdk/jar" cf "$work/cleave.jar" -C "$work/classes" . # An archive takes classes only from jars.
  rm -f "$folder"/{stamp,classes.jsa}
  mv "$work/cleave.jar" "$folder"
  cp "$options" "$folder/lean.options"
  launcher "$folder/bin" ''
  echo "$jdk_version" >"$folder/jdk"
  echo "Maven: $artifacts" >"$folder/cleave-release"
  echo "$stamp" >"$folder/stamp"
}

# Each JVM of a short test lists the classes that it loads.
train() {
  echo "cleave: running a short test, to learn which classes to archive"
  chmod 711 "$work" && mkdir -m 1733 "$work/lists" # A server may run as another user.
  ln -s "$folder/lib" "$work/lib"
  launcher "$work/bin" "-XX:DumpLoadedClassList=\"\$(mktemp -p $(quoted "$work/lists"))\""
  local code=0
  "$@" --bin "$work/bin" --share "$work/lists" --store "$work/store" >"$work/log" 2>&1 9<&- || code=$?
  local lists=("$work"/lists/*)
  [ "$code" -le 2 ] && [ ${#lists[@]} -gt 0 ] || return 1 # Any verdict will do.
  # A kill may have cut a list's last line. Ids hold only within one list.
  sed -s -e '$d' -e '/ source: /d' -e 's/ id: .*//' "${lists[@]}" | awk '!seen[$0]++' >"$work/list"
  CLEAVE_JVM='' "$folder/bin/cleave-java" -Xshare:dump -XX:SharedClassListFile="$work/list" \
    -XX:SharedArchiveFile="$work/classes.jsa" >"$work/log" 2>&1 || return 1
  launcher "$folder/bin" "$(quoted "-XX:SharedArchiveFile=$folder/classes.jsa")"
  mv "$work/classes.jsa" "$folder"
  [[ $folder != *' '* ]] || echo "cleave: note: JDK 17 archives no jar whose path has a space." \
    "For a quicker start, set XDG_CACHE_HOME to a folder without one."
}

# Prints the folder with the programs of a JDK that has this major version. The user's comes first.
find_jdk() {
  for home in "${jdk%/bin}" /usr/lib/jvm/*; do
    [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"${major}[.\"]" "$home/release" &&
      realpath "$home/bin" && return
  done
  return 1
}

javac=$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}javac") ||
  stop "there is no javac in ${JAVA_HOME:-PATH}: install a JDK (Debian: default-jdk-headless)"
jdk=$(dirname "$(readlink -f "$javac")")
[ "$major" = 0 ] || jdk=$(find_jdk) ||
  stop "this store needs JDK $major: install it in /usr/lib/jvm, or name it in JAVA_HOME"
jdk_version="$jdk $("$jdk/java" --full-version)" # An archive fits only one build of the JDK.
mkdir -p "${folder%/*}"
exec 9<"${folder%/*}"
flock 9
work=$(mktemp -d "${folder%/*}/.work.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM

holds lib/artifacts "$artifacts" || fetch
if ! holds stamp "$stamp" || ! holds jdk "$jdk_version"; then compile; fi
[ $# = 0 ] || [ -e "$folder/classes.jsa" ] || train "$@" || {
  tail -n 20 "$work/log"
  echo "cleave: warning: there is no class archive, so each JVM starts more slowly." \
    "Install again once a test of this target runs cleave-java."
}
