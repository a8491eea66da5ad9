"""faulty_store.py MISTAKE: a client that is its own store, and makes one mistake or "none"."""
import sys
from operator import itemgetter
from typing import Any

from cleave_client import serve

mistake = sys.argv[1]
data: dict[str, Any] = {}


class Store:
    def read(self, key: str, _: None) -> Any:
        return data.get(key, [] if sys.argv[2] == "monotonic" else None)

    def write(self, key: str, value: Any) -> None:
        if mistake == "tears" and key in data:
            value = value[:512] + data[key][512:]
        if mistake != "drops-first" or value != 1:
            data[key] = value

    def delete(self, key: str, _: None) -> None:
        if mistake != "keeps":
            data.pop(key, None)

    def txn(self, _: None, micros: list[Any]) -> list[Any]:
        for micro in micros:
            if micro[0] == "w":
                self.write(micro[1], micro[2])
            micro[2] = data.get(micro[1])
        return micros

    def generate(self, *_: None) -> int:
        data["id"] = data.get("id", 0) + 1
        return int(data["id"] % 50 if mistake == "wraps" else data["id"])

    def add(self, key: str, _: None) -> list[int]:
        rows = data.get(key, [])
        row = [len(rows) + 1, self.generate()]
        data[key] = sorted([*rows, row], key=itemgetter(1))
        return row


serve(Store)
