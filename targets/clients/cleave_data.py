"""The program "data" of a target file, which creates, lists and drops the data of runs.

A store fills in the class Data. Only this module decides which names are removed.
"""
from __future__ import annotations

import abc
import base64
import functools
import json
import os
import re
import sys
import time
from typing import Any, Iterable, Mapping
from urllib.parse import quote

import cleave_access as access

SECONDS = 20  # for one request, and for one round of a drop
MOST_RUNS = 200  # Cleave reads 64 KiB of a list.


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


def _list(data: Data) -> list[dict[str, Any]]:
    shape = re.compile(re.escape(access.PREFIX) + r"cleave_\d{8}_[0-9a-f]{12}_")
    runs = {found[0] for found in map(shape.match, data.names(access.PREFIX + "cleave_")) if found}
    return [{"prefix": run, "owner": data.owner(run)} for run in sorted(runs)[:MOST_RUNS]]


def _drop(data: Data) -> bool:
    """Returns true if more is left. The owner goes last, because `cleave heal` needs it."""
    own = {name for name in data.names(access.RUN_PREFIX) if name.startswith(access.RUN_PREFIX)}
    end = time.monotonic() + SECONDS
    for name in sorted(own, key=lambda name: (name.endswith("owner"), -len(name))):
        if time.monotonic() > end:
            return True
        data.remove(name)
    return False


def _take(step: str, kind: type[Data]) -> list[dict[str, Any]]:
    if not access.RUN_PREFIX:
        raise Refusal("without the prefix of a run, the data may be somebody else's")
    if not re.fullmatch(kind.prefix_pattern, access.PREFIX, re.ASCII):
        raise Refusal(f"for this store, ?prefix= must match {kind.prefix_pattern}")
    if access.PASSWORD and not access.USER and kind.password_needs_user:
        raise Refusal("the password needs a user, as in USER@HOST")
    data = kind()
    if step == "create":
        data.create(os.environ["CLEAVE_OWNER"])
        return []
    if step == "check":
        return [{"plan": data.check(), "account": data.account, "tls": data.tls}]
    if step == "show":
        return [{"found": data.shows_run()}]
    if step == "list":
        return _list(data)
    if step == "drop":
        return [{"more": _drop(data)}]
    raise Refusal(f"there is no step {step}")


def main(kind: type[Data]) -> None:
    try:
        lines, code = _take(sys.argv[-1], kind), 0
    except Exception as error:
        words = str(error) if isinstance(error, Refusal) else kind.explain(error)
        lines, code = [{"error": " ".join(words.split())}], 1
    print("", *map(json.dumps, lines), sep="\n", flush=True)
    sys.exit(code)
