"""What the servers of the contract test share. They end with the test's namespaces."""
import json
import os
import socket
import ssl
import subprocess
import textwrap
import time
import urllib.request
from pathlib import Path
from urllib.parse import quote

from scripted_test import ROOT, run

SECURED_STORE = f"sh '{ROOT}/harness/tests/secured_store.sh'"
PASSWORD = "s3cr3t/p@ss"
SERVERS = []


def sh(line):
    done = run("sh", "-ec", line)
    assert done.returncode == 0, line + done.stdout + done.stderr
    return done.stdout


def write(name, text):
    Path(name).parent.mkdir(exist_ok=True)
    Path(name).write_text(textwrap.dedent(text).replace("$PWD", os.getcwd()))


def until(holds, seconds=240):
    end, why = time.monotonic() + seconds, None
    while time.monotonic() < end and all(server.poll() is None for server in SERVERS):
        try:
            if result := holds():
                return result
        except Exception as error:
            why = error
        time.sleep(0.3)
    raise AssertionError(f"{Path('server.log').read_text()[-4000:]}\n{why!r}")


def serve(port, line, **variables):
    with open("server.log", "a") as log:
        SERVERS.append(subprocess.Popen(line, shell=True, stdin=subprocess.DEVNULL, stdout=log,
                                        stderr=log, env={**os.environ, **variables}))
    until(lambda: not socket.create_connection(("127.0.0.1", port)).close())


def client_tls():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations("ca.pem")
    context.load_cert_chain("client.pem", "client.key")
    return context


class Staging:
    """The account "me" may use only the place "scratch". The neighbour's data has the number 77."""
    secret, release = PASSWORD, ()
    server = ""  # the target that installs it, if that is another one
    one_run = ()  # the options without which `cleave test` makes several
    workloads = ["register", "set"]
    bad_certificate = "(?i)certificat|SSL"

    def start(self):
        sh(f"{SECURED_STORE} certificates; cat server.key server.pem >server.both;"
           "cat client.key client.pem >client.both")
        self.set_up()

    def url(self, secret=None, host="localhost", port=None, authority="ca.pem"):
        return self.pattern.format(secret=quote(secret or self.secret, safe=""), ca=authority,
                                   at=f"{host}:{port or self.port}",
                                   own="cert=client.pem&key=client.key")

    def foreign_url(self):
        return self.url().replace("scratch", "shop")

    def usual_settings(self):
        """Yields URLs, each with its variables."""
        yield self.url(secret="-").replace(":-@", "@"), {"CLEAVE_PASSWORD": self.secret}

    def own_cases(self):
        """Yields URLs, each with its exit code and a pattern of the output."""
        return ()

    def inspect_run(self):
        """Asserts what only this store promises of a live run's data."""

    def http(self, method, path, body=None):
        sent = urllib.request.Request(f"https://localhost:{self.port}/{path}", method=method,
                                      data=body and json.dumps(body).encode(), headers=self.admin)
        with urllib.request.urlopen(sent, context=client_tls(), timeout=60) as reply:
            return json.loads(reply.read() or "true")
