"""Some clouds take only one write a second to each name. Once a store has shown such a limit, the
clients hold a change back until its second is over. Nothing is sent twice, because a throttled
write may have happened."""
from __future__ import annotations

import contextlib
import threading
import time
from typing import Iterator

from cleave_client import seconds_left

from .bucket import StoreError, is_throttled

GAP = 1.03  # seconds
MOST_NAMES = 10_000
# A throttled early change adds two signs, and an accepted one takes one away.
ENOUGH_SIGNS = 5
PROBE = 5  # One of so many early changes is not held back, in case there is no such limit.


class Pace:
    """All clients share it."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.changed: dict[str, float] = {}  # the oldest first
        self.signs = self.turns = 0

    def _await_turn(self, name: str) -> bool:
        """Returns whether the change is early all the same."""
        with self.lock:
            wait = self.changed.get(name, -GAP) + GAP - time.monotonic()
            if wait <= 0 or self.signs < ENOUGH_SIGNS:
                return wait > 0
            self.turns += 1
            if self.turns % PROBE == 0 or wait > seconds_left() / 2:
                return True
        time.sleep(wait)  # Rivals wake together, so they still race.
        return False

    def _note(self, name: str, signs: int, counted: bool) -> None:
        with self.lock:
            self.signs = min(max(self.signs + signs, 0), ENOUGH_SIGNS)
            if counted:
                self.changed.pop(name, None)
                self.changed[name] = time.monotonic()
            if len(self.changed) > MOST_NAMES:
                del self.changed[next(iter(self.changed))]

    @contextlib.contextmanager
    def change(self, name: str) -> Iterator[None]:
        early = self._await_turn(name)
        try:
            yield
        except Exception as error:
            throttled = is_throttled(error.__cause__ or error)
            self._note(name, 2 * (early and throttled), not throttled)
            raise
        self._note(name, -early, True)

    @contextlib.contextmanager
    def read(self) -> Iterator[None]:
        """A store that turns reads away too is overloaded or cut off, so waiting is no help."""
        try:
            yield
        except StoreError as error:
            self._note("", -ENOUGH_SIGNS * is_throttled(error), False)
            raise
