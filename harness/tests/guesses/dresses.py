"""Random histories of a key-value store, written as the programs of different users would."""
import csv
import io
import json
from random import Random
from typing import Any

Record = dict[str, Any]
FIELDS = ["client", "op", "key", "value", "expected", "result", "applied", "found", "error",
          "start", "end"]
INPUT, OUTPUT = ["op", "key", "value", "expected"], ["result", "applied", "found", "error"]
ABSENT: list[Record] = [  # how a read may say that it found no key
    {"result": 0}, {"result": 0, "found": False}, {"result": -1}, {"result": "NOT_FOUND"},
    {"result": "<nil>"}, {"error": "ENOENT"}, {"error": "no such key"}, {"error": "not found"}]


def operations(random: Random) -> list[Record]:
    """Each takes effect inside its interval. In half of the histories, one answer is changed."""
    store: dict[str, int] = {}
    records = []
    for i in range(random.randint(6, 16)):
        key, f = random.choice("xy"), random.choice(["get", "get", "put", "put", "cas", "delete"])
        old = store.get(key)
        record = {"client": i % 3, "op": f, "key": key, "start": 10 * i + 20 - random.randint(0, 9),
                  "end": 10 * i + 20 + random.randint(0, 9)}
        if f in ("put", "cas"):
            record["value"] = i + 1
        if f == "cas":
            record["expected"] = old if old and random.random() < 0.6 else random.randint(1, 16)
            record["applied"] = record["expected"] == old
        if f == "get":
            record["result"] = old
        if f == "delete":
            record["found"] = store.pop(key, None) is not None
        if f == "put" and random.random() < 0.15:
            record["error"] = "context deadline exceeded"
        if record.get("applied", f == "put") and ("error" not in record or random.random() < 0.5):
            store[key] = i + 1
        records.append(record)
    answers = [(r, name) for r in records for name in ("result", "applied", "found") if name in r]
    if answers and random.random() < 0.5:
        record, name = random.choice(answers)
        values = [None, *(r["value"] for r in records if "value" in r)]
        record[name] = random.choice(values) if name == "result" else not record[name]
    return records


def as_events(records: list[Record]) -> str:
    """Cleave's own format, which leaves nothing to guess."""
    events = []
    for i, r in enumerate(records):
        value = [r["expected"], r["value"]] if r["op"] == "cas" else r.get("value")
        call = {"process": i, "type": "invoke", "f": r["op"], "key": r["key"], "value": value}
        end = call | {"type": "info" if "error" in r else "ok"}
        if r["op"] in ("get", "delete"):
            end["value"] = int(r["found"]) if "found" in r else r["result"]
        if r.get("applied") is False:
            end |= {"type": "fail", "error": "mismatch"}
        events += [(r["start"], 0, call), (r["end"], 1, end)]
    return "".join(json.dumps(e) + "\n" for *_, e in sorted(events, key=lambda e: e[:2]))


def changed_events(random: Random, text: str) -> str:
    """Moves the key or the results of events to other fields, and adds a field of no meaning."""
    events = [json.loads(line) for line in text.splitlines()]
    key = random.choice(["key", "key", "path", "bucket"])
    result = random.choice(["value", "value", "value", "result", "ret", "Wert"])
    echo, extra = random.random() < 0.5, random.choice(["run", "region", "token", "cost"])
    for e in events:
        e[key] = e.pop("key")
        if key == "bucket":
            e["key"] = "k"
        if e["type"] == "ok" and e["f"] in ("get", "delete"):
            e[result] = e.pop("value")
            if echo:
                e.setdefault("value", None)
        e[extra] = {"run": "r7", "region": e["process"] % 2, "token": f"t{e['process']}",
                    "cost": random.random()}[extra]
    return "".join(json.dumps(dict(random.sample(list(e.items()), len(e)))) + "\n" for e in events)


def changed(random: Random, records: list[Record], form: str) -> list[Record]:
    """Renames, adds and omits fields. The records still say what happened, if one knows how."""
    records = [dict(r) for r in records]
    if random.random() < 0.5:
        absent = random.choice(ABSENT)
        for r in records:
            if r["op"] == "get":
                r |= absent if r["result"] is None else {"found": True} if "found" in absent else {}
    if random.random() < 0.3:
        name = random.choice(["latency_ms", "run", "region", "token", "size"])
        for r in records:
            r[name] = {"latency_ms": random.random(), "run": "r7", "size": random.randint(0, 3),
                       "region": random.choice(["east", "west"]),
                       "token": f"t{random.getrandbits(40)}"}[name]
    if random.random() < 0.15:  # The key gets two parts, of which the usual one tells nothing.
        for r in records:
            r["bucket"], r["key"] = r["key"], "k"
    if random.random() < 0.4:
        old, new = random.choice(FIELDS), random.choice(["path", "rc", "what", "Wert"])
        records = [{new if name == old else name: v for name, v in r.items()} for r in records]
    # Go's omitempty. A flag that is never true would vanish without a trace.
    flags = {(r.get("op"), name, v) for r in records for name, v in r.items() if type(v) is bool}
    if random.random() < 0.5 and all((f, name, True) in flags for f, name, _ in flags):
        records = [{name: v for name, v in r.items() if v} for r in records]
    elif random.random() < 0.2 and form != "structs":  # Go never omits true.
        flagged = [r for r in records if "applied" in r]
        if len(flagged) > 1 and sum(r["applied"] for r in flagged) > 1:
            del random.choice(flagged)["applied"]
    return records


def written(random: Random, records: list[Record], form: str) -> str:
    """As CSV, as flat JSON or as Porcupine's structs, with records and fields in any order."""
    records = random.sample(records, len(records))
    if form == "csv":
        names = sorted({name for r in records for name in r})
        text = io.StringIO()
        table = csv.DictWriter(text, random.sample(names, len(names)))
        table.writeheader()
        table.writerows(records)
        return text.getvalue()
    records = [dict(random.sample(list(r.items()), len(r))) for r in records]
    if form == "structs":
        records = [{name: v for name, v in r.items() if name not in INPUT + OUTPUT}
                   | {"Input": {name: v for name, v in r.items() if name in INPUT},
                      "Output": {name: v for name, v in r.items() if name in OUTPUT}}
                   for r in records]
    return "".join(json.dumps(r) + "\n" for r in records)
