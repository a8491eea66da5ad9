#!/bin/sh
# For neighbours_test.cc, which sources it: stores with their neighbours, on loopback. Their files
# are in the current directory. Each store has three functions:
#   serve_STORE   starts its servers in the background, and gives them the user's data
#   works_STORE   succeeds if a user's new write reaches all neighbours
#   left_STORE    prints what has Cleave's name
# The test sets the variables with the ports.
: "${PRIMARY:?}" "${REPLICA:?}" "${SUBSCRIBER:?}" "${POOLER:?}" "${BALANCER:?}" "${HERE:?}"
for folder in /usr/lib/postgresql/*/bin /usr/sbin; do PATH=$folder:$PATH; done
eventually() {
  tries=600
  until "$@" >last-try 2>&1; do
    tries=$((tries - 1))
    if [ "$tries" = 0 ]; then cat last-try && return 1; fi
    sleep 0.1
  done
}
prints() { [ "$(shift && "$@")" = "$1" ]; }
balance() {
  python3 "$HERE/round_robin.py" "$BALANCER" "$REPLICA" "$PRIMARY" >balancer.log &
  eventually grep listening balancer.log
}

pg() { psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$1" -U admin "${3:-shop}" -c "$2"; }
start_postgres() {
  postgres -D "$1" -p "$2" -h 127.0.0.1 -k '' -F --wal_level=logical --max_connections=40 \
    --dynamic_shared_memory_type=mmap --shared_buffers=8MB --wal_retrieve_retry_interval=100ms &
  eventually pg "$2" 'SELECT 1' postgres
}
serve_postgres() {
  initdb --no-sync --no-locale -A trust -U admin primary
  start_postgres primary "$PRIMARY"
  pg "$PRIMARY" 'CREATE DATABASE shop' postgres
  pg "$PRIMARY" 'CREATE USER app; CREATE USER own; CREATE USER few CONNECTION LIMIT 5;
    GRANT CREATE ON DATABASE shop TO app, few; CREATE SCHEMA "Scratch" AUTHORIZATION own;
    REVOKE CREATE ON SCHEMA public FROM PUBLIC;
    CREATE TABLE orders (id bigint PRIMARY KEY); GRANT SELECT ON orders TO app;
    CREATE PUBLICATION feed FOR TABLE orders'
  pg_basebackup -h 127.0.0.1 -p "$PRIMARY" -U admin -D replica -R -N -c fast
  cp -a replica subscriber
  rm subscriber/standby.signal
  start_postgres replica "$REPLICA"
  start_postgres subscriber "$SUBSCRIBER"
  pg "$SUBSCRIBER" "CREATE SUBSCRIPTION copy
    CONNECTION 'host=127.0.0.1 port=$PRIMARY user=admin dbname=shop' PUBLICATION feed"
  printf '"%s" ""\n' admin app own >users
  cat >pooler.ini <<END
[databases]
session = host=127.0.0.1 port=$PRIMARY dbname=shop pool_mode=session pool_size=5
shared = host=127.0.0.1 port=$PRIMARY dbname=shop pool_mode=transaction pool_size=3
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $POOLER
unix_socket_dir =
auth_type = trust
auth_file = users
max_client_conn = 12
ignore_startup_parameters = options
END
  pgbouncer pooler.ini &
  balance
  eventually pg "$POOLER" 'SELECT 1' shared
}
works_postgres() {
  id=$(date +%s%N)
  pg "$POOLER" "INSERT INTO orders VALUES ($id)" shared &&
    eventually prints "$id" pg "$REPLICA" 'SELECT max(id) FROM orders' &&
    eventually prints "$id" pg "$SUBSCRIBER" 'SELECT max(id) FROM orders' &&
    prints "$id" psql -XAt -h 127.0.0.1 -p "$POOLER" -U app session -c 'SELECT max(id) FROM orders'
}
left_postgres() {
  pg "$PRIMARY" "SELECT nspname FROM pg_namespace WHERE nspname ~ '^cleave'
    UNION SELECT tablename FROM pg_tables WHERE tablename ~ '^cleave' ORDER BY 1"
}
standby() {
  pg "$PRIMARY" "ALTER SYSTEM SET synchronous_standby_names = '$1'"
  pg "$PRIMARY" 'SELECT pg_reload_conf()'
  eventually prints "$1" pg "$PRIMARY" 'SHOW synchronous_standby_names'
}
# Replaces the publication that the subscriber follows.
publish() { pg "$PRIMARY" "DROP PUBLICATION feed; CREATE PUBLICATION feed FOR $1"; }

my() { mariadb --no-defaults -NB -u root -S "$PWD/$1.sock" -e "$2"; }
start_mariadb() {
  name=$1 port=$2
  shift 2
  mariadbd --no-defaults --datadir="$PWD/$name" --tmpdir="$PWD/$name" --innodb-log-file-size=8M \
    --socket="$PWD/$name.sock" --port="$port" --bind-address=127.0.0.1 --skip-name-resolve \
    --server-id="$port" --innodb-flush-log-at-trx-commit=0 --max-connections=30 "$@" &
  eventually my "$name" 'SELECT 1'
}
install_mariadb() {
  mariadb-install-db --no-defaults --datadir="$PWD/primary" --tmpdir="$PWD" --skip-test-db --force \
    --innodb-log-file-size=8M --auth-root-authentication-method=normal
  cp -a primary replica
}
serve_mariadb() {
  install_mariadb
  start_mariadb primary "$PRIMARY" --log-bin=log "$@"
  start_mariadb replica "$REPLICA" --read-only
  my replica "CHANGE MASTER TO MASTER_HOST='127.0.0.1', MASTER_PORT=$PRIMARY, MASTER_USER='root';
    START SLAVE"
  my primary 'CREATE DATABASE shop; CREATE DATABASE scratch; USE shop;
    CREATE TABLE orders (id BIGINT PRIMARY KEY)'
  for server in primary replica; do
    my $server 'SET sql_log_bin = 0; CREATE USER app, own;
      CREATE USER few WITH MAX_USER_CONNECTIONS 5;
      CREATE USER metered WITH MAX_QUERIES_PER_HOUR 1000; GRANT ALL ON shop.* TO few, metered;
      GRANT SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, ALTER, INDEX ON *.* TO app;
      GRANT SELECT ON shop.* TO own; GRANT ALL ON scratch.* TO own'
  done
  balance
}
works_mariadb() {
  id=$(date +%s%N)
  my primary "USE shop; INSERT INTO orders VALUES ($id)"
  eventually prints "$id" my replica 'SELECT MAX(id) FROM shop.orders' && return
  my replica 'SHOW SLAVE STATUS'
  return 1
}
left_mariadb() {
  my primary "SHOW DATABASES LIKE 'cleave%';
    SELECT table_name FROM information_schema.tables WHERE table_name LIKE 'cleave%' ORDER BY 1"
}
# Gives the replica this filter and no other.
filter() {
  my replica "STOP SLAVE; SET GLOBAL replicate_do_db = '', replicate_ignore_db = '',
    replicate_wild_do_table = '', replicate_do_table = '', replicate_rewrite_db = '';
    SET GLOBAL $1; START SLAVE"
}
serve_logged() { serve_mariadb --binlog-do-db=shop; }
works_logged() { works_mariadb; }
left_logged() { left_mariadb; }
# A writer that counts interrupted logins, as by default, and a reader like those of Aurora.
serve_reader() {
  install_mariadb
  start_mariadb primary "$PRIMARY" --skip-name-resolve=0 --log-bin=log --max-connections=151
  start_mariadb replica "$REPLICA" --innodb-read-only
  my primary 'CREATE DATABASE shop'
}
works_reader() { my primary 'SELECT 1' && my replica 'SELECT 1'; }
left_reader() { left_mariadb; }

rd() { redis-cli -e -p "$PRIMARY" "$@"; }
serve_redis() {
  redis-server --port "$PRIMARY" --bind 127.0.0.1 --save '' --repl-diskless-sync-delay 0 &
  redis-server --port "$REPLICA" --bind 127.0.0.1 --save '' --replicaof 127.0.0.1 "$PRIMARY" &
  eventually rd SET precious 77
  eventually redis-cli -e -p "$REPLICA" PING
  rd ACL SETUSER narrow on '>narrow-word' '~scratch:*' +@all -@dangerous
  balance
}
works_redis() {
  id=$(date +%s%N)
  rd SET order "$id" >/dev/null && prints 77 rd GET precious &&
    eventually prints "$id" redis-cli -p "$REPLICA" GET order
}
left_redis() { rd --scan --pattern '*cleave*' | sort; }
# Sets maxmemory to this many percent of what is used.
memory() {
  used=$(rd INFO memory | tr -d '\r' | sed -n 's/^used_memory://p')
  rd CONFIG SET maxmemory-policy "$2" && rd CONFIG SET maxmemory $((used * $1 / 100))
}

et() { etcdctl --endpoints "127.0.0.1:$PRIMARY" --command-timeout 20s "$@"; }
serve_etcd() {
  etcd --data-dir data --quota-backend-bytes 1000000 \
    --listen-peer-urls "http://127.0.0.1:$REPLICA" \
    --listen-client-urls "http://127.0.0.1:$PRIMARY" \
    --advertise-client-urls "http://127.0.0.1:$PRIMARY" &
  eventually et put precious 77
}
works_etcd() { et put order 1 >/dev/null && prints 77 et get precious --print-value-only; }
left_etcd() { et get --prefix '' --keys-only | grep cleave || true; }
