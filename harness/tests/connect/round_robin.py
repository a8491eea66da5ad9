"""A load balancer for tests: round_robin.py PORT BACKEND_PORT..., all on loopback."""
import asyncio
import contextlib
import itertools
import sys

BACKENDS = itertools.cycle(int(port) for port in sys.argv[2:])


async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.suppress(ConnectionError), contextlib.closing(writer):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    answers, requests = await asyncio.open_connection("127.0.0.1", next(BACKENDS))
    await asyncio.gather(forward(reader, requests), forward(answers, writer))


async def main() -> None:
    server = await asyncio.start_server(serve, "127.0.0.1", int(sys.argv[1]))
    print("listening", flush=True)
    await server.serve_forever()


asyncio.run(main())
