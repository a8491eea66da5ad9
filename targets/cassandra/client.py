"""All clients of Cassandra. README.md explains the settings and the errors."""
from __future__ import annotations

import os
from typing import Any

from cassandra import ConsistencyLevel, RequestExecutionException, Unavailable, WriteTimeout
from cleave_client import Fail, Unknown, seconds_left, serve_all
from coordinator import Coordinator, Row
from schema import TABLE

MODE, READ, WRITE, BATCH = (os.environ[name] for name in ("MODE", "READ", "WRITE", "BATCH"))
SERIAL = MODE != "plain"
# Nothing writes this column, so the condition only sends a write through Paxos.
ALWAYS = "never = null"


class Client:
    def __init__(self, words: list[str]) -> None:
        host, port, index = words
        self.node, self.index = Coordinator(host, port), int(index)

    def close(self) -> None:
        self.node.close()

    def select(self, columns: str, where: str) -> list[Row]:
        try:
            return self.node.run(f"SELECT {columns} FROM {TABLE} WHERE {where}",
                                 "SERIAL" if SERIAL else READ, seconds_left())
        except RequestExecutionException as error:
            raise Fail("temporarily-unavailable", error) from None

    def change(self, text: str, paxos: bool = False) -> list[Row]:
        try:
            return self.node.run(text, WRITE, seconds_left())
        except Unavailable as error:
            # The coordinator sends one partition before it checks the replicas of the next.
            if text.startswith("BEGIN UNLOGGED BATCH"):
                raise Unknown("crash", error) from None
            # At the level of the commit, Paxos may have chosen the value already.
            chosen = paxos and error.consistency != ConsistencyLevel.SERIAL
            if MODE == "accord" or (chosen and os.environ["UNAVAILABLE"] == "by-level"):
                raise Unknown("crash", error) from None
            raise Fail("temporarily-unavailable", error) from None
        except WriteTimeout as error:
            raise Unknown("next-read-decides" if paxos else "timeout", error) from None
        except RequestExecutionException as error:
            raise Unknown("crash", error) from None

    def put(self, text: str) -> None:
        self.change(f"{text} IF {ALWAYS}" if MODE == "lwt" else text, paxos=MODE == "lwt")


class Register(Client):
    def read(self, key: str, _: None) -> Any:
        rows = self.select("v", f"p = '{key}'")
        return rows[0]["v"] if rows else None

    def write(self, key: str, value: int) -> None:
        self.put(f"UPDATE {TABLE} SET v = {value} WHERE p = '{key}'")

    def delete(self, key: str, _: None) -> None:
        self.put(f"DELETE FROM {TABLE} WHERE p = '{key}'")

    def cas(self, key: str, values: list[int | None]) -> None:
        old, new = ("null" if value is None else value for value in values)
        [row] = self.change(f"UPDATE {TABLE} SET v = {new} WHERE p = '{key}' IF v = {old}", True)
        if not row["[applied]"]:
            raise Fail("mismatch", observed=row.get("v"))


class Set(Client):
    """Paxos covers one partition. Otherwise the set is spread over the ring.

    A batch adds an element to two copies of the set, and neighbouring nodes read different copies.
    So a torn batch is a divergence.
    """
    PARTS = 1 if SERIAL else 8
    COPIES = 1 if SERIAL or BATCH == "none" else 2

    def add(self, _: None, value: int) -> None:
        part = value % self.PARTS
        updates = [f"UPDATE {TABLE} SET v = {value} WHERE p = '{copy}-{part}' AND k = {value}"
                   for copy in range(self.COPIES)]
        kind = "UNLOGGED BATCH" if BATCH == "unlogged" else "BATCH"
        self.put(f"BEGIN {kind} {'; '.join(updates)} APPLY BATCH" if updates[1:] else updates[0])

    def read(self, *_: None) -> list[int]:
        parts = ",".join(f"'{self.index % self.COPIES}-{part}'" for part in range(self.PARTS))
        return [row["v"] for row in self.select("v", f"p IN ({parts})")]


class Counter(Client):
    def add(self, _: None, value: int) -> None:
        self.change(f"UPDATE {TABLE} SET v = v + {value} WHERE p = 'sum'")

    def read(self, *_: None) -> Any:
        return sum(row["v"] for row in self.select("v", "p = 'sum'"))


class Append(Client):
    def by_accord(self, reads: set[str], added: dict[str, list[int]]) -> Row:
        """Each list is a partition."""
        names = ",".join(f"'{key}'" for key in reads)
        text = f"SELECT p, v FROM {TABLE} WHERE p IN ({names}) AND k = '';" if reads else ""
        for key, values in added.items():
            text += f"UPDATE {TABLE} SET v += {values} WHERE p = '{key}' AND k = '';"
        rows = self.change(f"BEGIN TRANSACTION {text} COMMIT TRANSACTION")
        return {row["p"]: row["v"] for row in rows}

    def by_paxos(self, reads: set[str], added: dict[str, list[int]]) -> Row:
        """All lists share a partition, and the batch checks that what was read is unchanged."""
        names = ",".join(f"'{key}'" for key in reads)
        rows = self.select("k, v", f"p = 'all' AND k IN ({names})") if reads else []
        lists = {row["k"]: row["v"] for row in rows}
        text = ""
        for key in {*reads, *added}:
            update = f"v = v + {added[key]}" if key in added else ALWAYS
            unchanged = f"v = {lists.get(key) or 'null'}" if key in reads else ALWAYS
            text += f"UPDATE {TABLE} SET {update} WHERE p = 'all' AND k = '{key}' IF {unchanged};"
        if added and not self.change(f"BEGIN BATCH {text} APPLY BATCH", True)[0]["[applied]"]:
            raise Fail("conflict")
        return lists

    def txn(self, _: None, steps: list[list[Any]]) -> list[list[Any]]:
        added: dict[str, list[int]] = {}
        for f, key, value in steps:
            if f == "append":
                added.setdefault(str(key), []).append(value)
        commit = self.by_accord if MODE == "accord" else self.by_paxos
        lists = commit({str(key) for f, key, _ in steps if f == "r"}, added)
        done = []
        for f, key, value in steps:
            if f == "append":
                lists[str(key)] = (lists.get(str(key)) or []) + [value]
            done.append([f, key, lists.get(str(key)) if f == "r" else value])
        return done


CLIENTS = {"register": Register, "set": Set, "counter": Counter, "append": Append}
serve_all(CLIENTS[os.environ["DATA_TYPE"]])
