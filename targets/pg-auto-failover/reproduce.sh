#!/bin/bash
# Shows, without Cleave, that pg_auto_failover 2.0 loses rows whose INSERT it has acknowledged. Takes two and a half
# minutes. Run it as root on Debian, with pg-auto-failover-cli, postgresql-VERSION-auto-failover and iproute2 installed.
#
# The monitor, the PostgreSQL servers a and b, and the application have a network namespace each, as if they were four
# machines. The script runs as process 1 of a process namespace of its own, so everything that it starts ends with it.
[ $$ = 1 ] || exec unshare --mount --net --pid --fork --kill-child --mount-proc "$0"
PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):/usr/sbin:/usr/bin
monitor=10.0.0.1 a=10.0.0.2 b=10.0.0.3 application=10.0.0.4
directory=$(mktemp -d /var/tmp/reproduce.XXXX)
trap 'exec 2>/dev/null; kill -9 -1; wait; rm -rf "$directory"' EXIT
cd "$directory" && mount -t tmpfs tmpfs /run && install -d -o postgres /run/postgresql . || exit

step() { echo; echo "$(date +%T) $*"; }
on() (  # on MACHINE COMMAND…: runs it there as the user postgres
  local machine=$1; shift
  cd "$directory/$machine" || exit
  ip netns exec "$machine" sh -c 'mount --bind sockets /run/postgresql && exec runuser -u postgres -- "$@"' sh \
    env HOME="$PWD" PGDATA="$PWD/data" XDG_RUNTIME_DIR="$PWD" "$@"
)
state() { on monitor pg_autoctl show state; }
await() { until state 2>/dev/null | grep -Eq "$1"; do sleep 1; done; }  # the states that are reported and assigned
insert() {  # insert ROW HOSTS: as an application does it that lets libpq find the node that takes writes
  on application psql "host=$2 user=postgres target_session_attrs=read-write connect_timeout=2" -qAt \
    -c "insert into t values ($1) returning 'row $1 is acknowledged by ' || host(inet_server_addr())"
}

ip link add name switch type bridge && ip link set switch up
for machine in monitor a b application; do
  install -d -o postgres $machine $machine/sockets && ip netns add $machine
  ip link add name $machine type veth peer name eth0 netns $machine && ip link set dev $machine master switch up
  ip -n $machine addr add ${!machine}/24 dev eth0 && ip -n $machine link set eth0 up && ip -n $machine link set lo up
done

step "A monitor and two PostgreSQL servers, with all settings as they come"
common="--auth trust --no-ssl --pgport 5432"
on monitor pg_autoctl create monitor $common --hostname $monitor --run &>monitor.log &
until on application pg_isready -qh $monitor -d pg_auto_failover; do sleep 1; done
for server in a b; do
  on $server pg_autoctl create postgres $common --hostname ${!server} --name $server --username postgres --pg-hba-lan \
    --monitor postgres://autoctl_node@$monitor/pg_auto_failover --run &>$server.log &
  await "^ *$server .*(single|secondary) *\| *(single|secondary)"
done
await "^ *a .* primary *\| *primary"
state
on a psql -qc "create table t (row int)"
insert 1 $a,$b

step "1. b is stopped; the monitor lets a go on without it, in the state wait_primary"
on b pg_autoctl stop &>/dev/null
await "^ *a .* wait_primary *\| *wait_primary"
insert 2 $a,$b

step "2. a and the monitor do not reach each other any more; the application reaches both servers"
ip -n a route add blackhole $monitor

step "3. b is started again and catches up with a; the monitor gives up on a, and b takes writes"
on b pg_autoctl run &>>b.log &
until insert 3 $b 2>/dev/null; do sleep 1; done
state

step "4. a still takes writes, too"
insert 4 $a,$b
sleep 30
insert 5 $a,$b

step "5. a and the monitor reach each other again; a becomes the secondary of b"
ip -n a route del blackhole $monitor
await "^ *b .* primary *\| *primary"
state
echo "rows in the table: $(on application psql "host=$a,$b user=postgres target_session_attrs=read-write" -Atc \
  "select string_agg(row::text, ', ' order by row) from t")"
