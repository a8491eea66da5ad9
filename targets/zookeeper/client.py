"""The client of ZooKeeper: client.py IP PORT INTERFACE SYNC

It has one session with one server. ZooKeeper promises that the session sees all changes in the
order in which they were made, but perhaps late. With SYNC=yes, the server catches up with the
leader before each read.
"""
import json
import logging
import sys

from cleave_access import RUN_PREFIX, SERVER
from cleave_client import Fail, seconds_left, serve
from connection import client_of
from kazoo.exceptions import BadVersionError, ConnectionLoss, NodeExistsError, NoNodeError

logging.basicConfig(level=logging.ERROR)
ip, port, interface, sync = sys.argv[1:]
SET = f"/{RUN_PREFIX}set"
forever = {"max_tries": -1, "delay": 0.05, "backoff": 1}
zookeeper = client_of(SERVER or f"{ip}:{port}", timeout=4, connection_retry=forever)
started = zookeeper.start_async()


def ask(request, *arguments, **options):
    """Sends one request, once. Its answer must come before the deadline of the operation."""
    if SERVER:  # TLS and a distant server take longer to connect.
        started.wait(seconds_left() / 2)
    if not zookeeper.connected:
        raise Fail("unreachable")  # Only an operation's last request changes something.
    try:
        return request(*arguments, **options).get(timeout=0.9 * seconds_left())
    except ConnectionLoss:
        if request in (zookeeper.set_async, zookeeper.create_async):
            # A new process follows, which has seen nothing. A server that lost data would refuse
            # the old one for ever, and so hide the loss.
            zookeeper.last_zxid = 0
        raise


def fresh(request, path):
    if sync == "yes":
        ask(zookeeper.sync_async, path)
    return ask(request, path)


def write(path, data):
    while True:  # until the node exists, or does not
        try:
            return ask(zookeeper.set_async, path, data)
        except NoNodeError:
            try:
                return ask(zookeeper.create_async, path, data)
            except NodeExistsError:
                pass


def get(key):
    try:
        data, status = fresh(zookeeper.get_async, f"/{RUN_PREFIX}{key}")
        return json.loads(data), status
    except NoNodeError:
        return None, None


class Register:
    def read(self, key, _):
        return get(key)[0]

    def write(self, key, value):
        write(f"/{RUN_PREFIX}{key}", json.dumps(value).encode())

    def cas(self, key, value):
        held, status = get(key)
        if held != value[0]:
            raise Fail("mismatch", observed=held)
        new = json.dumps(value[1]).encode()
        if status is None:
            ask(zookeeper.create_async, f"/{RUN_PREFIX}{key}", new)
        else:  # while the version is the same, the value is too
            ask(zookeeper.set_async, f"/{RUN_PREFIX}{key}", new, version=status.version)


class Set:
    def add(self, _, value):
        ask(zookeeper.create_async, f"{SET}/{value}", makepath=True)

    def read(self, *_):
        try:
            return [int(name) for name in fresh(zookeeper.get_children_async, SET)]
        except NoNodeError:
            return []


started.wait(1)
if interface == "register":
    serve(Register, {BadVersionError: "conflict", NodeExistsError: "conflict"})
else:
    serve(Set)
