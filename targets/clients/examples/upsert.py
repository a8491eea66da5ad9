"""On postgres: of several "insert unless it exists" for one address, only one may insert."""
import psycopg2.errors

from cleave_workload import BARRIER, Anomalies, History, Ops, Store, Thread, Workload, anomaly, op


class Client:
    definite = {psycopg2.errors.SerializationFailure: "conflict"}

    def __init__(self, store: Store) -> None:
        self.db = psycopg2.connect(store.url)
        self.db.autocommit = True
        self.sql = self.db.cursor()

    def setup(self) -> None:
        self.sql.execute("CREATE TABLE users (id int, email text); CREATE INDEX ON users (email)")

    def upsert(self, email: str, user: int) -> str:
        self.sql.execute("INSERT INTO users SELECT %s, %s WHERE NOT EXISTS "
                         "(SELECT FROM users WHERE email = %s)", [user, email, email])
        return "inserted" if self.sql.rowcount else "found"

    def read(self, email: str, _: None) -> list[int]:
        self.sql.execute("SELECT id FROM users WHERE email = %s", [email])
        return [user for user, in self.sql.fetchall()]


class Upsert(Workload):
    def ops(self, t: Thread) -> Ops:
        yield op("upsert", t.unique())
        yield BARRIER
        yield op("read")

    def check(self, h: History) -> Anomalies:
        for read in [read for read in h.ok("read") if len(read.result) > 1][:1]:
            makers = [upsert for upsert in h.maybe("upsert") if upsert.value in read.result]
            yield anomaly("duplicate", f"{len(read.result)} users have one address.", *makers, read)
