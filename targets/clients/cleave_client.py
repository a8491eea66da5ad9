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
import threading
import time
from typing import Any, Callable, Iterable, Iterator, Mapping, NamedTuple, TextIO

# Cleave replaces a client that answers late, so the answer must leave before the time is over.
_SHARE_OF_TIMEOUT = 0.85
_CLOSE_SECONDS = 0.1
_ALARMS_OF_BLOCKED_LOOP = 2
# The first connection gets all of this time. A later one gets a multiple of what the last one took,
# so that an attempt which a fault has stalled does not keep a quick driver away for long.
_MOST_CONNECT_SECONDS, _CONNECT_MARGIN = 30.0, 3
WITHOUT_VALUE = {"write", "cas", "delete", "add", "enqueue", "transfer", "insert", "alter"}
# The functions of a description's own workloads may return anything, whatever their names.
_OWN_FUNCTIONS = "CLEAVE_OWN_FUNCTIONS" in os.environ
# Mistakes in the client end it. Cleave then shows their traceback instead of blaming the store.
_MISTAKES = (AttributeError, ImportError, NameError, TypeError)


class _State(threading.local):
    end: float | None = None  # of the operation, under `serve_all`
    news: Any = None  # a queue to the thread that waits for this one, under `serve_all`
    loop: Any = None
    task: Any = None  # that the loop is running
    unheard = 0  # alarms since the loop last ran
    damaged = False  # An interruption may have left the loop or a driver in any state.


state = _State()
_armed = False
_end = 0.0
_logged: set[type] = set()


class Fail(Exception):
    """The operation did not happen, and never will. `fields` may hold `observed`."""

    def __init__(self, error: str, text: object = "", reconnect: bool = False, **fields: Any):
        super().__init__(error)
        self.answer = {"type": "fail", "error": error, "text": str(text)[:300], **fields}
        self.reconnect = reconnect


class Unknown(Fail):
    """The store has answered, and the operation may or may not have happened."""

    def __init__(self, error: str, text: object = "", reconnect: bool = False):
        super().__init__(error, text, reconnect, type="info")


class Deadline(BaseException):
    """Interrupts an operation. It is no Exception, so that a driver does not catch it and retry."""


def seconds_left() -> float:
    """The time until the current operation, or the attempt to connect, is interrupted."""
    return max(0.0, (state.end or _end) - time.monotonic())


def interrupt_in(seconds: float) -> None:
    """Gives the operation's next step only this long, within the time that is left."""
    if state.news:
        state.news.put(("limit", time.monotonic() + min(seconds, seconds_left())))
        return
    # The alarm repeats, because a driver may wait again while it cleans up.
    signal.setitimer(signal.ITIMER_REAL, max(min(seconds, seconds_left()), 0.001), 0.05)


def _cancel(task: Any) -> None:
    state.unheard = 0
    task.cancel()


def _interrupt(*_: object) -> None:
    """An exception could hit the event loop itself, so a task is cancelled unless it blocks."""
    if not _armed:
        return
    if state.task and state.unheard < _ALARMS_OF_BLOCKED_LOOP:
        state.unheard += 1
        state.loop.call_soon_threadsafe(_cancel, state.task)
        return
    state.damaged = state.damaged or bool(state.task)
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


def _event_loop() -> Any:
    import asyncio  # Most clients need not pay for this import.
    state.loop = state.loop or asyncio.new_event_loop()
    return state.loop


def awaited(result: Any) -> Any:
    """The result of a function that may be async."""
    if not hasattr(result, "__await__"):
        return result

    import asyncio
    task = asyncio.ensure_future(result, loop=_event_loop())
    try:
        state.task, state.unheard = task, 0
        return _event_loop().run_until_complete(task)
    except asyncio.CancelledError:
        raise Deadline("no answer in time") from None
    finally:
        state.task = None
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
    answer_requests(sys.stdin, reserve_output(), connect, _invoke,
                    functools.partial(_outcome, definite or {}))


def serve_all(connect: Callable[[list[str]], Any],
              definite: Mapping[type, str] | None = None) -> None:
    """Like `serve`, but for all clients at once. `connect` gets the words of "shared_client"."""
    import cleave_shared  # Most clients need not pay for this import.

    def serve_one(words: list[str], requests: Any, write: Any, within: Any) -> None:
        client = _converse(requests, write, lambda: connect(words), _invoke,
                           functools.partial(_outcome, definite or {}), within)
        _close(client, within)

    _freeze()
    cleave_shared.dispatch(serve_one)


