#!/bin/sh
# java.sh ARGUMENT…: runs Java with ZooKeeper's classes. With --bin they are those of Apache's
# distribution, in lib/ beside its bin/.
classes=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
[ -z "${CLEAVE_BIN:-}" ] || classes="$CLEAVE_BIN/../lib/*:$CLEAVE_BIN/../conf"
# With --release they are Debian's. The main jar names the system's jute, so this one goes first.
jars=${CLEAVE_BIN:-}/../root/usr/share/java
[ -z "${CLEAVE_BIN:-}" ] || [ ! -e "$jars/zookeeper.jar" ] ||
  classes=$jars/zookeeper-jute.jar:$jars/zookeeper.jar:/usr/share/java/slf4j-simple.jar
# Without UsePerfData, Java writes nothing into /tmp. A killed server would leave its file there, and servers on
# different nodes, which have the same process id, would share it.
# shellcheck disable=SC2086 # THRESHOLDS is a list of options.
exec java -XX:-UsePerfData ${THRESHOLDS:-} -cp "$classes" "$@"
