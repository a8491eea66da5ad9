"""The databases of the contract test."""
import base64
import json
import os
from pathlib import Path

from scripted_test import ROOT
from testing.staging import (PASSWORD, SECURED_STORE, Staging, client_tls, serve, sh, until, write)


class BuiltIn(Staging):
    port = 7001

    def step(self, name):
        return f"{SECURED_STORE} {name} {self.target} {self.port} 7002"

    def start(self):
        serve(self.port, f"unshare --map-user=1 --map-group=1 {self.step('serve')}")
        until(lambda: sh(f"{self.step('fill')}; echo done"))

    def contents(self):
        return sh(self.step("show"))


class Postgres(BuiltIn):
    target, bad_login = "postgres", "password authentication failed"
    pattern = "postgresql://me:{secret}@{at}/scratch?sslmode=verify-full&sslrootcert={ca}"

    def foreign_url(self):
        return self.url().replace("scratch", "postgres")


class Mariadb(BuiltIn):
    target, bad_login = "mariadb", "Access denied"
    pattern = "mysql://me:{secret}@{at}/scratch?ssl-ca={ca}"

    def foreign_url(self):
        return self.url().replace("scratch", "mysql")


class Etcd(BuiltIn):
    target, bad_login = "etcd", "authentication failed"
    pattern = "https://me:{secret}@{at}?cacert={ca}&{own}&prefix=scratch/"

    def foreign_url(self):
        return self.url().replace("scratch", "/shop")


class Redis(BuiltIn):
    target, bad_login = "redis", "WRONGPASS"
    pattern = "rediss://me:{secret}@{at}/2?cacert={ca}&{own}&prefix=scratch:"

    def start(self):
        super().start()
        sh("redis-cli -e -s socket -a root ACL SETUSER me resetkeys '~scratch:*'")


class RedisCluster(Staging):
    target, port, bad_login = "redis-cluster", 7001, "WRONGPASS"
    pattern = "rediss://me:{secret}@{at}?cacert={ca}&{own}&prefix=scratch:"
    workloads = ["register", "set", "append"]
    PORTS = 7001, 7002, 7003

    def cli(self, words):
        return sh(f"{self.target.replace('cluster', 'cli')} -a root --tls --cacert ca.pem "
                  f"--cert client.pem --key client.key {words}")

    def set_up(self):
        for port in self.PORTS:
            serve(port, f"{self.target.replace('cluster', 'server')} --port 0 --tls-port {port} "
                  "--tls-cluster yes --tls-cert-file server.pem --tls-key-file server.key "
                  "--tls-ca-cert-file ca.pem --requirepass root --save '' --cluster-enabled yes "
                  f"--cluster-config-file {port}.conf")
            self.cli(f"-p {port} ACL SETUSER me on '>{PASSWORD}' '~scratch:*' +@all -@dangerous")
        nodes = " ".join(f"127.0.0.1:{port}" for port in self.PORTS)
        self.cli(f"--cluster create {nodes} --cluster-yes")
        until(lambda: all("state:ok" in self.cli(f"-p {port} CLUSTER INFO") for port in self.PORTS))
        self.cli("-c -p 7001 SET scratch:cleave_77 77")

    def contents(self):
        return "".join(self.cli(f"-p {port} KEYS '*'") for port in self.PORTS)

    def usual_settings(self):
        yield ("rediss://me@localhost:7002,localhost:7003/0?ssl_ca_certs=ca.pem&prefix=scratch:"
               "&ssl_certfile=client.both"), {"REDISCLI_AUTH": PASSWORD}


class ValkeyCluster(RedisCluster):
    target = "valkey-cluster"


