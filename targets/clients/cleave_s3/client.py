"""client DATA_TYPE UPLOAD PAGE: a register is an object, and a folder is a prefix of objects.

The outcome of each error follows AWS's "Error responses" and its guide to conditional writes.
"""
from __future__ import annotations

import contextlib
import hashlib
import json
import sys
import threading
from typing import Any, Iterator
from xml.sax.saxutils import escape

from cleave_access import RUN_PREFIX
from cleave_client import Fail, Unknown, seconds_left, serve_all

from .bucket import UPLOADS, Bucket, NotSent, OtherAnswer, StoreError, text_at

DATA_TYPE, UPLOAD, PAGE = sys.argv[1:]
PART = 5 << 20  # S3 refuses a smaller part, unless it is the last.
MOST_ETAGS = 50_000
# Throttling (429, 503) is missing, because stores also answer 503 to a write that reached some of
# their nodes.
DEFINITE = {400: "malformed-request", 401: "abort", 403: "abort", 405: "not-supported",
            501: "not-supported"}
CONFLICTS = {"ConditionalRequestConflict", "OperationAborted"}

# All clients share them, so that the store itself must refuse an ETag that has been replaced.
etags: dict[tuple[str, bytes], str] = {}
etags_lock = threading.Lock()


def version_of(key: str, body: bytes) -> tuple[str, bytes]:
    return key, hashlib.sha256(body).digest()


def remember(key: str, body: bytes, etag: str) -> None:
    with etags_lock:
        etags[version_of(key, body)] = etag
        if len(etags) > MOST_ETAGS:
            del etags[next(iter(etags))]


def value_of(text: str) -> object:
    """A damaged object comes back as it is, so that the checker sees it."""
    try:
        value = json.loads(text)
    except ValueError:
        return text
    return value if isinstance(value, (int, str)) else text


@contextlib.contextmanager
def outcomes(changes: bool) -> Iterator[None]:
    """`changes` says whether the requests within may change the object."""
    try:
        yield
    except NotSent as error:
        raise Fail("unreachable", error) from None
    except (StoreError, OtherAnswer) as error:
        if isinstance(error, StoreError) and error.status == 409 and error.code in CONFLICTS:
            raise Fail("conflict", error) from None
        if isinstance(error, StoreError) and error.status in DEFINITE:
            raise Fail(DEFINITE[error.status], error) from None
        if changes:
            raise Unknown("crash", error) from None
        raise Fail("temporarily-unavailable", error) from None


class Objects:
    def __init__(self, words: list[str]) -> None:
        self.bucket = Bucket(seconds_left, *words)
        self.bucket.connect()
        self.marked: set[str] = set()

    def close(self) -> None:
        self.bucket.close()

    def put(self, key: str, value: object, condition: dict[str, str] | None = None) -> None:
        body = json.dumps(value).encode()
        with outcomes(changes=True):
            try:
                if UPLOAD == "multipart" or len(body) > PART:
                    etag = self.upload(key, body, condition)
                else:
                    etag = self.bucket.ask("PUT", RUN_PREFIX + key, None, body, condition).etag
            except StoreError as error:
                missing = error.code == "NoSuchKey" and "If-Match" in (condition or {})
                if condition and (error.status == 412 or missing):
                    raise Fail("mismatch", error) from None
                raise
        if etag:
            remember(key, body, etag)

    def upload(self, key: str, body: bytes, condition: dict[str, str] | None) -> str:
        """Returns the ETag. Only the last request changes the object."""
        name, parts = RUN_PREFIX + key, ""
        with outcomes(changes=False):
            if RUN_PREFIX and key not in self.marked:
                if not self.marked:
                    list(self.bucket.uploads(name))  # Without this right, none could be removed.
                self.bucket.ask("PUT", UPLOADS + key)
                self.marked.add(key)
            begun = self.bucket.ask("POST", name, {"uploads": ""})
            upload = {"uploadId": text_at(begun.xml("InitiateMultipartUploadResult"), "UploadId")}
            for number, start in enumerate(range(0, len(body), PART), 1):
                etag = self.bucket.ask("PUT", name, {**upload, "partNumber": number},
                                       body[start:start + PART]).etag
                parts += (f"<Part><PartNumber>{number}</PartNumber>"
                          f"<ETag>{escape(etag)}</ETag></Part>")
        whole = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>".encode()
        ended = self.bucket.ask("POST", name, upload, whole, condition)
        return text_at(ended.xml("CompleteMultipartUploadResult"), "ETag")

    def delete(self, key: str, _: None = None) -> None:
        with outcomes(changes=True):
            self.bucket.ask("DELETE", RUN_PREFIX + key)


class Register(Objects):
    def get(self, key: str) -> tuple[object, str]:
        with outcomes(changes=False):
            try:
                found = self.bucket.ask("GET", RUN_PREFIX + key)
            except StoreError as error:
                if error.code == "NoSuchKey":  # Another 404 says nothing about the object.
                    return None, ""
                raise
        if found.etag:
            remember(key, found.body, found.etag)
        return value_of(found.body.decode("latin-1")), found.etag

    def read(self, key: str, _: None) -> object:
        return self.get(key)[0]

    def write(self, key: str, value: object) -> None:
        self.put(key, value)

    def cas(self, key: str, change: list[Any]) -> None:
        old, new = change
        if old is None:
            return self.put(key, new, {"If-None-Match": "*"})
        etag = etags.get(version_of(key, json.dumps(old).encode()))
        if not etag:
            found, etag = self.get(key)
            if found != old:
                raise Fail("mismatch", observed=found)
            if not etag:
                raise Fail("not-supported", "GET: the answer has no ETag")
        self.put(key, new, {"If-Match": etag})


class Folder(Objects):
    def add(self, folder: str, name: int) -> None:
        self.put(f"{folder}/{name}", name)

    def remove(self, folder: str, name: int) -> None:
        self.delete(f"{folder}/{name}")

    def read(self, folder: str, _: None) -> list[object]:
        prefix = f"{RUN_PREFIX}{folder}/"
        with outcomes(changes=False):
            keys = list(self.bucket.keys(prefix, int(PAGE)))
        # Some stores list the folder itself.
        return [value_of(key.removeprefix(prefix)) for key in keys if key != prefix]


if not PAGE.isdigit() or not 1 <= int(PAGE) <= 1000:
    sys.exit(f"the setting page must be a number from 1 to 1000, and not {PAGE!r}")
serve_all(Folder if DATA_TYPE == "folder" else Register)
