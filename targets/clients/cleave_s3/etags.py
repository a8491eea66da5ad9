"""The ETags that the store has given to the bodies of each object. One body may have several, as
with SSE-KMS. But If-Match cannot work if two bodies of an object have the same one."""
from __future__ import annotations

import hashlib
import threading
from typing import NamedTuple, TypeVar

MOST_ENTRIES = 50_000
Key = TypeVar("Key")
Value = TypeVar("Value")


class Sighting(NamedTuple):
    body: bytes  # its digest
    words: str  # "a GET of 7"


def _put(table: dict[Key, Value], key: Key, value: Value) -> None:
    table[key] = value
    if len(table) > MOST_ENTRIES:
        del table[next(iter(table))]


def _digest(body: bytes) -> bytes:
    return hashlib.sha256(body).digest()


class Etags:
    """All clients share them, so that the store itself must refuse an ETag that is outdated."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.latest: dict[tuple[str, bytes], str] = {}  # of each body that was sent; "": unknown
        self.first: dict[tuple[str, str], Sighting] = {}  # of each ETag
        self.has_told = False

    def of(self, key: str, body: bytes) -> str:
        return self.latest.get((key, _digest(body)), "")

    def expect(self, key: str, body: bytes) -> None:
        """Call it before the body is sent."""
        version = key, _digest(body)
        with self.lock:
            _put(self.latest, version, self.latest.get(version, ""))

    def note(self, key: str, body: bytes, etag: str, request: str) -> str:
        """Returns words if another body had that ETag. It does so only once, because the operation
        that tells it loses its own result. A body that nobody has sent is the fault of the GET."""
        shown = body[:20].decode("latin-1") + ("…" if len(body) > 20 else "")
        now = Sighting(_digest(body), f"a {request} of {shown}")
        with self.lock:
            if not etag or (key, now.body) not in self.latest:
                return ""
            self.latest[key, now.body] = etag
            first = self.first.get((key, etag), now)
            _put(self.first, (key, etag), first)
            if first.body == now.body or self.has_told:
                return ""
            self.has_told = True
        return f"{first.words} and {now.words} both had {etag}"
