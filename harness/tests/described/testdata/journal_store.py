"""journal_store.py PORT FILE [lazy]: a store of one node. A FILE that ends in .db is SQLite's."""
import os
import sys
from pathlib import Path

from toy_http import listen

FILE, LAZY = Path(sys.argv[2]), "lazy" in sys.argv
FILE.parent.mkdir(parents=True, exist_ok=True)
if FILE.suffix == ".db":
    import sqlite3
    db = sqlite3.connect(FILE, isolation_level=None)
    db.executescript(f"pragma journal_mode=wal; pragma synchronous={'off' if LAZY else 'full'};"
                     "create table if not exists kv(k primary key, v)")
    data = dict(db.execute("select * from kv"))
else:
    journal = FILE.open("a+")
    journal.seek(0)
    data = dict(line.split()[:2] for line in journal if line.endswith(" .\n") and "\0" not in line)
    print(file=journal)  # ends a torn line


def save(key: str, value: str) -> None:
    if FILE.suffix == ".db":
        db.execute("replace into kv values (?, ?)", (key, value))
        return
    print(key, value, ".", file=journal, flush=True)
    if not LAZY:
        os.fsync(journal)


def answer(_: str, path: str, sent: str) -> tuple[int, str]:
    key = path.split("/")[-1]
    if sent:
        save(key, sent)
        data[key] = sent
        return 200, "stored"
    return (200, data[key]) if key in data else (404, "absent")


# What it has recovered may not be durable yet.
for name in [] if LAZY else FILE.parent.glob(FILE.name + "*"):
    os.fsync(os.open(name, os.O_RDONLY))
listen(("", int(sys.argv[1])), answer, threads=False).serve_forever()
