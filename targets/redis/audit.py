"""audit.py dump|snapshot|rewritten-log HOST PORT: one Redis or Valkey server, for the audit.

`dump` prints the server's own keys and functions. The other two load the server's snapshot into a
server of their own and dump that one; `rewritten-log` first sends the data through a rewritten log.
"""
from __future__ import annotations

import hashlib
import json
import math
import os
import socket
import sys
import time
from typing import Any, Iterator, NoReturn

import cleave_resp
from cleave_resp import ServerError

NOT_RESTORED, NOT_OFFERED, NOT_READY = 65, 69, 75
SOON_MS = 600_000  # what expires within this time may vanish before the audit has ended
AT_ONCE_MS = 10_000  # and this between the dumps of two replicas
# A key that may expire soon is also printed as expiring/NAME, which only the replicas compare. That
# name must not appear during the audit, so it begins at an unusual time to live.
EXPIRING_MS = 26_000_000
LONGEST_TEXT = 200
READS = {"string": ["GET"], "list": ["LRANGE", "0", "-1"], "set": ["SMEMBERS"], "hash": ["HGETALL"],
         "zset": ["ZRANGE", "0", "-1", "WITHSCORES"], "array": ["ARSCAN", "0", str(2**64 - 2)]}


def leave(code: int, why: object) -> NoReturn:
    print(why, file=sys.stderr)
    sys.exit(code)


class Server(cleave_resp.Server):
    encoding = "latin-1"  # Any key or value survives it.

    def info(self, section: str) -> dict[str, str]:
        lines = self.call("INFO", section).splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)


def pairs(flat: list[Any]) -> dict[str, Any]:
    return dict(zip(flat[::2], flat[1::2]))


def short(value: Any) -> Any:
    if isinstance(value, list):
        return [short(item) for item in value]
    if isinstance(value, dict):
        return {name: short(item) for name, item in value.items()}
    if not isinstance(value, str) or len(value) <= LONGEST_TEXT:
        return value
    return f"{len(value)} bytes, SHA-1 {hashlib.sha1(value.encode('latin-1')).hexdigest()}"


def stream_objects(server: Server, name: str, key: str) -> Iterator[tuple[str, Any]]:
    """Groups and consumers are objects of their own, so that a finding says which is missing."""
    stream = pairs(server.call("XINFO", "STREAM", key, "FULL", "COUNT", 0))
    for group in map(pairs, stream.pop("groups")):
        # A pending entry ends with the time of its delivery, and their number.
        group["pending"] = [row[:-2] + row[-1:] for row in group["pending"]]
        for consumer in map(pairs, group.pop("consumers")):
            consumer["pending"] = [row[0] for row in consumer["pending"]]
            yield f"consumer/{name}/{group['name']}/{consumer['name']}", consumer
        yield f"group/{name}/{group['name']}", group
    yield f"stream/{name}", stream


def content(kind: str, answer: Any) -> dict[str, Any]:
    if kind == "set":
        return {"members": sorted(answer)}
    if kind == "hash":
        return {"fields": sorted(map(list, pairs(answer).items()))}
    if kind == "zset":  # the spelling of a score depends on the encoding
        return {"scores": [[member, repr(float(score) + 0.0)]
                           for member, score in pairs(answer).items()]}
    return {"text" if kind == "string" else "elements": answer}


def key_lines(server: Server, prefix: str, keys: list[str]) -> Iterator[dict[str, Any]]:
    now = int(server.call("TIME")[0]) * 1000
    soon = now + SOON_MS
    kinds = server.send([("TYPE", key) for key in keys])
    expiries = server.send([("PEXPIRETIME", key) for key in keys])
    reads = [READS.get(kind, ["EXISTS"]) for kind in kinds]
    answers = server.send([[read[0], key, *read[1:]] for key, read in zip(keys, reads)])
    for key, kind, expiry, answer in zip(keys, kinds, expiries, answers):
        name = prefix + key
        for refusal in kind, answer:
            if isinstance(refusal, ServerError) and not str(refusal).startswith(("MOVED", "ASK")):
                raise refusal
        if isinstance(expiry, ServerError):  # before version 7, only the time left is known
            left = server.send([("PTTL", key)])[0]
            expiry = left if left == -1 else \
                0 if isinstance(left, ServerError) or left < SOON_MS else soon
        # A key of a slot that is on its way cannot be read on every replica.
        unreadable = kind == "none" or any(isinstance(one, ServerError) for one in (kind, answer))
        value = {"type": kind, "expiry": "later" if expiry == soon else expiry}
        times = [expiry]
        if kind == "hash" and not unreadable and answer:
            fields = sorted(pairs(answer))
            found = server.send([("HPEXPIRETIME", key, "FIELDS", len(fields), *fields)])[0]
            if isinstance(found, list) and any(at != -1 for at in found):
                value["field-expiry"] = found
                times += found
        first = min((at for at in times if at != -1), default=math.inf)
        transient, at_once = unreadable or first < soon, unreadable or first < now + AT_ONCE_MS
        objects = [(f"key/{name}", value)]
        if kind in READS and not at_once:
            value.update(content(kind, answer))
        if kind == "array" and not at_once:
            value["next-index"] = server.call("ARNEXT", key)
        if kind == "stream" and not unreadable:
            objects += stream_objects(server, name, key)
        for path, item in objects:
            yield {"name": path, "transient": True} if transient else \
                {"name": path, "value": short(item), "key": key}
        if first < now + EXPIRING_MS:
            yield {"name": f"expiring/{name}", "transient": at_once, "value": short(value),
                   "key": key}


