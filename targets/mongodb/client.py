"""client.py SERVER INTERFACE W READ TXN_READ: a client of MongoDB.

It uses the server that its own node takes for the primary, like an application on that side of a
partition. The driver's own discovery would see both sides. A router finds the primaries by itself.
"""
import functools
import sys
from typing import Any

from cleave_access import SERVER, node_at
from cleave_client import Fail, serve
from connection import COLLECTION, DATABASE, DIRECT, connect
from pymongo.errors import DuplicateKeyError, PyMongoError
from pymongo.read_concern import ReadConcern

home, interface, w, read_level, txn_level = sys.argv[1:]
home = SERVER or home
WRITE_CONFLICT = 112


@functools.cache
def server(address: str) -> Any:
    return connect([address], directConnection=True, retryWrites=False, retryReads=False,
                   w=1 if w == "1" else w, serverSelectionTimeoutMS=5000 if SERVER else 700)


def assign(value: int) -> object:
    """Without the counter, a deposed primary could acknowledge a write of the value that it has."""
    return {"$set": {"v": value}, "$inc": {"writes": 1}}


class Client:
    def __init__(self) -> None:
        hello = server(home).admin.command("hello")
        primary = home if DIRECT or hello.get("msg") == "isdbgrid" else hello.get("primary")
        if not primary or not server(primary).admin.command("hello")["isWritablePrimary"]:
            raise Fail("temporarily-unavailable", "no primary")
        self.server, self.data = server(primary), server(primary)[DATABASE][COLLECTION]
        self.served_by = node_at(primary)

    def close(self) -> None:
        """After faults, a pooled connection can refuse all sessions. So the pool goes too."""
        server.cache_clear()
        self.server.close()

    def read(self, key: str, _: None) -> object:
        # With find() on a direct connection, the driver would allow a secondary to answer.
        cursor = self.server[DATABASE].command({
            "find": COLLECTION, "filter": {} if interface == "set" else {"_id": key},
            "batchSize": 10**7, "readConcern": {"level": read_level},
            "$readPreference": {"mode": "primary"}})["cursor"]
        if cursor["id"]:
            raise Fail("abort", "the set does not fit into one reply")
        values = [document["v"] for document in cursor["firstBatch"]]
        if interface == "set":
            return values
        return values[0] if values else None

    def add(self, _: None, value: int) -> None:
        self.data.insert_one({"v": value})

    def write(self, key: str, value: int) -> None:
        self.data.update_one({"_id": key}, assign(value), upsert=True)

    def cas(self, key: str, value: list[Any]) -> None:
        if value[0] is None:
            try:
                self.data.insert_one({"_id": key, "v": value[1]})
            except DuplicateKeyError:
                raise Fail("conflict") from None
        elif not self.data.update_one({"_id": key, "v": value[0]}, assign(value[1])).matched_count:
            raise Fail("conflict")  # An update that changes nothing is no linearizable read.

    def step(self, session: Any, f: str, key: object, value: object) -> list[object]:
        if f == "r":
            return [f, key, (self.data.find_one({"_id": key}, session=session) or {}).get("v")]
        self.data.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True, session=session)
        return [f, key, value]

    def txn(self, _: None, steps: list[Any]) -> object:
        with self.server.start_session(causal_consistency=False) as session:
            session.start_transaction(ReadConcern(txn_level))
            try:
                done = [self.step(session, *step) for step in steps]
            except PyMongoError as error:  # No commit is ever sent.
                if getattr(error, "code", None) == WRITE_CONFLICT:
                    raise Fail("conflict")
                raise Fail("abort", error, reconnect=True)
            session.commit_transaction()
        return done


serve(Client)
