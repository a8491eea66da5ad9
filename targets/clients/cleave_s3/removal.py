"""Removes objects, versions and open uploads. A cloud takes a tenth of a second for each request,
so several are under way at once."""
from __future__ import annotations

import threading
import time
from concurrent import futures
from typing import Any
from xml.etree.ElementTree import Element

import cleave_access as access
from cleave_data import SECONDS

from .bucket import UPLOADS, Bucket, Query, Reply, StoreError, is_throttled

PAUSES = (0.02, 0.05, 0.1, 0.2, 0.4, 1.1, 1.1, 2.2, 2.2)  # seconds
AT_ONCE = 8

Removal = tuple[str, str, str]  # a key, and "versionId" or "uploadId" with its value, or twice ""


class PatientBucket(Bucket):
    """Repeats a throttled request, which does no harm outside the test itself."""

    def __init__(self) -> None:
        super().__init__(lambda: SECONDS)

    def ask(self, *words: Any, **named: Any) -> Reply:
        for pause in PAUSES:
            try:
                return super().ask(*words, **named)
            except StoreError as error:
                if not is_throttled(error):
                    raise
            time.sleep(pause)
        return super().ask(*words, **named)

    def page(self, root: str, query: Query) -> Element:
        return self.ask("GET", query=query).xml(root)


class Remover:
    def __init__(self) -> None:
        self.done: set[Removal] = set()
        self.own = threading.local()
        self.pool = futures.ThreadPoolExecutor(AT_ONCE)
        self.under_way: set[futures.Future[None]] = set()
        self.failure: BaseException | None = None  # of one that was under way
        self.works = False

    def now(self, name: str, removals: list[Removal]) -> None:
        if not hasattr(self.own, "bucket"):
            self.own.bucket = PatientBucket()
        if name.startswith(UPLOADS):
            uploads = self.own.bucket.uploads(access.RUN_PREFIX + name.removeprefix(UPLOADS))
            removals = [*((key, "uploadId", upload) for key, upload in uploads), *removals]
        for removal in removals:
            key, kind, value = removal
            try:
                if removal not in self.done:
                    self.own.bucket.ask("DELETE", key, {kind: value} if kind else {})
            except StoreError as error:
                if error.code not in ("NoSuchKey", "NoSuchVersion", "NoSuchUpload"):
                    raise
            self.done.add(removal)

    def soon(self, name: str, removals: list[Removal]) -> None:
        """While removals fail, it waits for each, so that the caller does not count on progress."""
        if len(self.under_way) == AT_ONCE:
            self._collect(futures.FIRST_COMPLETED)
        if self.works:
            self.under_way.add(self.pool.submit(self.now, name, removals))
        else:
            self.now(name, removals)
            self.works = True

    def _collect(self, when: str) -> None:
        ended, self.under_way = futures.wait(self.under_way, return_when=when)
        for error in filter(None, (one.exception() for one in ended)):
            self.failure, self.works = error, False

    def finish(self) -> BaseException | None:
        """Waits for all. Returns a failure since the last call."""
        self._collect(futures.ALL_COMPLETED)
        failure, self.failure = self.failure, None
        return failure
