"""A register with compare-and-set, as a sequential model. It runs on any target with registers."""
from typing import Any

from cleave_workload import ILLEGAL, Operation, Ops, Thread, Workload, op


class Register(Workload):
    initial = None
    refusals = ["mismatch"]

    def ops(self, t: Thread) -> Ops:
        for _ in range(15):
            seen, new = (yield op("read")), t.unique()
            yield op("cas", [seen.result, new]) if t.randint(0, 2) else op("write", new)

    def step(self, state: Any, op: Operation) -> Any:
        if op.f == "read":
            return state if op.returned(state) else ILLEGAL
        if op.f == "write":
            return op.value
        old, new = op.value
        if op.error == "mismatch":  # Its result is the value that it saw, if the store tells.
            return state if state != old and op.returned(state) else ILLEGAL
        return new if state == old else ILLEGAL
