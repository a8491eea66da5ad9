"""access_test.py CLEAVE CLASS: where a secret goes, as a listener on loopback hears it."""
import base64
import codecs
import json
import os
import socketserver
import ssl
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from scripted_test import ROOT, run, run_and_report

CLEAVE = os.path.abspath(sys.argv.pop(1))
SECRET = "made-up-s3cr3t"
MARKS = [(b"", "utf-8"), (codecs.BOM_UTF8, "utf-8"), (codecs.BOM_UTF16_LE, "utf-16-le")]


class Case(unittest.TestCase):
    installs = ""

    @classmethod
    def setUpClass(cls):
        if cls.installs and (done := run(CLEAVE, "install", cls.installs)).returncode != 0:
            raise unittest.SkipTest(done.stdout + done.stderr)

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, kind, handler):
        server = type("Server", (kind,), {"daemon_threads": True, "handle_error": lambda *_: None})(
            ("127.0.0.1", 0), handler)
        self.addCleanup(server.server_close)
        self.at = f"127.0.0.1:{server.server_address[1]}"
        return server

    def serve(self, server):
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)

    def listen(self, greeting=b"", reply=b"", tls=None):
        """Returns what each connection sends first."""
        heard = []

        class Handler(socketserver.BaseRequestHandler):
            def handle(self):
                heard.append(b"")
                place = len(heard) - 1
                self.request.sendall(greeting)
                link = tls.wrap_socket(self.request, server_side=True) if tls else self.request
                with link:
                    heard[place] = link.recv(1 << 16)
                    link.sendall(reply)

        self.serve(self.start(socketserver.ThreadingTCPServer, Handler))
        return heard

    def certificates(self):
        made = run("sh", ROOT / "harness/tests/secured_store.sh", "certificates", cwd=self.folder)
        made.check_returncode()
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "server.pem", self.folder / "server.key")
        return tls

    def write(self, name, text, mark=MARKS[0]):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_bytes(mark[0] + text.replace("\n", "\r\n").encode(mark[1]))

    def cleave(self, *words, **variables):
        """No variable or file of the caller may add a login."""
        cache = os.environ.get("XDG_CACHE_HOME") or f"{Path.home()}/.cache"
        done = run(CLEAVE, *words, cwd=self.folder, env={
            "PATH": os.environ["PATH"], "HOME": str(self.folder), "XDG_CACHE_HOME": cache,
            **variables})
        self.code, said = done.returncode, done.stdout + done.stderr
        self.assertNotIn(SECRET, said)
        return said

    def refuses(self, cause, target, url, **variables):
        heard = self.listen()
        said = self.cleave("test", target, "--connect", url.format(self.at), "--yes", **variables)
        self.assertIn(cause, said)
        self.assertIn(self.code, (254, 255), said)
        self.assertEqual(heard, [], said)


