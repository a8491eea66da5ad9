"""The program "data" of a target file, which creates, lists and drops the data of runs.

A store fills in the class Data. Only this module decides which names are removed.
"""
from __future__ import annotations

import abc
import base64
import dataclasses
import functools
import hashlib
import json
import os
import re
import sys
import time
from typing import Any, Iterable, Iterator, Mapping
from urllib.parse import quote

import cleave_access as access

SECONDS = 20  # for one request, and for one round of a list or a drop
MOST_RUNS = 200  # Cleave reads 64 KiB of a list.
PAUSES = (0.02, 0.1, 0.3, 1.0)  # the seconds before each repetition of a removal
MOST_FAILURES = 3  # of names in a row, after which a round ends

Page = tuple[Iterable[str], str]  # some names, and the cursor behind them


class Refusal(Exception):
    """Its text is all that the user needs."""


class Data(abc.ABC):
    """The constructor logs in, and writes nothing."""
    prefix_pattern = r"[\w.-]*"
    password_needs_user = True
    account = access.USER or ("the owner of the token" if access.TOKEN else
                              "the owner of the certificate" if access.CERT else "")
    tls = "verified" if access.TLS else "none"

    @abc.abstractmethod
    def create(self, owner: str) -> None:
        """Stores the text `owner`, and makes what the clients need."""

    @abc.abstractmethod
    def names(self, start: str) -> Iterable[str]:
        """All names that begin with `start`, and perhaps others."""

    @abc.abstractmethod
    def owner(self, prefix: str) -> str:
        """What `create` has stored for this run, or ""."""

    @abc.abstractmethod
    def remove(self, name: str) -> None:
        """A name such as a/b is removed before a."""

    def pages(self, start: str, cursor: str) -> Iterator[Page]:
        """The names from `cursor` on, for a store whose whole list may take longer than a round."""
        yield self.names(start), cursor

    @staticmethod
    def read() -> None:
        """Fails if the user's files of settings are not wholly understood. Connects to nothing."""

    def check(self) -> list[str]:
        """Fails if the run could not clean up. Returns further lines for the plan."""
        list(self.names(access.RUN_PREFIX))
        return []

    def shows_run(self) -> bool:
        return bool(self.owner(access.RUN_PREFIX))

    @staticmethod
    def explain(error: Exception) -> str:
        return f"{type(error).__name__}: {error}" if str(error) else repr(error)


@functools.cache
def _server() -> Any:
    return access.http_connection(timeout=SECONDS)


def request(method: str, path: str, body: object = None, query: str = "",
            headers: Mapping[str, str] | None = None) -> Any:
    """Exchanges JSON over HTTP. A GET returns None for status 404."""
    sent = dict(headers or {})
    if access.USER:
        login = base64.b64encode(f"{access.USER}:{access.PASSWORD}".encode())
        sent["Authorization"] = f"Basic {login.decode()}"
    path = "/" + quote(path.lstrip("/"))
    server = _server()
    server.request(method, path + query, None if body is None else json.dumps(body), sent)
    reply = server.getresponse()
    text = reply.read().decode(errors="replace")
    if reply.status == 404 and method == "GET":
        return None
    if reply.status >= 300:
        raise Refusal(f"{method} {path}: {reply.status} {reply.reason}: {text}")
    return json.loads(text or "null")


def _list(data: Data, cursor: str) -> list[dict[str, Any]]:
    shape = re.compile(re.escape(access.PREFIX) + r"cleave_\d{8}_[0-9a-f]{12}_")
    end = time.monotonic() + SECONDS
    runs: set[str] = set()
    rest = []
    for names, after in data.pages(access.PREFIX + "cleave_", cursor):
        runs.update(found[0] for found in map(shape.match, names) if found)
        if time.monotonic() > end and after:
            rest.append({"more": True, "cursor": after})
            break
    return [*({"prefix": run, "owner": data.owner(run)} for run in sorted(runs)[:MOST_RUNS]), *rest]


@dataclasses.dataclass
class _Progress:
    """What one round of a drop tells the next. Cleave gives up if a round does not change it."""
    cursor: str = ""  # Only owners are left before it.
    owners: list[str] = dataclasses.field(default_factory=list)
    removed: str = ""  # a digest of the names that the last round has removed


def _remove(data: Data, name: str, end: float) -> None:
    """A store that throttles asks for the request to be repeated."""
    for pause in PAUSES:
        try:
            return data.remove(name)
        except Exception:
            if time.monotonic() > end:
                raise
            time.sleep(pause)
    data.remove(name)


def _drop_round(data: Data, progress: _Progress) -> bool:
    """Returns true if more is left. The owner goes last, because `cleave heal` needs it."""
    end, digest = time.monotonic() + SECONDS, hashlib.sha256()
    if not progress.cursor:
        progress.owners = []
    for names, after in data.pages(access.RUN_PREFIX, progress.cursor):
        own = {name for name in names if name.startswith(access.RUN_PREFIX)}
        owners = {name for name in own if name.endswith("owner")}
        progress.owners = sorted({*progress.owners, *owners})
        failure, failures = None, 0
        ordered = sorted(own - owners, key=lambda name: (-len(name), name))
        for count, name in enumerate(ordered, 1):
            try:
                _remove(data, name, end)
                digest.update(name.encode())
                progress.removed, failures = digest.hexdigest(), 0
            except Exception as error:
                failure, failures = failure or error, failures + 1
            if failure and (failures == MOST_FAILURES or time.monotonic() > end):
                raise failure
            if time.monotonic() > end and count < len(ordered):
                return True
        if failure:
            raise failure
        moved, progress.cursor = after != progress.cursor, after
        if time.monotonic() > end and (moved or ordered):
            return True
    for name in sorted(progress.owners, key=len, reverse=True):
        _remove(data, name, end)
    return False


def _drop(data: Data, cursor: str) -> dict[str, Any]:
    """An error counts only in a round without progress."""
    before, progress = (_Progress(**json.loads(cursor or "{}")) for _ in range(2))
    try:
        more = _drop_round(data, progress)
    except Exception:
        if (progress.cursor, progress.removed) == (before.cursor, before.removed):
            raise
        more = True
    return {"more": more, "cursor": json.dumps(dataclasses.asdict(progress))}


def _take(step: str, kind: type[Data]) -> list[dict[str, Any]]:
    if not access.RUN_PREFIX:
        raise Refusal("without the prefix of a run, the data may be somebody else's")
    if not re.fullmatch(kind.prefix_pattern, access.PREFIX, re.ASCII):
        raise Refusal(f"for this store, ?prefix= must match {kind.prefix_pattern}")
    if access.PASSWORD and not access.USER and kind.password_needs_user:
        raise Refusal("the password needs a user, as in USER@HOST")
    if step == "read":
        kind.read()
        return []
    data, cursor = kind(), os.environ.get("CLEAVE_CURSOR", "")
    if step == "create":
        data.create(os.environ["CLEAVE_OWNER"])
        return []
    if step == "check":
        return [{"plan": data.check(), "account": data.account, "tls": data.tls}]
    if step == "show":
        return [{"found": data.shows_run()}]
    if step == "list":
        return _list(data, cursor)
    if step == "drop":
        return [_drop(data, cursor)]
    raise Refusal(f"there is no step {step}")


def main(kind: type[Data]) -> None:
    try:
        lines, code = _take(sys.argv[-1], kind), 0
    except Exception as error:
        words = str(error) if isinstance(error, Refusal) else kind.explain(error)
        lines, code = [{"error": " ".join(words.split())}], 1
    print("", *map(json.dumps, lines), sep="\n", flush=True)
    sys.exit(code)
