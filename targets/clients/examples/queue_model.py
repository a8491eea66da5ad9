"""A first-in, first-out queue as a sequential model: cleave check --model queue_model.py FILE."""
from typing import Any

from cleave_workload import ILLEGAL, Operation, Workload


class Queue(Workload):
    initial = ()
    refusals = ["empty"]

    def step(self, state: tuple[Any, ...], op: Operation) -> Any:
        if op.f == "enqueue":
            return (*state, op.value)
        if op.error == "empty":
            return ILLEGAL if state else state
        return state[1:] if state and op.returned(state[0]) else ILLEGAL
