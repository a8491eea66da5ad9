"""On mariadb, mysql or galera: a transaction that reads a row twice must see the same name."""
import pymysql

from cleave_workload import Anomalies, History, Ops, Store, Thread, Workload, anomaly, op


class Client:
    def __init__(self, store: Store) -> None:
        self.sql = pymysql.connect(host=store.host, port=store.port, user=store.user,
                                   password=store.password, database=store.database,
                                   autocommit=True).cursor()
        self.sql.execute(f"SET SESSION TRANSACTION ISOLATION LEVEL {store.isolation}")

    def setup(self) -> None:
        self.sql.execute("CREATE TABLE people (id varchar(20) PRIMARY KEY, name int)")

    def rename(self, person: str, name: int) -> None:
        self.sql.execute("REPLACE INTO people VALUES (%s, %s)", [person, name])

    def read(self, person: str, _: None) -> list[object]:
        self.sql.execute("BEGIN")
        names: list[object] = []
        for _i in range(2):
            self.sql.execute("SELECT max(name) FROM people WHERE id = %s", [person])
            names += self.sql.fetchall()[0]
        self.sql.execute("COMMIT")
        return names


class RepeatableRead(Workload):
    def ops(self, t: Thread) -> Ops:
        for _ in range(20):
            yield op("rename", t.unique()) if t.index < 2 else op("read")

    def check(self, h: History) -> Anomalies:
        for read in (read for read in h.ok("read") if read.result[0] != read.result[1]):
            text = "One transaction read the name {}, and then {}.".format(*read.result)
            causes = [rename for rename in h.maybe("rename") if rename.value in read.result]
            yield anomaly("nonrepeatable-read", text, *causes, read)