def shard_of(server: Server) -> str:
    """A shard is named after its first slot, which a failover does not change."""
    nodes = [line.split() for line in server.call("CLUSTER", "NODES").splitlines()]
    me = next(node for node in nodes if "myself" in node[2])
    primary = next((node for node in nodes if node[0] == me[3]), me)
    slots = [int(word.split("-")[0]) for word in primary[8:] if word[0].isdigit()]
    return f"slots from {min(slots)}" if slots else f"no slots on {primary[0]}"


def dump_lines(server: Server) -> Iterator[dict[str, Any]]:
    replication = server.info("replication")
    if replication.get("master_link_status", "up") != "up":
        leave(NOT_READY, "the replica has no link to its master")
    if server.info("cluster").get("cluster_enabled") == "1":
        server.call("READONLY")
        yield {"shard": shard_of(server)}
    yield {"position": int(replication["master_repl_offset"])}
    for database in server.info("keyspace"):
        if database != "db0":
            server.call("SELECT", database[2:])
        keys = server.call("KEYS", "*")
        for at in range(0, len(keys), 500):
            yield from key_lines(server, "" if database == "db0" else f"{database}/",
                                 keys[at:at + 500])
    libraries = server.send([("FUNCTION", "LIST", "WITHCODE")])[0]
    for library in map(pairs, libraries if isinstance(libraries, list) else []):
        yield {"name": f"library/{library['library_name']}",
               "value": {"code": short(library["library_code"])}}


def restored_lines(original: Server, through_log: bool) -> list[dict[str, Any]]:
    """The original only saves a snapshot. Its log stays as it is, for the audit's restart."""
    import shutil
    import subprocess

    # A server that was found in PATH reports its name as if it lay in its data directory.
    reported = original.info("server")["executable"]
    program = shutil.which(reported) or shutil.which(os.path.basename(reported)) or ""
    folder, name = (original.call("CONFIG", "GET", key)[1] for key in ("dir", "dbfilename"))
    if not os.path.isdir(folder) or not program:
        leave(NOT_OFFERED, "the server's files are on another machine")
    original.call("SAVE")
    os.chdir(os.environ["CLEAVE_SCRATCH"])
    shutil.copy(os.path.join(folder, name), "dump.rdb")

    def start(*options: str) -> tuple[subprocess.Popen[bytes], Server]:
        process = subprocess.Popen(
            [program, "--port", "0", "--unixsocket", "socket", "--dir", ".", "--save", "",
             "--aof-use-rdb-preamble", "no", "--logfile", "log", *options], stdout=sys.stderr)
        while process.poll() is None:
            try:
                server = Server("socket", None)
                server.call("DBSIZE")
                return process, server
            except (OSError, ServerError):
                time.sleep(0.005)
        if not os.path.exists("log") or process.returncode == -9:
            leave(1, f"the second server ended with {process.returncode}")
        with open("log", errors="replace") as log:
            leave(NOT_RESTORED, "".join(log.readlines()[-8:]))

    process, copy = start()
    if through_log:
        copy.call("BGREWRITEAOF")
        while (state := copy.info("persistence"))["aof_rewrite_in_progress"] != "0":
            time.sleep(0.005)
        if state["aof_last_bgrewrite_status"] != "ok":
            leave(1, "the second server could not rewrite its log")
        process.kill()
        process.wait()
        os.remove("dump.rdb")
        process, copy = start("--appendonly", "yes")
    lines = list(dump_lines(copy))
    process.kill()
    process.wait()
    return lines


def main() -> None:
    step, host, port = sys.argv[1:]
    try:
        server = Server(host, int(port), timeout=30)
        lines = list(dump_lines(server)) if step == "dump" else \
            restored_lines(server, step == "rewritten-log")
    except (ConnectionError, socket.timeout) as error:
        leave(NOT_READY, error)
    except ServerError as refusal:
        waits = ("LOADING", "MASTERDOWN", "CLUSTERDOWN", "BUSY", "ERR Background save")
        leave(NOT_READY if str(refusal).startswith(waits) else 1, refusal)
    print("\n".join(map(json.dumps, lines)))


if __name__ == "__main__":
    main()
