#!/bin/sh
# For connect_test.cc: a server as users have it, on loopback. It needs TLS and a password, and the
# user "me" is no administrator. It has data under the names that Cleave's own servers use.
#   secured_store.sh serve|fill|show postgres|mariadb|etcd|redis PORT [PEER_PORT]
# Its files are in the current directory. The step "certificates" only makes those.
set -eu
step=$1 store=${2:-} port=${3:-} peer_port=${4:-} password='s3cr3t/p@ss'
for folder in /usr/lib/postgresql/*/bin /usr/sbin; do PATH=$folder:$PATH; done

certificate() {
  name=$1
  shift
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 \
    -subj "/O=$name" -keyout "$name.key" -out "$name.pem" "$@"
}

certificates() {
  certificate ca
  certificate other-ca
  # The certificate is not for 127.0.0.2, on which the servers also listen.
  for holder in server client; do
    certificate $holder -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:false \
      -addext subjectAltName=DNS:localhost,DNS:db.staging.test,IP:127.0.0.1,IP:::1
  done
}

addresses=127.0.0.1,127.0.0.2
if grep -qs '^0*1 ' /proc/net/if_inet6; then addresses=$addresses,::1; fi

ask_postgres() { psql -XAtq -v ON_ERROR_STOP=1 -h "$PWD" -p "$port" -U admin "$@"; }
serve_postgres() {
  initdb --no-sync --no-locale -U admin data
  printf 'local all all trust\nhostssl all all all scram-sha-256\n' >data/pg_hba.conf
  exec postgres -D data -p "$port" -h "$addresses" -k "$PWD" -F -l \
    --dynamic_shared_memory_type=mmap \
    --ssl_cert_file="$PWD/server.pem" --ssl_key_file="$PWD/server.key"
}
fill_postgres() {
  ask_postgres postgres -c "CREATE USER me PASSWORD '$password'" \
    -c 'CREATE DATABASE scratch OWNER me'
  ask_postgres scratch -c "SET ROLE me; CREATE SCHEMA shop;
    CREATE TABLE kv AS SELECT 'register/k0' AS key, '77'::jsonb AS value;
    CREATE TABLE shop.orders AS SELECT 1 AS id, 77 AS version"
}
show_postgres() {
  ask_postgres scratch -c '\dn' -c '\dt' -c '\dti shop.*' -c 'TABLE kv' -c 'TABLE shop.orders'
}

# From 11.4 the client verifies the certificate even on a socket, and it does not know this CA.
ask_mariadb() { mariadb --no-defaults --skip-ssl -S "$PWD/socket" -u root -Ne "$1"; }
serve_mariadb() {
  set -- --no-defaults --datadir="$PWD/data" --tmpdir="$PWD" --innodb-log-file-size=8M
  mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db --force
  # Cleave must not depend on the last two defaults.
  exec mariadbd "$@" --port="$port" --bind-address="$addresses" --socket="$PWD/socket" \
    --skip-name-resolve --ssl-cert="$PWD/server.pem" --ssl-key="$PWD/server.key" \
    --autocommit=0 --default-storage-engine=MyISAM
}
fill_mariadb() {
  ask_mariadb "CREATE DATABASE scratch; CREATE DATABASE shop;
    CREATE USER me IDENTIFIED BY '$password' REQUIRE SSL;
    GRANT ALL ON scratch.* TO me; GRANT ALL ON shop.* TO me;
    CREATE TABLE scratch.kv AS SELECT 'register/k0' AS k, '77' AS value;
    CREATE TABLE shop.orders AS SELECT 1 AS id, 77 AS version"
}
show_mariadb() {
  ask_mariadb 'SHOW DATABASES; SHOW TABLES IN scratch; SHOW TABLES IN shop;
    SELECT * FROM scratch.kv, shop.orders'
}

ask_etcd() {
  etcdctl --endpoints "https://127.0.0.1:$port" --cacert ca.pem --cert client.pem \
    --key client.key --dial-timeout 20s --command-timeout 20s "$@"
}
serve_etcd() {
  urls=$(echo "$addresses" | sed -e 's/::1/[&]/' -e "s|[^,]*|https://&:$port|g")
  exec etcd --data-dir data --listen-client-urls "$urls" --advertise-client-urls "$urls" \
    --listen-peer-urls "http://127.0.0.1:$peer_port" --bcrypt-cost 4 --client-cert-auth \
    --cert-file server.pem --key-file server.key --trusted-ca-file ca.pem
}
fill_etcd() {
  ask_etcd put register/k0 77
  ask_etcd user add root:root
  ask_etcd user add "me:$password"
  ask_etcd role add keys
  ask_etcd role grant-permission keys readwrite a z
  ask_etcd user grant-role me keys
  ask_etcd auth enable
}
show_etcd() { ask_etcd --user root:root get --prefix ''; }

ask_redis() { redis-cli -e -s socket --no-auth-warning -a root -n 2 "$@"; }
serve_redis() {
  # shellcheck disable=SC2046 # one argument for each address
  exec redis-server --port 0 --tls-port "$port" --bind $(echo "$addresses" | tr , ' ') --save '' \
    --unixsocket socket --requirepass root --tls-cert-file server.pem --tls-key-file server.key \
    --tls-ca-cert-file ca.pem
}
fill_redis() {
  ask_redis ACL SETUSER me on ">$password" '~*' +@all -@dangerous
  ask_redis SET register/k0 77
}
show_redis() { ask_redis KEYS '*' && ask_redis GET register/k0; }

case $step in
  certificates) certificates; exit ;;
  serve) certificates ;;
esac
"${step}_$store"
