"""The brokers of the contract test."""
import json
import os
import re
import urllib.request
from pathlib import Path

from scripted_test import ROOT
from testing.staging import PASSWORD, Staging, serve, sh, until, write


class Kafka(Staging):
    """The brokers advertise a name that only DNS knows."""
    target, port, bad_login = "kafka", 9101, "SaslAuthenticationException"
    pattern = "SASL_SSL://me:{secret}@{at}?cacert={ca}&prefix=scratch."
    workloads = ["log", "log-group", "log-txn"]
    MODULES = "org.apache.kafka.common.security"

    def configure(self, node, listeners, more):
        ports = {"SASL_SSL": 9100 + node, "SSL": 9200 + node, "PLAINTEXT": 9300 + node}
        own = ",".join(f"{name}://HOST:{port}" for name, port in ports.items())
        write(f"{node}.properties", f"""
            log.dirs=data{node}
            listeners={own.replace("HOST", "")}{listeners}
            advertised.listeners={own.replace("HOST", "db.staging.test")}
            super.users=User:ANONYMOUS
            ssl.keystore.type=PEM
            ssl.keystore.location=server.both
            ssl.truststore.type=PEM
            ssl.truststore.location=ca.pem
            ssl.client.auth=required
            ssl.principal.mapping.rules=RULE:^O=client$/me/
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
            listener.name.sasl_ssl.plain.sasl.jaas.config=\
                {self.MODULES}.plain.PlainLoginModule required user_me="{PASSWORD}";
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=\
                {self.MODULES}.scram.ScramLoginModule required;
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            group.initial.rebalance.delay.ms=0
            log.cleaner.dedupe.buffer.size=2097152
            {more}""")

    def start_servers(self):
        self.configure(1, ",CONTROLLER://127.0.0.1:9093", """
            node.id=1
            process.roles=broker,controller
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:9093
            listener.security.protocol.map=\
                CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer""")
        sh(f"cleave-java kafka.tools.StorageTool format -c 1.properties -t {'B' * 21}A")
        serve(9101, "cleave-java -Xmx384m kafka.Kafka 1.properties")

    def operator(self, words=""):
        return sh('java -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp ".:$PROGRAMS/../lib/*" '
                  f"Operator {words}")

    def set_up(self):
        self.start_servers()
        source = Path(__file__).with_name("Operator.java")
        sh(f"javac -J-XX:TieredStopAtLevel=1 -proc:none -d . -cp \"$PROGRAMS/../lib/*\" '{source}'")
        self.operator(PASSWORD)
        until(lambda: "77" in self.contents())

    def contents(self):
        return self.operator()

    def usual_settings(self):
        sh("keytool -importcert -noprompt -file ca.pem -keystore trust.p12 -storepass changeit")
        write("client.properties", f"""
            acks=0
            security.protocol=SASL_SSL
            sasl.mechanism=PLAIN
            sasl.jaas.config={self.MODULES}.plain.PlainLoginModule required \
                username="me" password="{PASSWORD}";
            ssl.truststore.location=trust.p12
            ssl.truststore.password=changeit""")
        yield f"kafka://db.staging.test:{self.port}?config=client.properties&prefix=scratch.", {}
        yield "ssl://localhost:9201?cacert=ca.pem&cert=client.pem&key=client.key" \
            "&prefix=scratch.", {}


class KafkaWithZookeeper(Kafka):
    """The first broker becomes the controller, and the URL names the second."""
    release, port = ("--release", "3.9.1"), 9102

    def start_servers(self):
        serve(2181, "cleave-java -Xmx128m -Dzookeeper.admin.enableServer=false "
              "org.apache.zookeeper.server.ZooKeeperServerMain 2181 zookeeper")
        for node in 1, 2:
            self.configure(node, "", f"""
                broker.id={node}
                zookeeper.connect=127.0.0.1:2181
                authorizer.class.name=kafka.security.authorizer.AclAuthorizer""")
            serve(9100 + node, f"cleave-java -Xmx384m kafka.Kafka {node}.properties")


