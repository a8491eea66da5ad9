"""Random histories of a register and of a queue, for the tests and the benchmark of user models."""
from __future__ import annotations

import json
from random import Random
from typing import Any, Callable

Event = dict[str, Any]
Call = Callable[[Random, Any], tuple[str, Any]]
Apply = Callable[[Any, str, Any], tuple[Any, Event]]


def register_call(values: int) -> Call:
    def call(random: Random, state: Any) -> tuple[str, Any]:
        new = random.randrange(values)
        old = state if state is not None and random.random() < 0.6 else random.randrange(values)
        return random.choices([("read", None), ("write", new), ("cas", [old, new])], [4, 3, 3])[0]
    return call


def register_apply(state: Any, f: str, value: Any) -> tuple[Any, Event]:
    if f == "read":
        return state, {"value": state}
    if f == "cas" and state != value[0]:
        return state, {"type": "fail", "error": "mismatch"}
    return value if f == "write" else value[1], {}


def queue_call(random: Random, _: Any) -> tuple[str, Any]:
    return random.choice([("enqueue", random.randrange(6)), ("dequeue", None)])


def queue_apply(state: Any, f: str, value: Any) -> tuple[Any, Event]:
    if f == "enqueue":
        return (*(state or ()), value), {}
    if not state:
        return state, {"type": "fail", "error": "empty", "observed": []}
    return state[1:], {"value": state[0]}


def history(random: Random, call: Call, apply: Apply, operations: int, clients: int,
            keys: Callable[[int], Any] = lambda _: None, crash: float = 0, stale: float = 0) -> str:
    """Each operation takes effect between its call and its return. With the chance `stale` it meets
    an earlier state, and with the chance `crash` its outcome is unknown."""
    past: dict[Any, list[Any]] = {}
    open_calls: dict[int, tuple[Event, Event | None]] = {}
    processes, called, events = list(range(clients)), 0, []
    while called < operations or open_calls:
        client = random.randrange(clients)
        if client not in open_calls:
            if called < operations:
                key = keys(called)
                f, value = call(random, past.setdefault(key, [None])[-1])
                events.append({"process": processes[client], "type": "invoke", "f": f,
                               "value": value} | ({} if key is None else {"key": key}))
                open_calls[client] = events[-1], None
                called += 1
            continue
        asked, answer = open_calls.pop(client)
        if random.random() < crash:
            events.append(asked | {"type": "info"})
            processes[client] += clients
        elif answer is not None:
            events.append(asked | {"type": "ok"} | answer)
        else:
            states = past[asked.get("key")]
            met = random.choice(states) if random.random() < stale else states[-1]
            state, answer = apply(met, asked["f"], asked["value"])
            states.append(state)
            open_calls[client] = asked, answer
    return "".join(json.dumps(event) + "\n" for event in events)
