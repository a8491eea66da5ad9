# start.sh ROLE ID IP MONITOR: runs a node with default settings, in the node's data directory.
role=$1 id=$2 ip=$3 monitor=$4
. "$(dirname "$0")/programs.sh"
export PGDATA="$HOME/postgres" XDG_RUNTIME_DIR=/run
mkdir -p /run/postgresql       # for PostgreSQL's socket
rm -f "$PGDATA/postmaster.pid" # left by a kill: another process may have the same number now

# pg_autoctl makes the data directory and starts the server in one step, so these come afterwards.
for setting in ${THRESHOLDS:-}; do
  [ "$role" != monitor ] && [ -n "${setting#*=}" ] || continue
  until psql -h "$ip" -U daemon -d postgres -v ON_ERROR_STOP=1 \
    -c "alter system set ${setting%%=*} = '${setting#*=}'" -c 'select pg_reload_conf()' >/dev/null 2>&1
  do sleep 1; done &
done

if [ ! -e created ]; then
  touch created
  sync created .
  if [ "$role" = monitor ]; then
    pg_autoctl create monitor --hostname "$ip" --auth trust --no-ssl --run
  else
    # The first server that registers becomes the primary, so they register in the order of their numbers.
    # A primary that learns of two new servers at once lets only the first one in, so each waits until
    # the one before it has its copy of the data.
    registered="select count(*) from pgautofailover.node where reportedstate not in ('init', 'wait_standby')"
    until [ "$(psql -h "$monitor" -U autoctl_node -d pg_auto_failover -Atc "$registered" 2>/dev/null)" = $((id - 2)) ]; do
      sleep 0.2
    done
    pg_autoctl create postgres --hostname "$ip" --name "n$id" --auth trust --no-ssl --pg-hba-lan --run \
      --monitor "postgres://autoctl_node@$monitor/pg_auto_failover"
  fi
fi
# pg_autoctl may end by itself, e.g. while the monitor is still starting. Its systemd unit (`pg_autoctl show systemd`)
# starts it again, and so does this loop.
while :; do
  pg_autoctl run
  sleep 1
done
