"""The outcome of each error follows AWS's "Error responses" and its guide to conditional writes."""
from __future__ import annotations

import contextlib
from typing import Iterator

from cleave_client import Fail, Unknown

from .bucket import NotSent, OtherAnswer, StoreError

# Throttling is missing, because stores also answer 503 to a write that reached some of their nodes.
DEFINITE = {400: "malformed-request", 401: "abort", 403: "abort", 405: "not-supported",
            501: "not-supported"}
CONFLICTS = {"ConditionalRequestConflict", "OperationAborted"}


class Unsent(Exception):
    """Its cause has ended an upload before the request that would have changed the object."""


def _failure(error: BaseException | None, changes: bool) -> Fail:
    if isinstance(error, NotSent):
        return Fail("unreachable", error)
    if isinstance(error, StoreError) and error.status == 409 and error.code in CONFLICTS:
        return Fail("conflict", error)
    if isinstance(error, StoreError) and error.status in DEFINITE:
        return Fail(DEFINITE[error.status], error)
    return Unknown("crash", error) if changes else Fail("temporarily-unavailable", error)


@contextlib.contextmanager
def outcomes(changes: bool) -> Iterator[None]:
    """`changes` says whether the requests within may change the object."""
    try:
        yield
    except Unsent as error:
        raise _failure(error.__cause__, False) from None
    except (NotSent, StoreError, OtherAnswer) as error:
        raise _failure(error, changes) from None
