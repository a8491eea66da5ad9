"""stack.py ROLE IP DATABASES: a set in a database with an asynchronous standby, and its users.

The role app passes requests on to the database. A worker exits as soon as the database is away.
"""
import json
import sys
import threading
import time
from pathlib import Path

from toy_http import listen, request

ROLE, IP, DATABASES = sys.argv[1], sys.argv[2], sys.argv[3].split(",")
LOG = Path("elements")
SILENCE = 2.5  # seconds after which the standby takes over


def ask(path, hosts):
    for host in hosts:
        try:
            status, text = request((host, 8000), "GET", path)
        except OSError:
            continue
        if status == 200:
            return json.loads(text)
    return None


class Database:
    def __init__(self):
        self.leads = DATABASES[0] == IP and (len(DATABASES) == 1 or not LOG.exists())
        self.log = LOG.open("a", buffering=1)
        self.elements = {int(line) for line in LOG.read_text().split()}
        threading.Thread(target=self.follow, daemon=True).start()

    def follow(self):
        heard = None
        while not self.leads:
            copy = ask("/read", set(DATABASES) - {IP})
            if copy is not None:
                self.elements, heard = set(copy), time.monotonic()
            self.leads = heard is not None and time.monotonic() - heard > SILENCE
            time.sleep(0.05)

    def answer(self, path):
        if self.leads and path.startswith("/add/"):
            print(path[5:], file=self.log)
            self.elements.add(int(path[5:]))
        return list(self.elements) if self.leads else None


def forward(path):
    return None if path == "/leads" else ask(path, DATABASES)


def respond(_method, path, _body):
    answer = ANSWER(path)
    return 503 if answer is None else 200, json.dumps(answer)


if ROLE == "worker":
    while ask("/leads", DATABASES) is None:
        time.sleep(0.05)
    print("working", flush=True)
    while ask("/leads", DATABASES) is not None:
        time.sleep(0.05)
    sys.exit("the database is away")
ANSWER = Database().answer if ROLE == "db" else forward
listen((IP, 8000), respond).serve_forever()
