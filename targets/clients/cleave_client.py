"""The loop of a client for Cleave, with its deadlines, reconnections and outcomes.

See docs/your-own-client.md. No operation is ever retried.
"""
from __future__ import annotations

import contextlib
import functools
import gc
import json
import os
import signal
import sys
import time
from typing import Any, Callable, Mapping, TextIO

# Cleave replaces a client that answers late, so the answer must leave before the time is over.
_SHARE_OF_TIMEOUT = 0.85
_CLOSE_SECONDS = 0.1
WITHOUT_VALUE = {"write", "cas", "delete", "add", "enqueue", "transfer", "insert", "alter"}
# The functions of a description's own workloads may return anything, whatever their names.
_OWN_FUNCTIONS = "CLEAVE_OWN_FUNCTIONS" in os.environ
# Mistakes in the client end it. Cleave then shows their traceback instead of blaming the store.
_MISTAKES = (AttributeError, ImportError, NameError, TypeError)

_armed = False
_end = 0.0
_logged: set[type] = set()


class Fail(Exception):
    """The operation did not happen, and never will. `fields` may hold `observed`."""

    def __init__(self, error: str, text: object = "", reconnect: bool = False, **fields: Any):
        super().__init__(error)
        self.answer = {"type": "fail", "error": error, "text": str(text)[:300], **fields}
        self.reconnect = reconnect


class Deadline(BaseException):
    """Interrupts an operation. It is no Exception, so that a driver does not catch it and retry."""


def seconds_left() -> float:
    """The time until the current operation is interrupted."""
    return max(0.0, _end - time.monotonic())


def interrupt_in(seconds: float) -> None:
    """Gives the operation's next step only this long, within the time that is left."""
    # The alarm repeats, because a driver may wait again while it cleans up.
    signal.setitimer(signal.ITIMER_REAL, max(min(seconds, seconds_left()), 0.001), 0.05)


def _interrupt(*_: object) -> None:
    if _armed:
        raise Deadline("no answer in time")


def _within(seconds: float, call: Callable[[], Any]) -> Any:
    global _end, _armed
    _end = time.monotonic() + seconds
    try:
        _armed = True
        interrupt_in(seconds)
        return call()
    finally:
        _armed = False  # An alarm can interrupt any call, even the one that stops the timer.
        signal.setitimer(signal.ITIMER_REAL, 0)


@functools.lru_cache(maxsize=None)
def _event_loop() -> Any:
    import asyncio  # Most clients need not pay for this import.
    return asyncio.new_event_loop()


def awaited(result: Any) -> Any:
    """The result of a function that may be async."""
    if not hasattr(result, "__await__"):
        return result

    async def wait() -> Any:
        return await result

    task = _event_loop().create_task(wait())
    try:
        return _event_loop().run_until_complete(task)
    finally:
        task.cancel()


def _invoke(client: Any, request: dict[str, Any]) -> dict[str, Any]:
    f = request["f"]
    value = awaited(getattr(client, f)(request.get("key"), request.get("value")))
    if f == "cas" and value in (False, 0):
        raise Fail("mismatch")
    # Only the add of `monotonic` brings no value, and returns one.
    silent = f in WITHOUT_VALUE and not (f == "add" and request.get("value") is None)
    return {"type": "ok"} if silent and not _OWN_FUNCTIONS else {"type": "ok", "value": value}


def outcome_of(error: BaseException, sent: bool, definite: Mapping[type, str]) -> dict[str, Any]:
    """The answer after an exception that is no mistake of the client."""
    text = f"{type(error).__name__}: {error}"[:300]
    # A driver may turn the interruption into any error of its own.
    late = isinstance(error, Deadline) or seconds_left() == 0
    # Faults cause timeouts and broken connections all the time, so those need no traceback.
    ordinary = late or isinstance(error, (ConnectionError, EOFError, TimeoutError, *definite))
    if type(error) not in _logged:
        _logged.add(type(error))
        if ordinary:
            print(" ".join(text.split()), file=sys.stderr, flush=True)
        else:
            import traceback  # Most clients need not pay for this import.
            traceback.print_exc()
    if not sent:
        return {"type": "fail", "error": "unreachable", "text": text}
    if late:
        return {"type": "info", "error": "timeout", "text": text}
    for kind, code in definite.items():
        if isinstance(error, kind):
            return {"type": "fail", "error": code, "text": text}
    closed = isinstance(error, (ConnectionError, EOFError))
    return {"type": "info", "error": "connection-closed" if closed else "crash", "text": text}


def serve(connect: Callable[[], Any], definite: Mapping[type, str] | None = None) -> None:
    """Answers requests until the input ends. Call it in the main thread.

    `connect` returns an object with a method (key, value) for each function, and perhaps with
    `close()` and `served_by`. All may be async. `definite` has the error codes of the exceptions
    after which an operation certainly did not happen.
    """
    def outcome(error: BaseException, sent: bool) -> dict[str, Any]:
        if isinstance(error, _MISTAKES) and seconds_left() > 0:
            raise error
        return outcome_of(error, sent, definite or {})

    answer_requests(sys.stdin, reserve_output(), connect, _invoke, outcome)


def reserve_output() -> TextIO:
    """Returns standard output. What anybody prints from now on goes to standard error."""
    answers = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    sys.stdout.flush()
    sys.stdout = sys.stderr
    return answers


def answer_requests(requests: TextIO, answers: TextIO, connect: Callable[[], Any],
                    invoke: Callable[[Any, dict[str, Any]], dict[str, Any]],
                    outcome: Callable[[BaseException, bool], dict[str, Any]]) -> None:
    """The loop of `serve`, which the clients of workloads share."""
    signal.signal(signal.SIGALRM, _interrupt)
    client: Any = None

    def send() -> dict[str, Any]:
        nonlocal client
        if client is None:
            client = awaited(connect())
        return invoke(client, request)

    def close() -> None:
        awaited(client.close())

    if hasattr(gc, "freeze"):  # PyPy lacks it.
        gc.freeze()  # Otherwise each collection below walks through all modules.
    for line in requests:
        request = json.loads(line)
        reconnect = False
        try:
            answer = _within(request["timeout_ms"] / 1000 * _SHARE_OF_TIMEOUT, send)
        except Fail as failure:
            answer, reconnect = failure.answer, failure.reconnect
        except (Exception, Deadline) as error:
            answer, reconnect = outcome(error, client is not None), True
        if isinstance(getattr(client, "served_by", None), str):
            answer["host"] = getattr(client, "served_by")
        if answer["type"] == "info":
            answer["reusable"] = True
        print(json.dumps({"id": request["id"], **answer}), file=answers, flush=True)
        if reconnect and client is not None:
            with contextlib.suppress(Exception, Deadline):
                _within(_CLOSE_SECONDS, close)
            client = None
            gc.collect()  # This closes the sockets that `close` left open.