class Couchdb(Staging):
    """Only an administrator can create a database."""
    target, port, bad_login = "couchdb", 6984, "unauthorized"
    pattern = "https://me:{secret}@{at}?cacert={ca}&prefix=scratch_"
    admin = {"Authorization": "Basic " + base64.b64encode(b"admin:root").decode()}

    def set_up(self):
        write("vm.args", "-name couchdb@127.0.0.1\n+S 1 +sbwt none +sbwtdio none -noinput\n")
        write("local.ini", f"""
            [couchdb]
            database_dir = $PWD/data
            view_index_dir = $PWD/data
            [smoosh]
            state_dir = $PWD/data
            [cluster]
            n = 1
            [admins]
            admin = root
            me = {PASSWORD}
            [ssl]
            enable = true
            bind_address = 0.0.0.0
            cert_file = $PWD/server.pem
            key_file = $PWD/server.key
            [chttpd]
            bind_address = 0.0.0.0
            """)
        serve(self.port, 'COUCHDB_ARGS_FILE=$PWD/vm.args '
              'COUCHDB_INI_FILES="etc/default.ini $PWD/local.ini" couchdb')
        until(lambda: self.http("PUT", "_users"))
        self.http("PUT", "scratch_cleave_77")
        self.http("PUT", "_users/org.couchdb.user:app",
                  {"name": "app", "password": PASSWORD, "roles": [], "type": "user"})

    def foreign_url(self):
        return self.url().replace("//me:", "//app:")

    def inspect_run(self):
        [own] = [name for name in self.http("GET", "_all_dbs") if name.endswith("_db")]
        assert self.http("GET", own)["cluster"] == self.http("GET", "_users")["cluster"]

    def contents(self):
        return str(self.http("GET", "_all_dbs"))


class Mongodb(Staging):
    """The URL names a secondary, so the clients must find the primary."""
    target, port, bad_login = "mongodb", 7002, "AuthenticationFailed"
    pattern = ("mongodb://me:{secret}@{at}/scratch?authSource=admin&retryWrites=true&tls=true"
               "&tlsCAFile={ca}&tlsCertificateKeyFile=client.both")
    workloads = ["register", "set", "append"]
    SECURE = ("--bind_ip_all --nounixsocket --keyFile key --tlsMode requireTLS --tlsCAFile ca.pem "
              "--tlsCertificateKeyFile server.both --quiet")
    writer = 7001

    def ask(self, port, code, login="root:root@"):
        write("ask.py", f"""
            import pymongo
            c = pymongo.MongoClient("mongodb://{login}localhost:{port}/?directConnection=true",
                                    tlsCAFile="ca.pem", tlsCertificateKeyFile="client.both")
            print({code})""")
        return sh("python3 ask.py")

    def start_members(self, ports, more=""):
        sh("echo onlyfortests >key; chmod 600 key")
        for port in ports:
            serve(port, f"mkdir {port}; mongod --dbpath {port} --port {port} --replSet rs0 "
                  f"--wiredTigerCacheSizeGB 0.25 {self.SECURE} {more}")
        members = [{"_id": i, "host": f"db.staging.test:{port}", "priority": int(i == 0)}
                   for i, port in enumerate(ports)]
        self.ask(7001, f"c.admin.command('replSetInitiate', dict(_id='rs0', members={members}))",
                 login="")
        until(lambda: self.ask(7001, "c.admin.command('createUser', 'root', pwd='root', "
                                     "roles=['root'])", ""))

    def start_servers(self):
        self.start_members([7001, 7002])

    def set_up(self):
        self.start_servers()
        rights = "roles=[dict(role='readWrite', db='scratch')]"
        self.ask(self.writer, f"c.admin.command('createUser', 'me', pwd='{PASSWORD}', {rights}), "
                              f"c['$external'].command('createUser', 'O=client', {rights}), "
                              "c.scratch.data.insert_one(dict(_id='k0', v=77))")
        until(lambda: "77" in self.ask(self.port, "c.scratch.data.find_one()"))

    def contents(self):
        return self.ask(self.writer, "c.scratch.list_collection_names(), *c.scratch.data.find()")

    def usual_settings(self):
        yield ("mongodb://localhost:7001,localhost:7002/scratch?replicaSet=rs0&tlsCAFile=ca.pem"
               "&authMechanism=MONGODB-X509&tlsCertificateKeyFile=client.both"), {}

    def own_cases(self):
        yield self.url(host="db.staging.test:7001,db.staging.test"), 0, "on 1 of 2 nodes"
        yield self.url(authority="other-ca.pem") + "&replicaSet=rs0", 255, self.bad_certificate
        yield self.url() + "&replicaSet=other", 255, "not in the replica set other"


