#!/usr/bin/env python3
"""Cleave's client for one server of Open vSwitch's database: JSON-RPC (RFC 7047) over TCP.

client.py INTERFACE READS WRITES IP PORT

Each transaction is sent once. A "confirmed" read also changes a row, so that a majority of the
servers has to agree. READS says which reads are confirmed:
  confirmed  all of them
  leader     all but those that the leader answers
  any        none
WRITES says which servers take changes: "any", only the "leader", or only a "follower", which passes
them on to the leader.
"""
import json
import socket
import sys
import time

INTERFACE, READS, WRITES, IP, PORT = sys.argv[1:6]


class Unavailable(Exception):
    """The server cannot be asked now. No change was sent to it."""


class Connection:
    def __init__(self):
        self.socket = socket.create_connection((IP, int(PORT)), timeout=0.3)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.text = ""  # received, and not yet read

    def send(self, **message):
        self.socket.sendall(json.dumps(message).encode())

    def receive(self):
        while True:
            try:
                message, end = json.JSONDecoder().raw_decode(self.text)
                self.text = self.text[end:]
                return message
            except ValueError:  # not all of it is there yet
                part = self.socket.recv(1 << 20)
                if not part:
                    raise ConnectionError("the server closed the connection")
                self.text += part.decode()

    def transact(self, deadline, database, *operations):
        """The results of the operations. Probes of the server are answered meanwhile."""
        self.socket.settimeout(max(0.001, deadline - time.monotonic()))
        self.send(method="transact", params=[database, *operations], id="transact")
        while True:
            message = self.receive()
            if message.get("method") == "echo":
                self.send(result=message["params"], error=None, id=message["id"])
            elif message["error"] is not None:
                raise ConnectionError(json.dumps(message["error"]))
            else:
                return message["result"]


connection = None


def leads():
    """Whether the server says that it leads. Throws Unavailable if it has lost its cluster."""
    rows = connection.transact(time.monotonic() + 0.3, "_Server", {
        "op": "select", "table": "Database", "where": [["name", "==", "Cleave"]],
        "columns": ["connected", "leader"]})[0]["rows"]
    if not rows:  # it has just started
        raise Unavailable("the server does not have the database yet")
    if not rows[0]["connected"]:
        raise Unavailable("the server is not in touch with a majority")
    return rows[0]["leader"]


def connect():
    """Makes a connection unless the last one still works. Returns whether the server leads."""
    global connection
    if connection:
        try:
            return leads()
        except OSError:  # e.g. closed by the server, which was restarted
            connection = None
    try:
        connection = Connection()
        return leads()
    except OSError as error:
        connection = None
        raise Unavailable(str(error))


def transact(deadline, *operations):
    """The results, and the first error among them, or None. An error says that nothing was changed."""
    results = connection.transact(deadline, "Cleave", *operations)
    return results, next((result for result in results if result and "error" in result), None)


def read(deadline, select):
    leader = connect()
    trusted = READS == "any" or READS == "leader" and leader
    # Only a transaction that changes something goes through the log: this one replaces a row.
    confirm = [] if trusted else [{"op": "delete", "table": "Confirmation", "where": []},
                                  {"op": "insert", "table": "Confirmation", "row": {}}]
    results, error = transact(deadline, select, *confirm)
    if error:
        raise Unavailable(json.dumps(error))
    # A server that says afterwards that it does not lead any more has broken no promise.
    if READS == "leader" and leader and not leads():
        raise Unavailable("the server does not lead any more")
    return [row["value"] for row in results[0]["rows"]]


def change(deadline, *operations):
    if WRITES not in ("any", "leader" if connect() else "follower"):
        raise Unavailable("the server is not " + WRITES)
    error = transact(deadline, *operations)[1]
    if error is None:
        return {"type": "ok"}
    if error["error"] == "timed out":
        # "wait" found another value in the server's own copy. That may be old, so this is no "mismatch".
        return {"type": "fail", "error": "abort", "text": "wait: " + error["error"]}
    return {"type": "info", "error": "crash", "text": json.dumps(error)}


def register(f, key, value, deadline):
    row = {"table": "Register", "where": [["name", "==", key]]}
    if f == "read":
        values = read(deadline, {"op": "select", "columns": ["value"], **row})
        return {"type": "ok", "value": values[0] if values else None}
    if f == "write":
        return change(deadline, {"op": "delete", **row},
                      {"op": "insert", "table": "Register", "row": {"name": key, "value": value}})
    old, new = value
    if old is None:
        return change(deadline, {"op": "wait", "timeout": 0, "columns": ["value"], "until": "==", "rows": [], **row},
                      {"op": "insert", "table": "Register", "row": {"name": key, "value": new}})
    return change(deadline, {"op": "wait", "timeout": 0, "columns": ["value"], "until": "==",
                            "rows": [{"value": old}], **row},
                  {"op": "update", "row": {"value": new}, **row})


def elements(f, key, value, deadline):
    if f == "add":
        return change(deadline, {"op": "insert", "table": "Element", "row": {"value": value}})
    # A select returns rows only once if all selected columns are equal. _uuid tells them apart.
    return {"type": "ok", "value": read(deadline, {"op": "select", "table": "Element", "where": [],
                                                  "columns": ["_uuid", "value"]})}


for line in sys.stdin:
    request = json.loads(line)
    operation = {"register": register, "set": elements}[INTERFACE]
    # Earlier than Cleave's own deadline, because Cleave replaces a client that answers late.
    deadline = time.monotonic() + request["timeout_ms"] / 1000 - 0.2
    try:
        answer = operation(request["f"], request["key"], request["value"], deadline)
    except Unavailable as error:
        answer = {"type": "fail", "error": "temporarily-unavailable", "text": str(error)}
    except OSError as error:  # after something was sent
        connection = None
        answer = {"type": "info", "error": "connection-closed", "text": str(error)}
    print(json.dumps({**answer, "id": request["id"]}), flush=True)
