"""The requests of the workload `api` for etcd, after the services of its rpc.proto.

A request is a path of the JSON gateway and its message, with plain text in place of base64. A
revision below 0 counts back from the current revision, so that a request can be repeated.

Left out are the requests that would lock Cleave out or need another machine: enabling
authentication, the alarm CORRUPT, and changes of membership.
"""
from __future__ import annotations

import json
import re
from typing import Any, Callable

from cleave_api import Api, Connection, Fail, Rejected, Scope, kind
from gateway import EtcdError, Gateway, encoded

Message = dict[str, Any]

UNAVAILABLE = (4, 14)  # gRPC's codes
RELATIVE = re.compile(r'(revision": )-(\d+)')
DAY = 86400


class Client(Connection):
    def __init__(self, store: Any) -> None:
        self.etcd = Gateway(store.host, store.port)
        self.close = self.etcd.close

    def absolute(self, match: re.Match[str]) -> str:
        now = int(self.etcd.post("maintenance/status")["header"]["revision"])
        return match[1] + str(max(1, now + 1 - int(match[2])))

    def send(self, text: str) -> Any:
        try:
            for line in text.splitlines():
                path, body = RELATIVE.sub(self.absolute, line).split(" ", 1)
                message = encoded(path, json.loads(body))
                if path in ("watch", "maintenance/snapshot"):
                    next(self.etcd.stream(path, message))
                    self.etcd.close()  # Leaving a stream early is a part of the test.
                else:
                    self.etcd.post(path, **message)
        except EtcdError as error:
            if "no leader" in str(error):
                raise Fail("temporarily-unavailable", error)
            if error.code in UNAVAILABLE:
                raise
            raise Rejected(error)


def call(path: str, **message: Any) -> str:
    return f"{path} {json.dumps(message, ensure_ascii=False)}"


def options(r: Scope, **choices: Any) -> Message:
    return {name: value for name, value in choices.items() if r.feature(name)}


def key(r: Scope) -> str:
    return f"{r.name}-{r.text()[:300] if r.extreme() else r.one('a', 'b', 'c', 'aa', 'ab')}"


def span(r: Scope) -> Message:
    """One key, or a range within the scope, which may be empty or reversed."""
    return r.one({"key": key(r)}, {"key": key(r)}, {"key": key(r), "range_end": key(r)},
                 {"key": r.name + "-", "range_end": r.name + "."})


def lease(r: Scope) -> int:
    return r.id(r.one(1, 1, 2, 3))


def revision(r: Scope) -> int:
    return -r.one(1, 1, 2, 3, 10, 100)


def put(r: Scope) -> Message:
    message: Message = {"key": key(r), "value": r.text(),
                        **options(r, lease=lease(r), prev_kv=True)}
    if r.extreme() and r.feature("megabyte"):
        message["value"] = "x" * 200_000
    for field in ("value", "lease"):
        if r.feature("ignore_" + field) and r.one(True, False):
            message.pop(field, None)
            message["ignore_" + field] = True
    return message


def get(r: Scope) -> Message:
    return {**span(r), **options(
        r, limit=r.integer(), serializable=True, keys_only=True, count_only=True,
        sort_order=r.one("ASCEND", "DESCEND"),
        sort_target=r.one("KEY", "VERSION", "CREATE", "MOD", "VALUE"),
        min_mod_revision=revision(r), max_create_revision=revision(r))}


def get_past(r: Scope) -> Message:
    return {**get(r), "revision": r.one(revision(r), revision(r), revision(r), 1, 2**40)}


def delete(r: Scope) -> Message:
    return {**span(r), **options(r, prev_kv=True)}


def comparison(r: Scope) -> Message:
    targets: list[Message] = [
        {"target": "VERSION", "version": r.small()}, {"target": "VALUE", "value": r.text()},
        {"target": "CREATE", "create_revision": r.one(0, revision(r))},
        {"target": "MOD", "mod_revision": r.one(0, revision(r))},
        {"target": "LEASE", "lease": r.one(0, lease(r))}]
    return {**span(r), "result": r.one("EQUAL", "GREATER", "LESS", "NOT_EQUAL"), **r.one(*targets)}


