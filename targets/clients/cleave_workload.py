"""What a workload for Cleave is written with. See docs/your-own-workload.md.

Cleave runs such a file with cleave_workload_host.py, which speaks the protocol.
"""
from __future__ import annotations

import enum
import math
import numbers
import os
import random
import sys
from typing import Any, Collection, Dict, Generator, Iterator, Sequence

from cleave_client import Fail, Unknown, seconds_left

__all__ = ["Anomalies", "BARRIER", "Fail", "History", "ILLEGAL", "Operation", "Ops", "Store",
           "Thread", "Unknown", "Workload", "anomaly", "op", "seconds_left", "sleep"]


class Mistake(BaseException):
    """The workload has misused this module. It is no Exception, so that nobody catches it."""


class Workload:
    """A file has one subclass, with `ops`, perhaps `final`, and either `check` or `step`."""

    threads: int | None = None  # that work on one key; by default 5
    keyed = True  # False: operations have no key, and the check sees the whole history at once
    shared: Any = []  # each key begins with a copy as Thread.shared
    reads: Collection[str] = ("read", "get")  # the functions that change nothing
    data_type: str | None = None  # of the target's own client, if the file has no Client
    refusals: Collection[str] = ()  # the errors of failed operations that `step` gets
    by_process = False  # whether `step` gets Operation.process
    settings: dict[str, Any] = {}  # what --set may change, if it is a Settings


# It is not in __all__, so that `import *` hides no class of an older workload.
class Settings(Dict[str, Any]):
    """Settings(batch=[1, 10], table="orders") declares what --set may change. A list has the
    allowed values, the default first. When the workload runs, each has its chosen value."""


class Request:
    """What a generator yields."""

    def __init__(self, **fields: Any) -> None:
        self.fields = fields


class _Illegal:
    def __repr__(self) -> str:
        return "ILLEGAL"


BARRIER = Request(barrier=True)  # waits for the other threads of the key
ILLEGAL: Any = _Illegal()  # what `step` returns for an operation that cannot happen in its state

# The host sets and reads these.
offered: list[str] | None = None
undelivered: dict[Anomaly, str] = {}


def plain(value: Any) -> Any:
    """The value as JSON can hold it. Drivers return tuples, sets, bytes, decimals and dates."""
    if value is None or type(value) in (int, str, bool):
        return value
    if isinstance(value, enum.Enum):
        return plain(value.value)
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, dict):
        return {str(plain(key)): plain(item) for key, item in value.items()}
    if isinstance(value, (set, frozenset)):
        return sorted(map(plain, value), key=lambda v: (0, v) if type(v) is int else (1, str(v)))
    if isinstance(value, (bytes, bytearray, memoryview)):
        return bytes(value).decode(errors="backslashreplace")
    number: Any = value
    if isinstance(value, numbers.Number) and math.isfinite(number):
        return int(number) if not isinstance(value, float) and number % 1 == 0 else float(number)
    if hasattr(value, "isoformat"):
        return value.isoformat()
    if isinstance(value, str) or type(value).__name__ == "UUID":
        return str(value)
    raise Mistake(f"{value!r:.80} cannot be written as JSON: use numbers, strings, lists and dicts")


def _same(result: Any, value: Any) -> bool:
    """Whether a recorded result is this value. JSON has a set as a list, in any order."""
    if result == value:
        return True
    if isinstance(value, dict):
        named = {str(plain(key)): item for key, item in value.items()}
        return (isinstance(result, dict) and result.keys() == named.keys()
                and all(_same_part(result[key], item) for key, item in named.items()))
    if not isinstance(value, (list, tuple, set, frozenset)):
        return False
    if not isinstance(result, list) or len(result) != len(value):
        return False
    if isinstance(value, (list, tuple)):
        return all(map(_same_part, result, value))
    scalars = {item for item in result if not isinstance(item, (list, dict))}
    others = [item for item in result if isinstance(item, (list, dict))]
    for member in value:
        if isinstance(member, (tuple, frozenset)):
            at = next((i for i, item in enumerate(others) if _same(item, member)), None)
            if at is None:
                return False
            del others[at]
        elif member not in scalars and plain(member) not in scalars:
            return False
    return True


def _same_part(result: Any, value: Any) -> bool:
    compound = isinstance(value, (list, tuple, set, frozenset, dict))
    try:
        return _same(result, value) or (not compound and bool(result == plain(value)))
    except Mistake:
        return False  # No result can be a value that JSON cannot hold.


def op(f: str, value: Any = None) -> Request:
    """An operation on the thread's key. Yield it to get the completed Operation back."""
    if not isinstance(f, str) or not f:
        raise Mistake(f'op() takes the name of a function first, such as "read", not {f!r:.80}')
    if offered is not None and f not in offered:
        raise Mistake(f"the client has no function '{f}', only {', '.join(offered) or 'none'}. "
                      "A class Client in this file can have any function")
    return Request(f=f, value=plain(value))


