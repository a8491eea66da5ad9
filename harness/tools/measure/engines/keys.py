"""keys.py ENGINE setup|run|check DIR [LINES]: one workload and one check for several engines.

A life makes ten commits, two compactions and one reopening. Commit N sets the key "n" to N, so the
check can compute all that the store must hold. PRAGMAS has settings for the engines with SQL.
"""
import os
import sys
from importlib import import_module

Pairs = dict[str, str]


class Sqlite:
    compaction = "VACUUM"

    def __init__(self, folder: str) -> None:
        self.connect(folder + "/db")
        for pragma in os.environ.get("PRAGMAS", "").split():
            self.query("PRAGMA " + pragma)
        self.query("CREATE TABLE IF NOT EXISTS kv (k TEXT, v TEXT)")

    def connect(self, file: str) -> None:
        self.db = import_module("sqlite3").connect(file, isolation_level=None)

    def query(self, sql: str) -> list[tuple[str, str]]:
        cursor = self.db.cursor()
        cursor.execute(sql)
        return list(cursor.fetchall())

    def commit(self, puts: Pairs, gone: str) -> None:
        self.query("BEGIN")
        for key in [*puts, gone]:
            self.query(f"DELETE FROM kv WHERE k = '{key}'")
        for key, value in puts.items():
            self.query(f"INSERT INTO kv VALUES ('{key}', '{value}')")
        self.query("COMMIT")

    def read(self) -> list[tuple[str, str]]:
        return self.query("SELECT k, v FROM kv")

    def compact(self) -> None:
        self.query(self.compaction)


class Turso(Sqlite):
    compaction = "PRAGMA wal_checkpoint(TRUNCATE)"

    def connect(self, file: str) -> None:
        self.db = import_module("turso").connect(file, isolation_level=None)


class EarlyTurso(Sqlite):
    """It begins its transactions by itself, and has no explicit checkpoints."""

    def connect(self, file: str) -> None:
        self.db = import_module("turso").connect(file)

    def query(self, sql: str) -> list[tuple[str, str]]:
        if sql == "COMMIT":
            self.db.commit()
        return [] if sql in ("BEGIN", "COMMIT", self.compaction) else super().query(sql)


class Duckdb(Sqlite):
    compaction = "CHECKPOINT"

    def connect(self, file: str) -> None:
        settings = {"autoinstall_known_extensions": False}
        self.db = import_module("duckdb").connect(file, config=settings)

    def query(self, sql: str) -> list[tuple[str, str]]:
        return list(self.db.execute(sql).fetchall())


class Lmdb:
    def __init__(self, folder: str) -> None:
        self.db = import_module("lmdb").open(folder, map_size=64 << 20)

    def commit(self, puts: Pairs, gone: str) -> None:
        with self.db.begin(write=True) as transaction:
            for key, value in puts.items():
                transaction.put(key.encode(), value.encode())
            transaction.delete(gone.encode())

    def read(self) -> list[tuple[str, str]]:
        with self.db.begin() as transaction:
            return [(key.decode(), value.decode()) for key, value in transaction.cursor()]

    def compact(self) -> None:
        """LMDB reuses its pages, and needs no compaction."""


class Leveldb:
    def __init__(self, folder: str) -> None:
        self.db = import_module("plyvel").DB(folder, create_if_missing=True,
                                             write_buffer_size=65536)

    def commit(self, puts: Pairs, gone: str) -> None:
        with self.db.write_batch(sync=True, transaction=True) as batch:
            for key, value in puts.items():
                batch.put(key.encode(), value.encode())
            batch.delete(gone.encode())

    def read(self) -> list[tuple[str, str]]:
        return [(key.decode(), value.decode()) for key, value in self.db]

    def compact(self) -> None:
        self.db.compact_range()


def changes(number: int) -> tuple[Pairs, str]:
    puts = {f"k{(number * 5 + i) % 16}": (f"{number}." * size)[:size]
            for i, size in enumerate((100, 700, 5000))}
    return puts | {"n": str(number)}, f"k{(number * 5 + 9) % 16}"


def check(rows: list[tuple[str, str]], held: int, lines: list[str]) -> None:
    promised = max((int(line.split()[1]) for line in lines), default=0)
    # With this setting, the engine promises only that a commit is atomic.
    if held < promised and "NORMAL" not in os.environ.get("PRAGMAS", ""):
        sys.exit(f"commit {promised} was acknowledged, but the store is at {held}")
    right: Pairs = {}
    for puts, gone in map(changes, range(1, held + 1)):
        right |= puts
        right.pop(gone, None)
    if sorted(rows) != sorted(right.items()):
        sys.exit(f"the store is not as it was after commit {held}")


def main(engine: str, verb: str, folder: str, lines: str = "") -> None:
    store = globals()[engine](folder)
    rows = store.read()
    held = int(dict(rows).get("n", 0))
    if verb == "check":
        with open(lines) as file:
            check(rows, held, file.readlines())
    for step in range(1, 11) if verb == "run" else []:
        store.commit(*changes(held + step))
        print("committed", held + step, flush=True)
        if step % 4 == 0:
            store.compact()
        if step == 6:
            store.db.close()
            del store
            store = globals()[engine](folder)
    store.db.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
