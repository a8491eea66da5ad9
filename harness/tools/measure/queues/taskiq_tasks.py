"""The tasks of taskiq. As a program, this is their client."""
import asyncio
import os

from taskiq_redis import RedisStreamBroker

TIMED = {"unacknowledged_lock_timeout": 5} if os.environ["LOCK"] == "timed" else {}
broker = RedisStreamBroker(os.environ["REDIS_URL"], idle_timeout=5000, consumer_id="0", **TIMED)


async def mail(job: int) -> None:
    await asyncio.sleep(0.05)
    print(f"done {job}", flush=True)


task = broker.register_task(mail, task_name="mail")


class Client:
    async def enqueue(self, key: str, job: int) -> None:
        await task.kiq(job)


if __name__ == "__main__":
    from cleave_client import serve
    serve(Client)