def sleep(seconds: float) -> Request:
    """Yield it to let this thread wait while the others go on."""
    return Request(sleep_ms=max(0.0, seconds * 1000))


class Operation:
    """An operation with its outcome. `type` is "ok", "fail" or "info"."""

    f: str
    value: Any
    type: str
    ok: bool
    result: Any  # what it returned, or what a failure observed
    error: str | None = None
    key: Any
    # A check function also gets these. `call` and `ret` are positions in the history.
    id: int
    process: int
    node: str
    call: int
    ret: float  # infinite for an info, which may take effect at any later time
    start: float  # seconds
    end: float
    final: bool

    def __init__(self, fields: dict[str, Any]) -> None:
        self.__dict__ = fields
        self.ok = fields["type"] == "ok"

    def before(self, other: Operation) -> bool:
        """Whether this one had returned before the other was called."""
        return self.ret < other.call

    def returned(self, value: Any) -> bool:
        """Whether it may have returned this value. That is true if nobody knows its result."""
        return "result" not in self.__dict__ or _same(self.result, value)

    def __bool__(self) -> bool:
        raise Mistake("an operation is neither true nor false: ask for its .ok or its .result")

    def __repr__(self) -> str:
        value = "" if self.value is None else f" {self.value!r}"
        result = self.__dict__.get("result")
        outcome = f" ({self.type})" if not self.ok else "" if result is None else f" = {result!r}"
        return f"{self.f}{value}{outcome}"


class Thread:
    """One thread on one key. All choices come from the run's seed."""

    _count = 0

    def __init__(self, key: Any, index: int, threads: int, seed: int, shared: Any) -> None:
        self.key = key
        self.index = index  # from 0, among the threads of the key
        self.threads = threads
        self.random = random.Random(seed)
        self._shared = shared

    @property
    def shared(self) -> Any:
        """What the threads of the key have in common: a list, unless the workload says more."""
        return self._shared[0]

    @shared.setter
    def shared(self, value: Any) -> None:
        self._shared[0] = value

    def choice(self, items: Sequence[Any]) -> Any:
        return self.random.choice(items)

    def randint(self, least: int, most: int) -> int:
        return self.random.randint(least, most)

    def unique(self) -> int:
        """A number from 1 that no other call in this run gets."""
        Thread._count += 1
        return Thread._count


class History(list[Operation]):
    """The operations of one key, in the order of their calls."""

    def __init__(self, key: Any, operations: list[Operation]) -> None:
        super().__init__(operations)
        self.key = key
        self.asked: set[str] = set()  # A misspelt name must not make a check pass.

    def _select(self, f: str | None, *types: str) -> list[Operation]:
        if f is not None:
            self.asked.add(f)
        return [o for o in self if o.type in types and f in (None, o.f)]

    def ok(self, f: str | None = None) -> list[Operation]:
        """Those that happened."""
        return self._select(f, "ok")

    def maybe(self, f: str | None = None) -> list[Operation]:
        """Those that happened, or may have."""
        return self._select(f, "ok", "info")

    def failed(self, f: str | None = None, error: str | None = None) -> list[Operation]:
        """Those that certainly did not happen."""
        return [o for o in self._select(f, "fail") if error in (None, o.error)]


class Anomaly:
    def __init__(self, name: str, text: str, operations: list[Operation]) -> None:
        self.fields = {"name": name, "text": text, "ops": [o.id for o in operations]}


def anomaly(name: str, *evidence: str | Operation) -> Anomaly:
    """A violation: its name, a sentence that says what happened, and the operations to show."""
    if not isinstance(name, str) or not name:
        raise Mistake('anomaly() takes a name first, such as "lost-write"')
    parts: list[Any] = []
    for part in evidence:
        parts += part if isinstance(part, (list, tuple, set)) else [part]
    for part in parts:
        if not isinstance(part, str) and not (isinstance(part, Operation) and hasattr(part, "id")):
            raise Mistake(f"anomaly() takes a sentence and operations of the history, not "
                          f"{part!r:.80}")
    found = Anomaly(name, "\n".join(part for part in parts if isinstance(part, str)),
                    [part for part in parts if isinstance(part, Operation)])
    caller = sys._getframe(1)
    undelivered[found] = f"{caller.f_code.co_filename}:{caller.f_lineno}"
    return found


class Store:
    """How a client reaches its node: host, port, url, prefix, the target's options, and more."""

    settings: dict[str, Any] = {}  # those of the workload

    def __getattr__(self, name: str) -> Any:
        value = os.environ.get("STORE_" + name.upper())
        if value is None:
            known = sorted(key[6:].lower() for key in os.environ if key.startswith("STORE_"))
            raise AttributeError(f"this store has no '{name}', only {', '.join(known)}")
        return int(value) if name.endswith("port") and value.isdigit() else value


Ops = Generator[Request, Operation, None]
Anomalies = Iterator[Anomaly]
