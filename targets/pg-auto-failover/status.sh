# status.sh ready|leader ROLE IP MONITOR: exits with 0 if the node is ready, or leads.
question=$1 role=$2 ip=$3 monitor=$4
. "$(dirname "$0")/programs.sh"
export PGCONNECT_TIMEOUT=1
if [ "$question" = ready ] && [ "$role" = monitor ]; then
  # The monitor is not to blame for a server that stays behind.
  psql -h "$monitor" -U autoctl_node -d pg_auto_failover -Atc "select count(*) from pgautofailover.node"
elif [ "$question" = ready ]; then
  # Every node is where the monitor wants it, and one can take over from the other.
  psql -h "$monitor" -U autoctl_node -d pg_auto_failover -Atc "
    select count(*) > 1 and bool_and(reportedstate = goalstate and goalstate in ('primary', 'secondary'))
    from pgautofailover.node" | grep -qx t
else
  # The server that takes writes leads. If there are two, the one that was promoted last has the higher timeline.
  [ "$role" = postgres ] && psql -h "$ip" -U daemon -d postgres -Atc "
    select timeline_id from pg_control_checkpoint() where not pg_is_in_recovery()" | grep .
fi