class Nats(Staging):
    """A permission cannot name the prefix of a stream, so a second user may create none."""
    target, port, bad_login = "nats", 4222, "Authorization Violation"
    pattern = "tls://me:{secret}@{at}?cacert={ca}&{own}&prefix=scratch_"
    workloads = ["register", "set", "log", "queue"]

    def start_server(self, port, more):
        write(f"{port}.conf", f"""
            port: {port}
            jetstream {{store_dir: "$PWD/{port}"}}
            tls {{cert_file: server.pem, key_file: server.key, ca_file: ca.pem, verify: true,
                  timeout: 30}}
            {more}
            """)
        serve(port, f"nats-server -c {port}.conf")

    def set_up(self):
        accounts = f"""accounts {{team: {{jetstream: enabled, users: [
            {{user: me, password: "{PASSWORD}"}},
            {{user: reader, password: "{PASSWORD}",
              permissions: {{publish: {{deny: "$JS.API.STREAM.CREATE.>"}}}}}}]}}}}"""
        for port in 4220, 4221, 4222:
            self.start_server(port, f"""{accounts}
                server_name: server{port}
                http: {port + 4000}
                cluster {{name: staging, port: {port + 2000},
                          routes: ["nats://127.0.0.1:6220", "nats://127.0.0.1:6221"]}}""")
        write("fill.js", f"""
            const tls = {{caFile: 'ca.pem', certFile: 'client.pem', keyFile: 'client.key'}};
            require('@nats-io/transport-node').connect({{user: 'me', pass: '{PASSWORD}', tls}})
                .then(require('@nats-io/jetstream').jetstreamManager)
                .then(({{streams}}) => streams.add({{name: 'scratch_cleave_77', num_replicas: 3}}))
                .then(() => process.exit(0));""")
        until(lambda: sh("NODE_PATH=$PROGRAMS/../node_modules node fill.js; echo done"))
        until(lambda: "77" in self.contents())

    def foreign_url(self):
        return self.url().replace("//me:", "//reader:")

    def contents(self):
        with urllib.request.urlopen("http://127.0.0.1:8222/jsz?streams=true") as reply:
            return str(re.findall(r'"name": "(\w*cleave\w*)"', reply.read().decode()))

    def usual_settings(self):
        self.start_server(4223, f'authorization {{token: "{PASSWORD}"}}')
        yield self.url(port=4223).replace("tls://me:", "nats://"), {}
        yield "tls://127.0.0.1", {"NATS_USER": "me", "NATS_PASSWORD": PASSWORD, "NATS_CA": "ca.pem",
                                  "NATS_CERT": "client.pem", "NATS_KEY": "client.key"}


class Rabbitmq(Staging):
    target, port, bad_login = "rabbitmq", 5671, "ACCESS_REFUSED"
    pattern = "amqps://me:{secret}@{at}/team?cacertfile={ca}&{own}&prefix=scratch."
    workloads = ["queue"]

    def set_up(self):
        own = r"^(scratch\.|amq\.default$)"
        write("first.json", json.dumps({
            "users": [{"name": "me", "password": PASSWORD, "tags": []}],
            "vhosts": [{"name": "team"}],
            "permissions": [{"user": "me", "vhost": "team", "configure": own, "read": own,
                             "write": own}],
            "queues": [{"name": "scratch.cleave_77", "vhost": "team", "durable": True,
                        "auto_delete": False, "arguments": {}}]}))
        os.mkdir("home")
        write("home/conf.d/tls.conf", """
            listeners.ssl.1 = 0.0.0.0:5671
            ssl_options.cacertfile = $PWD/ca.pem
            ssl_options.certfile = $PWD/server.pem
            ssl_options.keyfile = $PWD/server.key
            ssl_options.verify = verify_peer
            ssl_options.fail_if_no_peer_cert = true
            load_definitions = $PWD/first.json
            """)
        serve(self.port, f"sh '{ROOT}/targets/rabbitmq/server.sh' 127.0.0.1 5672 127.0.0.1 $PWD")

    def own_cases(self):
        yield self.url(secret="-").replace("me:-@", ""), 255, "needs a login"

    def contents(self):
        return sh("HOME=$PWD/home rabbitmqctl -l -n rabbit@127.0.0.1 -q list_queues -p team name")
