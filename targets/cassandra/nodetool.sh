#!/bin/sh
# nodetool.sh IP COMMAND…: Cassandra's tool for operators.
# The word --own-data stands for the run's keyspace, or for its table in the user's keyspace.
for word; do
  shift
  if [ "$word" != --own-data ]; then
    set -- "$@" "$word"
  elif [ -n "$CLEAVE_PLACE" ]; then
    set -- "$@" "$CLEAVE_PLACE" "${CLEAVE_RUN_PREFIX}data"
  else
    set -- "$@" "${CLEAVE_RUN_PREFIX}cleave"
  fi
done
set -- -h "$@"
login=$HOME/../.jmx-login
[ ! -e "$login" ] || set -- -u cleave -pwf "$login" "$@"
# It keeps a history in its home, which must be neither yours nor the data.
exec cleave-java @java.options -Xmx128m -Duser.home="$HOME/.." -Dlogback.configurationFile=logback.xml \
  org.apache.cassandra.tools.NodeTool "$@"
