#!/bin/sh
# admin.sh ACTION IP MONITOR: the actions; any other ACTION is a statement for the node's server.
# It calls the monitor as pg_autoctl does, because pg_autoctl needs the node's own files.
set -eu
action=$1 ip=$2 monitor=$3
# shellcheck source=/dev/null
. "$(dirname "$0")/programs.sh"
export PGCONNECT_TIMEOUT=2

ask() { psql -h "$monitor" -U autoctl_node -d pg_auto_failover -Atc "$1"; }
own="from pgautofailover.node where nodehost = '$ip'"
# await CONDITION: waits until the node has the state that the monitor wants, and that fits.
await() {
  until [ "$(ask "select reportedstate = goalstate and $1 $own")" = t ]; do sleep 0.2; done
}

case $action in
  switchover)
    # The monitor accepts a failover once the standby is less than 16 MB behind. Only a node that
    # has reported the state "primary" knows that its standby has every commit.
    await "goalstate = 'primary'"
    ask "select pgautofailover.perform_failover()"
    await "goalstate = 'secondary'"
    ;;
  enable-maintenance)
    ask "select pgautofailover.start_maintenance(nodeid) $own" >/dev/null
    await "goalstate = 'maintenance'"
    ;;
  disable-maintenance)
    await true
    ask "select pgautofailover.stop_maintenance(nodeid) $own and goalstate = 'maintenance'"
    await "goalstate in ('primary', 'wait_primary', 'secondary')"
    ;;
  *) psql -h "$ip" -U daemon -d postgres -qc "$action" ;;
esac
