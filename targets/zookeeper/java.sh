#!/bin/sh
# java.sh ARGUMENT…: runs Java with ZooKeeper's classes. With --bin they are those of Apache's
# distribution, in lib/ beside its bin/.
classes=/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar
[ -z "${CLEAVE_BIN:-}" ] || classes="$CLEAVE_BIN/../lib/*:$CLEAVE_BIN/../conf"
# Without UsePerfData, Java writes nothing into /tmp. A killed server would leave its file there, and servers on
# different nodes, which have the same process id, would share it.
exec java -XX:-UsePerfData -cp "$classes" "$@"