class MongodbRouter(Mongodb):
    writer, usual_settings, own_cases = 7002, Staging.usual_settings, Staging.own_cases

    def start_servers(self):
        self.start_members([7001], "--configsvr")
        serve(7002, f"mongos --port 7002 --configdb rs0/db.staging.test:7001 {self.SECURE}")
        self.ask(7002, "c.admin.command('transitionFromDedicatedConfigServer')")


class Cassandra(Staging):
    """Its table of peers has a member that is down, and whose schema therefore never agrees."""
    target, port, bad_login = "cassandra", 9042, "Bad credentials"
    pattern = "cassandra://me:{secret}@{at}/scratch?ssl=true&sslmode=verify-full&cacert={ca}&{own}"
    workloads = ["register", "set", "append"]

    def start_server(self):
        folder = ROOT / "targets/cassandra"
        target = json.loads((folder / "cassandra.json").read_text())
        values = {name: one[0] if isinstance(one, list) else one
                  for name, one in target["settings"].items()}
        values.update(ip="127.0.0.1", peers="127.0.0.1", port=self.port, interface="")
        text = (folder / "cassandra.yaml").read_text().format(**values).replace("1000ms", "20s")
        text = text.replace("auto_snapshot: false", "auto_snapshot: true")
        write("cassandra.yaml", text.replace("rpc_address", "broadcast_rpc_address") + (
            "rpc_address: 0.0.0.0\nauthenticator: PasswordAuthenticator\n"
            "authorizer: CassandraAuthorizer\nclient_encryption_options: {enabled: true, "
            "optional: true, require_client_auth: true, keystore: $PWD/server.both, "
            "truststore: $PWD/ca.pem, ssl_context_factory: "
            "{class_name: org.apache.cassandra.security.PEMBasedSslContextFactory}}\n"))
        serve(self.port, f"mkdir home; cd home; HOME=$PWD bash '{folder}/start.sh' "
              "$PWD/../cassandra.yaml 0 1 127.0.0.1 '' false", CLEAVE_BIN=os.environ["PROGRAMS"],
              JDK_JAVA_OPTIONS="-Dcassandra.superuser_setup_delay_ms=0",
              **{name: one.format(**values) for name, one in target["environment"].items()})

    def set_up(self):
        from cassandra.auth import PlainTextAuthProvider
        from cassandra.cluster import Cluster
        self.start_server()
        self.session = until(lambda: Cluster(
            auth_provider=PlainTextAuthProvider("cassandra", "cassandra"), protocol_version=4,
            ssl_context=client_tls(), monitor_reporting_enabled=False,
            schema_event_refresh_window=-1).connect())
        copies = "WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}"
        for statement in [
                f"CREATE KEYSPACE scratch {copies}", f"CREATE KEYSPACE shop {copies}",
                "CREATE TABLE scratch.cleave_77 (p int PRIMARY KEY)",
                f"CREATE ROLE me WITH LOGIN = true AND PASSWORD = '{PASSWORD}'",
                "GRANT ALL ON KEYSPACE scratch TO me",
                "INSERT INTO system.peers_v2 (peer, peer_port, data_center, rack, host_id, "
                "native_address, native_port, release_version, schema_version, tokens) VALUES "
                "('127.0.0.9', 7000, 'dc1', 'r', uuid(), '127.0.0.9', 9, '5.0.0', uuid(), {'1'})"]:
            self.session.execute(statement, timeout=60)

    def contents(self):
        rows = [list(self.session.execute(f"SELECT {kind}_name FROM system_schema.{kind}s"))
                for kind in ("keyspace", "table")]
        return str([*rows, *Path("home/data").glob("*/*/snapshots/*")])

    def usual_settings(self):
        write("rc/cqlshrc", f"""
            [authentication]
            username = me
            password = {PASSWORD}
            [ssl]
            certfile = ~/ca.pem
            usercert = client.pem
            userkey = client.key""")
        yield "cassandra://127.0.0.2/scratch?cqlshrc=rc/cqlshrc", {}

    def own_cases(self):
        write("misspelt", "[connection]\nsll = true")
        yield "cassandra://127.0.0.2/scratch?cqlshrc=misspelt", 255, r"sll in \[connection\]"
