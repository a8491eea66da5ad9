"""On etcd: a listing has every object that was put before it, and none that was deleted."""
import json
from base64 import b64decode, b64encode
from typing import Any
from urllib.request import urlopen

from cleave_workload import Anomalies, History, Ops, Store, Thread, Workload, anomaly, op


class Client:
    def __init__(self, store: Store) -> None:
        self.url, self.local = store.url, bool(store.serializable)  # the target's --serializable

    def _ask(self, what: str, keys: dict[str, str], **more: bool) -> Any:
        body = {name: b64encode(key.encode()).decode() for name, key in keys.items()}
        return json.load(urlopen(f"{self.url}/v3/kv/{what}", json.dumps(body | more).encode()))

    def put(self, folder: str, name: int) -> None:
        self._ask("put", {"key": f"{folder}/{name}"})

    def delete(self, folder: str, name: int) -> None:
        self._ask("deleterange", {"key": f"{folder}/{name}"})

    def scan(self, folder: str, _: None) -> set[int]:
        found = self._ask("range", {"key": f"{folder}/", "range_end": f"{folder}0"},
                          serializable=self.local)
        return {int(b64decode(kv["key"]).split(b"/")[-1]) for kv in found.get("kvs", [])}


class Listing(Workload):
    reads = ["scan"]

    def ops(self, t: Thread) -> Ops:
        for _ in range(4):
            put = yield op("put", t.unique())
            yield op("scan")
            if put.ok and t.choice([True, False]):
                yield op("delete", put.value)
                yield op("scan")

    def check(self, h: History) -> Anomalies:
        for scan in h.ok("scan"):
            doomed = {delete.value for delete in h.maybe("delete") if not scan.before(delete)}
            for put in h.ok("put"):
                if put.before(scan) and put.value not in doomed | set(scan.result):
                    yield anomaly("unlisted", f"Object {put.value} was put, and a later listing "
                                  "lacks it.", put, scan)
            for delete in h.ok("delete"):
                if delete.before(scan) and delete.value in scan.result:
                    yield anomaly("undead", f"Object {delete.value} was deleted, and a later "
                                  "listing has it.", delete, scan)
