"""client DATA_TYPE UPLOAD PAGE: a register is an object, and a folder is a prefix of objects."""
from __future__ import annotations

import collections
import json
import sys
from typing import Any

from cleave_access import RUN_PREFIX
from cleave_client import Fail, Unknown, seconds_left, serve_all

from .bucket import Bucket, Endless, Reply, StoreError
from .etags import Etags
from .outcomes import outcomes
from .pace import Pace
from .uploads import Uploads

DATA_TYPE, UPLOAD, PAGE = sys.argv[1:]
etags, pace, uploads = Etags(), Pace(), Uploads(UPLOAD)
# The store may give an empty page for each object that has been removed from a folder.
removals: collections.Counter[str] = collections.Counter()


def body_of(value: object) -> bytes:
    return json.dumps(value).encode()


def value_of(text: str) -> object:
    """A damaged object comes back as it is, so that the checker sees it."""
    try:
        value = json.loads(text)
    except ValueError:
        return text
    return value if isinstance(value, (int, str)) else text


class Objects:
    def __init__(self, words: list[str]) -> None:
        self.bucket = Bucket(seconds_left, *words)
        self.bucket.connect()

    def close(self) -> None:
        self.bucket.close()

    def put(self, key: str, body: bytes, condition: dict[str, str]) -> str:
        """Returns the ETag."""
        with pace.change(key):
            if uploads.takes(key, body):
                return uploads.send(self.bucket, key, body, condition)
            return self.bucket.ask("PUT", RUN_PREFIX + key, None, body, condition).etag

    def delete(self, key: str, _: None = None) -> None:
        with outcomes(changes=True):
            try:
                with pace.change(key):
                    self.bucket.ask("DELETE", RUN_PREFIX + key)
            except StoreError as error:
                if not error.absent:  # Google's store says so where S3 says 204.
                    raise


class Register(Objects):
    def get(self, key: str) -> Reply | None:
        with outcomes(changes=False), pace.read():
            try:
                found = self.bucket.ask("GET", RUN_PREFIX + key)
            except StoreError as error:
                if error.absent:
                    return None
                raise
        if clash := etags.note(key, found.body, found.etag, "GET"):
            raise Fail("shared-etag", clash)
        return found

    def read(self, key: str, _: None) -> object:
        found = self.get(key)
        return None if found is None else value_of(found.body.decode("latin-1"))

    def store(self, key: str, value: object, condition: dict[str, str]) -> StoreError | None:
        """Returns the answer if the store has found the condition false."""
        body = body_of(value)
        etags.expect(key, body)
        with outcomes(changes=True):
            try:
                etag = self.put(key, body, condition)
            except StoreError as error:
                if condition and error.status == 412 or "If-Match" in condition and error.absent:
                    return error
                raise
        if clash := etags.note(key, body, etag, "PUT"):
            raise Unknown("shared-etag", clash)
        return None

    def write(self, key: str, value: object) -> None:
        self.store(key, value, {})

    def cas(self, key: str, change: list[Any]) -> None:
        old, new = change
        etag = "" if old is None else self.etag_of(key, old)
        refusal = self.store(key, new, {"If-Match": etag} if etag else {"If-None-Match": "*"})
        if refusal is None:
            return
        if etag and not refusal.absent and not self.proves_mismatch(key, old, etag):
            raise Fail("conflict", f"{refusal}, but the value may only have another ETag")
        raise Fail("mismatch", refusal)

    def etag_of(self, key: str, value: object) -> str:
        if etag := etags.of(key, body_of(value)):
            return etag
        found = self.get(key)
        if found is None or found.body != body_of(value):
            # "observed" makes it a read for the checkers, because the store has compared nothing.
            raise Fail("mismatch", observed=found and value_of(found.body.decode("latin-1")))
        if not found.etag:
            raise Fail("not-supported", "GET: the answer has no ETag")
        return found.etag

    def proves_mismatch(self, key: str, value: object, refused: str) -> bool:
        """A refused ETag need not mean another value: the same body may have got a new ETag."""
        try:
            found = self.get(key)
        except Fail as failure:
            if failure.answer["error"] == "shared-etag":
                raise
            return False
        except OSError:
            return False
        return found is None or found.body != body_of(value) or found.etag == refused


class Folder(Objects):
    def add(self, folder: str, name: int) -> None:
        with outcomes(changes=True):
            self.put(f"{folder}/{name}", body_of(name), {})

    def remove(self, folder: str, name: int) -> None:
        removals[folder] += 1
        self.delete(f"{folder}/{name}")

    def read(self, folder: str, _: None) -> list[object]:
        prefix = f"{RUN_PREFIX}{folder}/"
        names: list[object] = []
        with outcomes(changes=False), pace.read():
            try:
                for key in self.bucket.keys(prefix, int(PAGE), most_empty=removals[folder] + 25):
                    if key != prefix:  # Some stores list the folder itself.
                        names.append(value_of(key.removeprefix(prefix)))
            except Endless as error:
                names.append({"endless": str(error)})
        return names


if not PAGE.isdigit() or not 1 <= int(PAGE) <= 1000:
    sys.exit(f"the setting page must be a number from 1 to 1000, and not {PAGE!r}")
serve_all(Folder if DATA_TYPE == "folder" else Register)
