"""saq_tasks.py client|worker|migrate: a job of SAQ on PostgreSQL."""
import asyncio
import os
import sys

from saq import Queue, Worker


async def mail(_: object, *, job: int) -> None:
    await asyncio.sleep(0.05)
    print(f"done {job}", flush=True)


async def connect() -> Queue:
    queue = Queue.from_url(os.environ["DATABASE_URL"].replace("postgresql:", "postgres:"))
    await queue.connect()
    return queue


class Client:
    queue = None

    async def enqueue(self, key: str, job: int) -> None:
        self.queue = self.queue or await connect()
        await self.queue.enqueue("mail", job=job, retries=100)


async def migrate() -> None:
    await (await connect()).disconnect()


async def work() -> None:
    await Worker(await connect(), [("mail", mail)], concurrency=2).start()


if sys.argv[1] == "client":
    from cleave_client import serve
    serve(Client)
else:
    asyncio.run(work() if sys.argv[1] == "worker" else migrate())