def transaction(r: Scope, depth: int = 0) -> Message:
    steps: dict[str, Callable[[Scope], Message]] = {
        "request_put": put, "request_range": get, "request_delete_range": delete}
    if depth < 2 and r.feature("nested"):
        steps["request_txn"] = lambda _: transaction(r, depth + 1)

    def branch() -> list[Message]:
        names = [r.one("request_put", *steps) for _ in range(r.one(0, 1, 1, 2, 3))]
        return [{name: steps[name](r)} for name in names]

    return {"compare": [comparison(r) for _ in range(r.one(0, 1, 2))], "success": branch(),
            "failure": branch()}


def name(r: Scope) -> str:
    """Of a user or a role. No key has it, because the audit finds a key's requests by its name."""
    return f"{r.name}-{r.one('u', 'u', 'v')}"


class Requests(Api):
    suffix = ".sh"
    head = """#!/bin/sh
# The comments show the requests without base64.
post() { curl -s -m 2 "${ETCD:-http://127.0.0.1:2379}/v3/$1" -d "$2"; echo; }
revision() {
  now=$(post maintenance/status '{}' | sed 's/.*"revision":"\\([0-9]*\\)".*/\\1/')
  echo $((now >= $1 ? now + 1 - $1 : 1))
}"""

    def line(self, text: str) -> str:
        lines = []
        for line in text.splitlines():
            path, body = line.split(" ", 1)
            body = json.dumps(encoded(path, json.loads(body)))
            body = body.replace("'", "\\u0027")  # It would end the shell's quotes.
            body = RELATIVE.sub(r"""\1'"$(revision \2)"'""", body)
            lines.append(f"post {path} '{body}'  # {line[:300]}")
        return "\n".join(lines)

    def begin(self, r: Scope) -> list[str]:
        first = f"{r.name}-u"
        return [call("lease/grant", ID=r.id(1), TTL=DAY), call("auth/role/add", name=first),
                call("auth/user/add", name=first, options={"no_password": True}),
                call("auth/user/grant", user=first, role=first)]

    @kind(weight=8, always=True)
    def put(self, r: Scope) -> str:
        return call("kv/put", **put(r))

    @kind(weight=2)
    def range(self, r: Scope) -> str:
        return call("kv/range", **r.one(get, get_past)(r))

    @kind(weight=3)
    def delete_range(self, r: Scope) -> str:
        return call("kv/deleterange", **delete(r))

    @kind(weight=8)
    def txn(self, r: Scope) -> str:
        return call("kv/txn", **transaction(r))

    @kind(weight=0.3, alone=True)
    def txn_with_revision(self, r: Scope) -> str:
        """A known bug lets this split the members. As a kind of its own, it can be skipped."""
        return call("kv/txn", success=r.some({"request_put": put(r)},
                                             {"request_range": get_past(r)}))

    @kind(weight=0.3)
    def txn_of_many_keys(self, r: Scope) -> str:
        return call("kv/txn", success=[{"request_put": {"key": f"{r.name}-{n}", "value": "v"}}
                                       for n in range(r.one(20, 128))])

    @kind(weight=0.5, alone=True)
    def compact(self, r: Scope) -> str:
        return call("kv/compaction", revision=revision(r), **options(r, physical=True))

    @kind()
    def watch(self, r: Scope) -> str:
        return call("watch", create_request={**span(r), **options(
            r, start_revision=revision(r), prev_kv=True, fragment=True, progress_notify=True,
            filters=r.some("NOPUT", "NODELETE"), watch_id=r.integer())})

    @kind(weight=3)
    def lease_grant(self, r: Scope) -> str:
        # 9,000,000,000 s is the limit. etcd lengthens a lease that is shorter than an election.
        seconds = r.one(-1, 0, 9 * 10**9, 9 * 10**9 + 1) if r.extreme() else r.one(1, DAY, 2 * DAY)
        return call("lease/grant", ID=lease(r), TTL=seconds)

    @kind()
    def lease_revoke(self, r: Scope) -> str:
        return call("lease/revoke", ID=lease(r))

    @kind()
    def lease_keep_alive(self, r: Scope) -> str:
        return call("lease/keepalive", ID=lease(r))

    @kind(weight=0.5)
    def lease_time_to_live(self, r: Scope) -> str:
        return call("lease/timetolive", ID=lease(r), **options(r, keys=True))

    # Each lease has its own lock and its own election, because a second candidate would wait.
    @kind(weight=0.5)
    def lock(self, r: Scope) -> str:
        holder = lease(r)
        return call("lock/lock", name=f"{r.name}-lock-{holder}", lease=holder)

    @kind(weight=0.5)
    def campaign(self, r: Scope) -> str:
        holder = lease(r)
        return call("election/campaign", name=f"{r.name}-{holder}", lease=holder, value=r.text())

    @kind(weight=0.3)
    def election_leader(self, r: Scope) -> str:
        return call("election/leader", name=f"{r.name}-{lease(r)}")

    @kind()
    def user_add(self, r: Scope) -> str:
        if r.extreme():  # Hashing a password takes a tenth of a second.
            return call("auth/user/add", name=name(r), password=r.word())
        return call("auth/user/add", name=name(r), options={"no_password": True})

    @kind(weight=0.3)
    def user_delete(self, r: Scope) -> str:
        return call("auth/user/delete", name=name(r))

    @kind(weight=0.05)
    def user_change_password(self, r: Scope) -> str:
        return call("auth/user/changepw", name=name(r), password=r.word())

    @kind()
    def user_grant_role(self, r: Scope) -> str:
        return call("auth/user/grant", user=name(r), role=name(r))

    @kind(weight=0.5)
    def user_revoke_role(self, r: Scope) -> str:
        return call("auth/user/revoke", name=name(r), role=name(r))

    @kind()
    def role_add(self, r: Scope) -> str:
        return call("auth/role/add", name=name(r))

    @kind(weight=0.3)
    def role_delete(self, r: Scope) -> str:
        return call("auth/role/delete", role=name(r))

    @kind()
    def role_grant_permission(self, r: Scope) -> str:
        permission = {**span(r), "permType": r.one("READ", "WRITE", "READWRITE")}
        return call("auth/role/grant", name=name(r), perm=permission)

    @kind(weight=0.5)
    def role_revoke_permission(self, r: Scope) -> str:
        role, keys = name(r), span(r)
        grant = call("auth/role/grant", name=role, perm=keys) + "\n" if r.one(True, False) else ""
        return grant + call("auth/role/revoke", role=role, **keys)

    @kind(weight=0.1, alone=True)
    def alarm(self, r: Scope) -> str:
        """Writes are refused while the alarm lasts, so the same request ends it."""
        alarm = {"memberID": 1, "alarm": "NOSPACE"}
        return "\n".join([call("maintenance/alarm", action="ACTIVATE", **alarm),
                          call("kv/deleterange", **delete(r)), self.disarm(r)])

    @kind(weight=0.2, alone=True, always=True)
    def disarm(self, _: Scope) -> str:
        """Ends an alarm that a fault has left behind."""
        return call("maintenance/alarm", action="DEACTIVATE", memberID=1, alarm="NOSPACE")

    @kind(weight=0.05)
    def defragment(self, _: Scope) -> str:
        return call("maintenance/defragment")

    @kind(weight=0.05)
    def snapshot(self, _: Scope) -> str:
        return call("maintenance/snapshot")

    @kind(weight=0.3)
    def inspect(self, r: Scope) -> str:
        return call(r.one("maintenance/hash", "maintenance/status", "cluster/member/list",
                          "lease/leases", "auth/user/list", "auth/role/list"))
