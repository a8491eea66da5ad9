"""The client of ZooKeeper: client.py IP PORT INTERFACE SYNC

It has one session with one server. ZooKeeper promises that the session sees all changes in the
order in which they were made, but perhaps late. With SYNC=yes, the server catches up with the
leader before each read.
"""
import json
import logging
import sys
import time

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError
from kazoo.handlers.threading import KazooTimeoutError

logging.basicConfig(level=logging.ERROR)
ip, port, interface, sync = sys.argv[1:]
forever = {"max_tries": -1, "delay": 0.05, "backoff": 1}
zookeeper = KazooClient(f"{ip}:{port}", timeout=4, connection_retry=forever)
started = zookeeper.start_async()
deadline = 0.0


def ask(request, *arguments, **options):
    """Sends one request, once. Its answer must come before the deadline of the operation."""
    return request(*arguments, **options).get(timeout=max(0.0, deadline - time.monotonic()))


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


def register(f, key, value):
    path = f"/{key}"
    if f == "write":
        write(path, json.dumps(value).encode())
        return {"type": "ok"}
    try:
        data, status = fresh(zookeeper.get_async, path)
        held = json.loads(data)
    except NoNodeError:
        held = status = None
    if f == "read":
        return {"type": "ok", "value": held}
    if held != value[0]:
        return {"type": "fail", "error": "mismatch", "observed": held}
    new = json.dumps(value[1]).encode()
    try:
        if status is None:
            ask(zookeeper.create_async, path, new)
        else:  # while the version is the same, the value is too
            ask(zookeeper.set_async, path, new, version=status.version)
        return {"type": "ok"}
    except (BadVersionError, NodeExistsError):
        return {"type": "fail", "error": "conflict"}


def elements(f, _, value):
    if f == "add":
        ask(zookeeper.create_async, f"/set/{value}", makepath=True)
        return {"type": "ok"}
    try:
        names = fresh(zookeeper.get_children_async, "/set")
        return {"type": "ok", "value": [int(name) for name in names]}
    except NoNodeError:
        return {"type": "ok", "value": []}


def answer(f, key, value):
    if not zookeeper.connected:
        return {"type": "fail", "error": "unreachable"}  # nothing was sent
    try:
        return {"register": register, "set": elements}[interface](f, key, value)
    except KazooTimeoutError:
        return {"type": "info", "error": "timeout"}
    except KazooException as error:  # the connection or the session was lost
        return {"type": "info", "error": "connection-closed", "text": type(error).__name__}


for line in sys.stdin:
    request = json.loads(line)
    deadline = time.monotonic() + 0.8 * request["timeout_ms"] / 1000
    started.wait(deadline - time.monotonic())
    result = answer(request["f"], request["key"], request["value"])
    print(json.dumps({"id": request["id"], **result}), flush=True)
