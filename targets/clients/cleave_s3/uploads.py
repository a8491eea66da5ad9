"""Uploads in parts. They take another path through a store than a PUT does."""
from __future__ import annotations

import contextlib
import http.client
import re
import threading
from typing import Iterator, Mapping
from xml.sax.saxutils import escape

from cleave_access import RUN_PREFIX
from cleave_client import Fail

from .bucket import UPLOADS, Bucket, NotSent, OtherAnswer, StoreError, is_throttled, text_at
from .outcomes import DEFINITE, Unsent

PART = 5 << 20  # S3 refuses a smaller part, unless it is the last.
NAMES_PER_UPLOAD = 4  # as in targets/s3/s3_run.h
MOST_FAILURES = 5  # that are no clear refusal


def _begin(bucket: Bucket, name: str) -> dict[str, str]:
    begun = bucket.ask("POST", name, {"uploads": ""})
    return {"uploadId": text_at(begun.xml("InitiateMultipartUploadResult"), "UploadId")}


class Uploads:
    """All clients share it. With the setting "mixed", they go on with PUTs if the store or the
    account has no such uploads. The error "no-uploads" tells the judge so."""

    def __init__(self, setting: str) -> None:
        self.setting, self.lock = setting, threading.Lock()
        self.marked: set[str] = set()
        self.worked: set[str] = set()  # steps
        self.failures = 0

    def takes(self, key: str, body: bytes) -> bool:
        number = re.search(r"\d+$", key)
        chosen = number is not None and int(number[0]) % NAMES_PER_UPLOAD == NAMES_PER_UPLOAD - 1
        return (len(body) > PART or self.setting == "multipart"
                or (self.setting == "mixed" and chosen))

    def _give_up(self, step: str, error: Exception) -> None:
        if self.setting in ("mixed", "given up") and step not in self.worked:
            self.setting = "given up"
            raise Fail("no-uploads", str(error) or repr(error), reconnect=True)

    @contextlib.contextmanager
    def _preparing(self) -> Iterator[None]:
        try:
            yield
        except (StoreError, OtherAnswer, OSError, http.client.HTTPException) as error:
            self.failures += not is_throttled(error) and not isinstance(error, NotSent)
            refused = isinstance(error, StoreError) and error.status in DEFINITE
            if refused or isinstance(error, OtherAnswer) or self.failures >= MOST_FAILURES:
                self._give_up("parts", error)
            raise Unsent() from error
        self.worked.add("parts")

    def _mark(self, bucket: Bucket, key: str) -> None:
        if key not in self.marked:
            bucket.ask("PUT", UPLOADS + key)
            self.marked.add(key)

    def _try_removal(self, bucket: Bucket) -> None:
        """An account that may not list and abort uploads must not begin any."""
        name = RUN_PREFIX + "trial"
        list(bucket.uploads(name))
        try:
            bucket.ask("DELETE", name + "-of-rights", {"uploadId": "none"})
        except StoreError as error:
            if error.status in (401, 403, 405, 501) or is_throttled(error):
                raise
        # A store may look for the upload before it looks at the rights.
        self._mark(bucket, "trial")
        bucket.ask("DELETE", name, _begin(bucket, name))
        self.worked.add("removal")

    def send(self, bucket: Bucket, key: str, body: bytes, condition: Mapping[str, str]) -> str:
        """Returns the ETag. Only the last request changes the object."""
        name, parts = RUN_PREFIX + key, ""
        with self._preparing():
            if RUN_PREFIX:
                with self.lock:
                    if self.setting == "given up" and len(body) <= PART:
                        raise Fail("conflict", "another client has given up uploads in parts")
                    if "removal" not in self.worked:
                        self._try_removal(bucket)
                    self._mark(bucket, key)
            upload = _begin(bucket, name)
            for number, start in enumerate(range(0, len(body), PART), 1):
                etag = bucket.ask("PUT", name, {**upload, "partNumber": number},
                                  body[start:start + PART]).etag
                parts += (f"<Part><PartNumber>{number}</PartNumber>"
                          f"<ETag>{escape(etag)}</ETag></Part>")
        whole = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode()
        step = " ".join(["end", *condition])
        try:
            ended = bucket.ask("POST", name, upload, whole, condition)
        except StoreError as error:
            if error.status in DEFINITE:
                self._give_up(step, error)
            raise
        self.worked.add(step)
        return text_at(ended.xml("CompleteMultipartUploadResult"), "ETag")
