"""On any target with the data type wr: a write sets all cells of a row, so none sees them mixed."""
from cleave_workload import Anomalies, History, Ops, Thread, Workload, anomaly, op

CELLS = ["k0", "k1", "k2"]


class WriteIsolation(Workload):
    data_type = "wr"

    def ops(self, t: Thread) -> Ops:
        while True:
            value = t.unique()
            yield op("txn", [["w", cell, value] for cell in CELLS] if t.index < 2 else
                     [["r", cell, None] for cell in CELLS])

    def check(self, h: History) -> Anomalies:
        writes = {txn.value[0][2]: txn for txn in h.maybe("txn") if txn.value[0][0] == "w"}
        for read in (txn for txn in h.ok("txn") if txn.value[0][0] == "r"):
            seen = [value for _, _, value in read.result]
            if len(set(seen)) > 1:
                yield anomaly("mixed-row", f"A read saw the cells {seen}, but every write gives "
                              "them one value.", read, *(writes[v] for v in seen if v in writes))
