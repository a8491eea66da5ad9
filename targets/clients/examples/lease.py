"""On redis-sentinel: a lease that expires has one holder, and each holder gets the next token."""
from typing import Any

import redis

from cleave_workload import ILLEGAL, Fail, Operation, Ops, Store, Thread, Workload, op, sleep

ACQUIRE = """if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 100) then return 0 end
             return redis.call('INCR', KEYS[2])"""
RELEASE = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"


class Client:
    definite = {redis.ReadOnlyError: "temporarily-unavailable"}

    def __init__(self, store: Store) -> None:
        self.redis: Any = redis.Redis.from_url(store.url)
        self.redis.ping()

    def acquire(self, key: str, holder: int) -> object:
        if token := self.redis.eval(ACQUIRE, 2, key, f"{key}:token", holder):
            return token
        raise Fail("held")

    def release(self, key: str, holder: int) -> None:
        if not self.redis.eval(RELEASE, 1, key, holder):
            raise Fail("expired")


class Lease(Workload):
    initial = {"token": 0, "holder": None}
    refusals = ["held"]

    def ops(self, t: Thread) -> Ops:
        for _ in range(50):
            acquire = yield op("acquire", t.unique())
            yield sleep(t.choice([0.01, 0.01, 0.15]))
            if acquire.ok:
                yield op("release", acquire.value)

    def step(self, state: dict[str, Any], op: Operation) -> Any:
        if op.error == "held":
            return state if state["holder"] else ILLEGAL
        if op.f == "acquire":  # It is always possible, because the lease may have expired.
            token = state["token"] + 1
            return {"token": token, "holder": op.value} if op.returned(token) else ILLEGAL
        return state | {"holder": None} if state["holder"] == op.value else ILLEGAL
