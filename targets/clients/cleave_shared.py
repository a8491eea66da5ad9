"""The threads behind cleave_client.serve_all. Only the main thread gets signals, so no call can be
interrupted here. A call that is late keeps its thread, and the client goes on with a new one.
"""
from __future__ import annotations

import contextlib
import json
import os
import queue
import sys
import threading
import time
import traceback
from typing import Any, Callable, Iterable

import cleave_client


class Worker:
    """Makes all calls of one connection on one thread, as many drivers demand."""

    def __init__(self) -> None:
        self.calls: queue.SimpleQueue[Any] | None = None

    def stop(self) -> None:
        if self.calls:
            self.calls.put(None)
        self.calls = None

    def within(self, seconds: float, call: Callable[[], Any]) -> Any:
        if self.calls is None:
            self.calls = queue.SimpleQueue()
            threading.Thread(target=self.work, args=[self.calls], daemon=True).start()
        limit = cleave_client.state.end = time.monotonic() + seconds
        news: queue.SimpleQueue[tuple[str, Any]] = queue.SimpleQueue()
        self.calls.put((call, limit, news))
        while True:
            try:
                kind, value = news.get(timeout=max(0, limit - time.monotonic()))
            except queue.Empty:
                self.stop()
                raise cleave_client.Deadline("no answer in time") from None
            if kind == "raised":
                raise value
            if kind == "returned":
                return value
            limit = value

    @staticmethod
    def work(calls: queue.SimpleQueue[Any]) -> None:
        state = cleave_client.state
        while task := calls.get():
            call, state.end, state.news = task
            try:
                state.news.put(("returned", call()))
            except BaseException as error:
                state.news.put(("raised", error))
        if state.loop:
            state.loop.close()


def dispatch(serve: Callable[[list[str], Iterable[Any], Callable[[str], None], Any], None]) -> None:
    """Calls `serve` on a thread for each client, with its words, requests, output and `within`."""
    answers, writing = cleave_client.reserve_output(), threading.Lock()

    def run(number: str, opening: dict[str, Any], requests: Iterable[Any]) -> None:
        def write(line: str) -> None:
            with writing:
                print(number, line, file=answers, flush=True)

        # Only Linux has this file, and only there does Cleave disturb a client's connections.
        with contextlib.suppress(FileNotFoundError), open("/proc/thread-self/comm", "w") as name:
            name.write(opening["thread"])
        worker = Worker()
        try:
            serve(opening["open"], requests, write, worker.within)
        except BaseException:
            traceback.print_exc()
            os._exit(1)
        worker.stop()

    clients: dict[str, queue.SimpleQueue[Any]] = {}
    for line in sys.stdin:
        number, _, text = line.partition(" ")
        if not number.isdigit():
            sys.exit('serve_all needs "shared_client" in the target file')
        message = json.loads(text)
        if "open" in message:
            clients[number] = queue.SimpleQueue()
            requests: Iterable[Any] = iter(clients[number].get, None)
            threading.Thread(target=run, args=[number, message, requests], daemon=True).start()
        elif "close" in message:
            clients.pop(number).put(None)
        else:
            clients[number].put(message)
