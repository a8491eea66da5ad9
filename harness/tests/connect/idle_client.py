"""A workload with its own client, which needs no driver because it never connects."""
from cleave_workload import Anomalies, History, Ops, Store, Thread, Workload, op


class Client:
    def __init__(self, store: Store) -> None:
        self.database = store.database

    def read(self, key: str, _: None) -> str:
        return str(self.database)


class Idle(Workload):
    def ops(self, t: Thread) -> Ops:
        yield op("read")

    def check(self, h: History) -> Anomalies:
        yield from ()