class Stores(Case):
    def test_an_unclear_url_is_refused_before_the_first_connection(self):
        for target, scheme in [("etcd", "http"), ("redis", "redis"), ("postgres", "postgresql"),
                               ("mariadb", "mysql"), ("s3", "http"), ("consul", "http")]:
            for query, cause in [("tsl=true", "tsl"), ("password=", "password is empty"),
                                 ("prefix=a&prefix=b", "more than one prefix")]:
                if target == "postgres" and cause == "tsl":
                    query, cause = "sslmode=disable&ssl=true", "more than one sslmode"
                with self.subTest(target=target, query=query):
                    self.refuses(cause, target, f"{scheme}://me:{SECRET}@{{}}?{query}")

    def test_a_misplaced_secret_is_not_printed(self):
        self.refuses("if it is a token", "consul", f"http://{SECRET}@{{}}")
        for target, scheme in [("etcd", "http"), ("redis", "redis"), ("postgres", "postgresql"),
                               ("mariadb", "mysql"), ("consul", "http")]:
            url = f"{scheme}://{{}}?pasword={SECRET}"
            self.refuses("pasword", target, url)
            self.assertIn("pasword", self.cleave("test", target, "--connect", url.format(self.at)))

    def test_a_login_in_clear_needs_a_scheme(self):
        self.refuses("without a scheme", "vault", "{}", VAULT_TOKEN=SECRET)
        self.refuses("without a scheme", "redis", "{}", REDISCLI_AUTH=SECRET)
        self.refuses("without a scheme", "etcd", "{}", ETCDCTL_USER=f"me:{SECRET}")

    def test_the_password_of_a_variable_goes_only_with_its_user(self):
        self.refuses("another user", "etcd", "http://me@{}", ETCDCTL_USER="you",
                     ETCDCTL_PASSWORD=SECRET)

    def test_heal_does_not_guess_the_store(self):
        heard = self.listen()
        for scheme in "http", "https", "redis", "tcp", "tls":
            said = self.cleave("heal", "--connect", f"{scheme}://me:{SECRET}@{self.at}", "--yes")
            self.assertIn("does not say which store", said)
        self.assertEqual(heard, [])

    def test_consul_gets_the_token_of_its_file_under_the_name_that_is_given(self):
        tls = self.certificates()
        for name, mark, arrives in [*(("localhost", one, True) for one in MARKS),
                                    ("other.test", MARKS[0], False)]:
            heard = self.listen(tls=tls)
            self.write("token", SECRET + "\n", mark)
            self.cleave("test", "consul", "--connect", self.at, CONSUL_HTTP_TOKEN="another",
                        CONSUL_HTTP_TOKEN_FILE="token", CONSUL_CACERT="ca.pem",
                        CONSUL_TLS_SERVER_NAME=name)
            self.assertEqual(f"Token: {SECRET}\r\n".encode() in b"".join(heard), arrives, heard)

    def test_couchdb_gets_no_login_but_that_of_the_url(self):
        logins, added = set(), []

        class Gateway(BaseHTTPRequestHandler):
            protocol_version, wbufsize = "HTTP/1.1", -1

            def log_message(self, *_):
                pass

            def do_GET(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                logins.add(self.headers["Authorization"])
                last = self.path.rpartition("/")[2]
                if self.command == "PUT" and last.isdigit():
                    added.append({"id": last})
                body = json.dumps([] if "_all_dbs" in last else {"owner": "x", "rows": added})
                self.send_response(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body.encode())

            do_PUT = do_DELETE = do_GET

        self.serve(self.start(ThreadingHTTPServer, Gateway))
        basic = "Basic " + base64.b64encode(f"me:{SECRET}".encode()).decode()
        for login, expected in ("", None), (f"me:{SECRET}@", basic):
            logins.clear()
            added.clear()
            said = self.cleave("test", "couchdb", "--connect", f"http://{login}{self.at}", "--yes",
                               "--workload", "set", "--ops", 20, "--op-timeout", "60s", "--seed", 1)
            self.assertTrue(added, said)
            self.assertEqual(logins, {expected})


class Buckets(Case):
    installs = "s3"
    KEYS = "aws_access_key_id = {}\naws_secret_access_key = " + SECRET + "\n"

    def test_the_identity_is_that_of_the_tools_of_aws(self):
        both = f"[default]\n{self.KEYS.format('USUAL')}[team]\n{self.KEYS.format('TEAM')}"
        self.write(".aws/config", "[profile team]\naws_session_token = of-other-keys\n")
        for mark in MARKS:
            heard = self.listen()
            self.write(".aws/credentials", both, mark)
            self.cleave("test", "s3", "--connect", f"http://{self.at}/b",
                        AWS_DEFAULT_PROFILE="team")
            self.assertIn(b"Credential=TEAM/", b"".join(heard))
            self.assertNotIn(b"of-other-keys", b"".join(heard))

    def test_an_unclear_identity_is_refused_before_the_first_connection(self):
        for cause, more, variables in [
                ("differ", "", {"AWS_PROFILE": "default", "AWS_DEFAULT_PROFILE": "team"}),
                ("AWS_PROFILE is empty", "", {"AWS_PROFILE": ""}),
                ("only one of", "", {"AWS_SECRET_ACCESS_KEY": SECRET}),
                ("asks for a role", "", {"AWS_WEB_IDENTITY_TOKEN_FILE": "token"}),
                ("no keys of its own", "sso_session = team\n", {}),
                ("role_arm", "role_arm = r\n", {}),
                ("aws_access_key_id", "aws_access_key_id = OTHER\n", {})]:
            with self.subTest(cause):
                self.write(".aws/credentials", f"[default]\n{self.KEYS.format('USUAL')}{more}")
                self.refuses(cause, "s3", "http://{}/b", **variables)


class Kafka(Case):
    installs = "kafka"
    LOGIN = ("sasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain."
             f'PlainLoginModule required username="app" password="{SECRET}";\n')

    def test_a_file_that_is_not_wholly_understood_is_refused(self):
        for cause, first in [("security_protocol", "security_protocol=SASL_SSL\n"),
                             ("nothing says whether", ""),
                             ("security.protocol is empty", "security.protocol=\n"),
                             ("more than one security.protocol",
                              "security.protocol=SASL_SSL\nsecurity.protocol=SASL_PLAINTEXT\n")]:
            with self.subTest(cause):
                self.write("c", first + self.LOGIN)
                self.refuses(cause, "kafka", "kafka://{}?config=c")

    def test_a_byte_order_mark_does_not_hide_the_first_line(self):
        """The message is one that Access.java gives only after it has read the protocol."""
        for mark in MARKS:
            self.write("c", "security.protocol=SASL_SSL\n"
                       "ssl.endpoint.identification.algorithm=none\n", mark)
            self.refuses("SASL needs a user and a password", "kafka", "kafka://{}?config=c")


class Nats(Case):
    installs = "nats"

    def hears(self, more="", tls=None, **variables):
        greeting = f'INFO {{"version":"2.11.0","proto":1,"auth_required":true{more}}}\r\n'
        heard = self.listen(greeting.encode(), b"-ERR 'Authorization Violation'\r\n", tls)
        self.cleave("test", "nats", "--connect", f"nats://{self.at}", **variables)
        return b"".join(heard).decode()

    def test_a_user_without_a_password_is_a_token(self):
        self.assertIn(f'"auth_token":"{SECRET}"', self.hears(NATS_USER=SECRET))

    def test_an_authority_in_a_variable_demands_tls_and_is_trusted(self):
        tls, login = self.certificates(), {"NATS_USER": "me", "NATS_PASSWORD": SECRET}
        self.assertIn(SECRET, self.hears(**login))
        self.assertNotIn(SECRET, self.hears(**login, NATS_CA="ca.pem"))
        for name in "NATS_CA", "SSL_CERT_FILE":
            heard = self.hears(',"tls_required":true', tls, **login, **{name: "ca.pem"})
            self.assertIn(SECRET, heard, name)


run_and_report()