def _outcome(definite: Mapping[type, str], error: BaseException, sent: bool) -> dict[str, Any]:
    if isinstance(error, _MISTAKES) and seconds_left() > 0:
        raise error
    return outcome_of(error, sent, definite)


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
    _freeze()
    _converse(map(_parse, requests), lambda line: print(line, file=answers, flush=True),
              connect, invoke, outcome, _within)


def _parse(line: str) -> Any:
    if line[0].isdigit():
        sys.exit('with "shared_client", call serve_all, and not serve')
    return json.loads(line)


def _freeze() -> None:
    if hasattr(gc, "freeze"):  # PyPy lacks it.
        gc.freeze()  # Otherwise each collection below walks through all modules.


def _close(client: Any, within: Callable[[float, Callable[[], Any]], Any]) -> None:
    with contextlib.suppress(Exception, Deadline):
        within(_CLOSE_SECONDS, lambda: awaited(client.close()))


class _Turn(NamedTuple):
    request: dict[str, Any]
    end: float

    def seconds_left(self) -> float:
        return max(0.0, self.end - time.monotonic())


class _StandIn(threading.Thread):
    """Fails the operations whose time ends while the client connects. The connection itself stays
    on the thread of the operations, as many drivers demand."""

    def __init__(self, turn: _Turn, turns: Iterator[_Turn], write: Callable[[str], None]):
        super().__init__(daemon=True)
        self.turn: _Turn | None = turn
        self.turns, self.write, self.relieved = turns, write, threading.Event()
        self.start()

    def run(self) -> None:
        while self.turn and not self.relieved.wait(self.turn.seconds_left()):
            self.write(json.dumps({"id": self.turn.request["id"], "type": "fail",
                                   "error": "unreachable", "text": "not connected in time"}))
            self.turn = next(self.turns, None)

    def relieve(self) -> _Turn | None:
        """Returns the next operation that has no answer yet."""
        self.relieved.set()
        self.join()
        return self.turn


def _converse(requests: Iterable[Any], write: Callable[[str], None], connect: Callable[[], Any],
              invoke: Callable[[Any, dict[str, Any]], dict[str, Any]],
              outcome: Callable[[BaseException, bool], dict[str, Any]],
              within: Callable[[float, Callable[[], Any]], Any]) -> Any:
    """Answers the requests of one client, and returns its last connection."""
    client: Any = None
    patience = _MOST_CONNECT_SECONDS
    turns = (_Turn(request, time.monotonic() + request["timeout_ms"] / 1000 * _SHARE_OF_TIMEOUT)
             for request in requests)
    turn = next(turns, None)
    while turn:
        answer: dict[str, Any] = {}
        reconnect = False
        if client is None:
            first, began, stand_in = turn, time.monotonic(), _StandIn(turn, turns, write)
            try:
                client = within(max(patience, turn.seconds_left()), lambda: awaited(connect()))
            except (Exception, Deadline) as error:
                answer = error.answer if isinstance(error, Fail) else outcome(error, False)
            finally:
                late = bool(answer) and seconds_left() == 0
                if late or not answer:  # A refusal does not show how long it takes to connect.
                    took = time.monotonic() - began
                    patience = min(_CONNECT_MARGIN * took, _MOST_CONNECT_SECONDS)
                turn = stand_in.relieve()
            if not turn or (late and turn is not first):
                continue  # A later operation gets its own attempt.
        try:
            answer = answer or within(turn.seconds_left(),
                                      functools.partial(invoke, client, turn.request))
        except Fail as failure:
            answer, reconnect = failure.answer, failure.reconnect
        except (Exception, Deadline) as error:
            answer, reconnect = outcome(error, True), True
        if isinstance(getattr(client, "served_by", None), str):
            answer["host"] = getattr(client, "served_by")
        if answer["type"] == "info":
            answer["reusable"] = not state.damaged
        write(json.dumps({"id": turn.request["id"], **answer}))
        if reconnect:
            _close(client, within)
            client = None
            gc.collect()  # This closes the sockets that `close` left open.
        turn = next(turns, None)
    return client
