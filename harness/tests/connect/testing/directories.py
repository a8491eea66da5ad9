"""The stores of settings, secrets and names of the contract test."""
import json
import unittest

from testing.staging import PASSWORD, Staging, serve, sh, until, write


class Consul(Staging):
    target, port, bad_login = "consul", 8501, "ACL not found"
    pattern = "https://{at}?token={secret}&cacert={ca}&{own}&prefix=scratch/"
    admin = {}

    def set_up(self):
        write("consul.json", json.dumps({
            "acl": {"enabled": True, "default_policy": "deny"}, "disable_update_check": True,
            "ports": {"http": -1, "https": self.port}, "client_addr": "0.0.0.0",
            "cert_file": "server.pem", "key_file": "server.key", "ca_file": "ca.pem",
            "verify_incoming_https": True}))
        serve(self.port, "consul agent -dev -config-file consul.json", CHECKPOINT_DISABLE="1")
        first = until(lambda: self.http("PUT", "v1/acl/bootstrap"))
        self.admin = {"X-Consul-Token": first["SecretID"]}
        self.http("PUT", "v1/kv/scratch/cleave_77", 77)
        self.http("PUT", "v1/acl/policy",
                  {"Name": "me", "Rules": 'key_prefix "scratch/" { policy = "write" }'})
        self.secret = self.http("PUT", "v1/acl/token", {"Policies": [{"Name": "me"}]})["SecretID"]

    def contents(self):
        return str(self.http("GET", "v1/kv/?recurse"))

    def usual_settings(self):
        write("token", self.secret + "\n")
        tls = {"CONSUL_HTTP_SSL": "true", "CONSUL_CACERT": "ca.pem",
               "CONSUL_CLIENT_CERT": "client.pem", "CONSUL_CLIENT_KEY": "client.key"}
        for token in ({"CONSUL_HTTP_TOKEN": self.secret}, {"CONSUL_HTTP_TOKEN_FILE": "token"},
                      {"CLEAVE_PASSWORD": self.secret}):
            yield "http://localhost:8501?prefix=scratch/", tls | token


class Vault(Staging):
    target, port, bad_login = "vault", 8443, "permission denied"
    pattern = "https://:{secret}@{at}/secret?cacert={ca}&prefix=scratch/"
    admin = {"X-Vault-Token": "root"}

    def set_up(self):
        write("vault.json", json.dumps({"listener": {"tcp": {
            "address": "0.0.0.0:8443", "tls_cert_file": "server.pem",
            "tls_key_file": "server.key"}}}))
        serve(self.port, "vault server -dev -dev-root-token-id=root -dev-no-store-token "
              "-config vault.json")
        until(lambda: self.http("PUT", "v1/secret/data/scratch/cleave_77", {"data": {"v": 77}}))
        self.http("PUT", "v1/sys/policy/me", {"policy": """
            path "secret/data/scratch/*" { capabilities = ["create", "read", "update"] }
            path "secret/metadata/scratch/*" { capabilities = ["list", "delete"] }"""})
        made = self.http("PUT", "v1/auth/token/create", {"policies": ["me"]})
        self.secret = made["auth"]["client_token"]

    def contents(self):
        return str(self.http("LIST", "v1/secret/metadata/scratch")["data"])

    def usual_settings(self):
        url = "https://localhost:8443?prefix=scratch/"
        yield url, {"VAULT_TOKEN": self.secret, "VAULT_CACERT": "ca.pem"}
        write(".vault-token", self.secret)
        yield url, {"SSL_CERT_FILE": "ca.pem"}


class Zookeeper(Staging):
    target, port, bad_login = "zookeeper", 2281, "NoAuth"
    pattern = "zk://me:{secret}@{at}/scratch?cacert={ca}&{own}&prefix=a-"

    def set_up(self):
        from kazoo.client import KazooClient
        from kazoo.security import make_digest_acl
        write("zoo.cfg", """
            dataDir=$PWD/data
            clientPort=2181
            secureClientPort=2281
            admin.enableServer=false
            serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
            ssl.keyStore.location=server.both
            ssl.keyStore.type=PEM
            ssl.trustStore.location=ca.pem""")
        serve(self.port, "java -Xmx128m -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp $(echo "
              "/usr/share/java/zookeeper.jar /usr/share/java/netty-*[!l].jar "
              "/usr/share/java/netty-*epoll.jar | tr ' ' :) "
              "org.apache.zookeeper.server.ZooKeeperServerMain zoo.cfg")
        self.root = KazooClient("127.0.0.1:2181", timeout=40, auth_data=[("digest", "root:root")])
        self.root.start(120)
        both = [make_digest_acl(*login, all=True) for login in (("root", "root"), ("me", PASSWORD))]
        self.root.create("/shop", acl=both[:1])
        self.root.create("/scratch/a-cleave_77", acl=both, makepath=True)

    def inspect_run(self):
        from kazoo.exceptions import NoAuthError
        for name in {*self.root.get_children("/scratch")} - {"a-cleave_77"}:
            with unittest.TestCase().assertRaises(NoAuthError):
                self.root.set(f"/scratch/{name}", b"")

    def contents(self):
        return str([sorted(self.root.get_children(path)) for path in ("/", "/scratch", "/shop")])


class Openldap(Staging):
    target, port, bad_login = "openldap", 636, "INVALID_CREDENTIALS"
    pattern = "ldaps://cn=me,o=test:{secret}@{at}/ou=scratch,o=test?cacert={ca}&{own}"

    def set_up(self):
        write("slapd.conf", """
            include /etc/ldap/schema/core.schema
            modulepath /usr/lib/ldap
            moduleload back_mdb
            TLSCACertificateFile ca.pem
            TLSCertificateFile server.pem
            TLSCertificateKeyFile server.key
            TLSVerifyClient demand
            database mdb
            directory $PWD
            suffix o=test
            access to dn.subtree="ou=scratch,o=test" by users write
            access to * by users read by * auth
            """)
        units = "".join(f"\ndn: ou={name},o=test\nobjectClass: organizationalUnit\n"
                        for name in ("shop", "scratch", "cleave_77,ou=scratch"))
        write("first.ldif", "dn: o=test\nobjectClass: organization\n\ndn: cn=me,o=test\n"
                            f"objectClass: person\nsn: me\nuserPassword: {PASSWORD}\n{units}")
        sh("slapadd -f slapd.conf -l first.ldif")
        serve(self.port, "slapd -d none -f slapd.conf -h ldaps://0.0.0.0")

    def contents(self):
        return sh("slapcat -f slapd.conf")
