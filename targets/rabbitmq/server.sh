#!/bin/sh
# server.sh IP PORT "PEER…" LOGS: runs a server in the current directory.
# server.sh: prints its version.
set -eu

# The program in PATH may be a wrapper that changes to the system's user and data. The real script
# has rabbitmq-env beside it.
found=$(command -v rabbitmq-server) || { echo "there is no rabbitmq-server"; exit 1; }
scripts=$(dirname "$(realpath "$found")")
[ -e "$scripts/rabbitmq-env" ] ||
  scripts=$(dirname "$(realpath "$scripts/../lib/rabbitmq/bin/rabbitmq-env")")
if [ $# = 0 ]; then
  basename "$scripts"/../plugins/rabbit_common-* | sed 's/^rabbit_common-//; s/[.]ez$//'
  exit
fi

# HOME lies outside the disk, so that no fault strikes the configuration or the cookie.
export HOME="$4/home"
mkdir -p "$HOME"
(umask 077 && echo cleave >"$HOME/.erlang.cookie")
cat >"$HOME/rabbitmq.conf" <<END
listeners.tcp.1 = $1:$2
loopback_users = none
log.console = true
log.console.use_colors = off
log.file = false
${WAL_BYTES:+raft.wal_max_size_bytes = $WAL_BYTES}
${SEGMENT_ENTRIES:+raft.segment_max_entries = $SEGMENT_ENTRIES}
cluster_formation.peer_discovery_backend = classic_config
$(echo "$3" | tr ' ' '\n' | awk '{print "cluster_formation.classic_config.nodes." NR " = rabbit@" $1}')
END
export RABBITMQ_USE_LONGNAME=true RABBITMQ_NODENAME="rabbit@$1" RABBITMQ_MNESIA_BASE="$PWD" \
  RABBITMQ_CONFIG_FILE="$HOME/rabbitmq.conf" RABBITMQ_CONF_ENV_FILE="$HOME/env" \
  RABBITMQ_CONFIG_FILES="$HOME/conf.d" RABBITMQ_ADVANCED_CONFIG_FILE="$HOME/advanced.config" \
  RABBITMQ_ENABLED_PLUGINS_FILE="$HOME/plugins" RABBITMQ_PID_FILE="$HOME/pid" \
  RABBITMQ_LOG_BASE="$HOME" ERL_CRASH_DUMP_SECONDS=0
# By default Erlang binds a scheduler to each core, and lets it spin while it has no work.
export RABBITMQ_SCHEDULER_BIND_TYPE=u \
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"
exec "$scripts/rabbitmq-server"
