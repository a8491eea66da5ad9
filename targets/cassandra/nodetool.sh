#!/bin/sh
# nodetool.sh IP COMMAND…: Cassandra's tool for operators.
set -- -h "$@"
login=$HOME/../.jmx-login
[ ! -e "$login" ] || set -- -u cleave -pwf "$login" "$@"
# It keeps a history in its home, which must be neither yours nor the data.
exec cleave-java @java.options -Xmx128m -Duser.home="$HOME/.." -Dlogback.configurationFile=logback.xml \
  org.apache.cassandra.tools.NodeTool "$@"
