"""docket_tasks.py client|worker: a task of Docket that is due within a second."""
import asyncio
import os
import random
import sys
from datetime import UTC, datetime, timedelta

from docket import Docket, Retry, Worker


async def mail(job: int, retry: Retry = Retry(attempts=100)) -> None:
    await asyncio.sleep(0.05)
    print(f"done {job}", flush=True)


class Client:
    docket = None

    async def enqueue(self, key: str, job: int) -> None:
        self.docket = self.docket or await Docket("mail", os.environ["REDIS_URL"]).__aenter__()
        when = datetime.now(UTC) + timedelta(seconds=random.uniform(-1, 1))
        await self.docket.add(mail, when=when)(job)


async def work() -> None:
    async with Docket("mail", os.environ["REDIS_URL"]) as docket:
        docket.register(mail)
        async with Worker(docket, redelivery_timeout=timedelta(seconds=5)) as worker:
            await worker.run_forever()


if sys.argv[1] == "client":
    from cleave_client import serve
    serve(Client)
else:
    asyncio.run(work())
