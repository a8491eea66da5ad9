"""A client whose driver has a lock that outlives its connections, and keeps its event loop busy."""
import asyncio
import time

from cleave_client import serve

pool = asyncio.Lock()


class Client:
    async def read(self, key: str, _: object) -> int:
        async with pool:
            return 1

    async def write(self, key: str, _: object) -> None:
        await pool.acquire()
        try:
            while True:
                time.sleep(60 if key == "block" else 0.001)
                await asyncio.sleep(0)
        except asyncio.CancelledError:
            pool.release()
            raise


serve(Client)
