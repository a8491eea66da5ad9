"""Makes each query of the look at a store fail in each way: failing_checks.py CLEAVE TARGET PORT.

A proxy stands before a real server on loopback. A first look shows which queries there are, so a
new check is covered without a change here. Each later look loses one of these queries, and also
every query that it tries instead. It must then refuse the run or name an open question.
"""
import asyncio
import contextlib
import re
import struct
import sys
from dataclasses import dataclass, field
from typing import Awaitable, Callable

Reader = asyncio.StreamReader
Request = tuple[bytes, str]  # with its query, or ""


async def postgres_request(client: Reader, first: bool) -> Request:
    head = await client.readexactly(4 if first else 5)
    body = await client.readexactly(int.from_bytes(head[-4:], "big") - 4)
    return head + body, body.split(b"\0")[1].decode() if head[:1] == b"P" else ""


def postgres_query(sql: str) -> bytes:
    return b"P" + struct.pack("!I", len(sql) + 8) + b"\0" + sql.encode() + b"\0\0\0"


def postgres_error(name: str) -> bytes:
    return postgres_query(f"DO 'BEGIN RAISE {name}; END'")


async def mariadb_request(client: Reader, first: bool) -> Request:
    head = await client.readexactly(4)
    body = await client.readexactly(int.from_bytes(head[:3], "little"))
    return head + body, body[1:].decode() if not first and body[:1] == b"\3" else ""


def mariadb_query(sql: str) -> bytes:
    return struct.pack("<I", len(sql) + 1) + b"\3" + sql.encode()


def mariadb_error(number: int) -> bytes:
    return mariadb_query(f"SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = {number}")


async def redis_request(client: Reader, first: bool) -> Request:
    lines = [await client.readuntil()]
    lines += [await client.readuntil() for _ in range(2 * int(lines[0][1:]))]
    return b"".join(lines), " ".join(word.decode().strip() for word in lines[2::2])


def redis_script(script: str) -> bytes:
    return f"*3\r\n$4\r\nEVAL\r\n${len(script)}\r\n{script}\r\n$1\r\n0\r\n".encode()


async def http_request(client: Reader, first: bool) -> Request:
    head = await client.readuntil(b"\r\n\r\n")
    length = re.search(rb"(?i)content-length: (\d+)", head)
    body = await client.readexactly(int(length[1]) if length else 0)
    return head + body, head.split()[1].decode()


def http_answer(status: int, body: str) -> bytes:
    return f"HTTP/1.1 {status} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


@dataclass
class Store:
    url: str
    read: Callable[[Reader, bool], Awaitable[Request]]
    ways: dict[str, bytes]  # what replaces a request; for HTTP, what answers it
    commands: str  # the requests that are no questions, so that no answer is a wrong one
    settled: dict[str, str] = field(default_factory=dict)  # by way: it is an answer to these
    optional: str = ""  # it looks for no danger: without its answer, Cleave only asks less


STORES = {
    "postgres": Store(
        "postgresql://app@127.0.0.1:{}/shop?sslmode=disable&gssencmode=disable", postgres_request,
        {"denied": postgres_error("insufficient_privilege"),
         "timed out": postgres_error("query_canceled"),
         "unknown query": postgres_error("undefined_table"),
         "unknown answer": postgres_query("SELECT NULL")},
        "BEGIN|ROLLBACK|SHOW server_version",
        {"unknown query": ".*pg_publication_namespace"}),
    "mariadb": Store(
        "mysql://root@127.0.0.1:{}/shop?ssl-mode=disabled", mariadb_request,
        {"denied": mariadb_error(1227), "timed out": mariadb_error(1969),
         "unknown query": mariadb_error(1193), "unknown answer": mariadb_query("SELECT 'strange'")},
        "SET |SELECT VERSION",
        {"unknown query": "SELECT @@wsrep_on"}),
    "redis": Store(
        "redis://127.0.0.1:{}", redis_request,
        {"denied": redis_script("return {err='NOPERM no'}"),
         "timed out": redis_script("return {err='BUSY a script is running'}"),
         "unknown query": redis_script("return {err='ERR unknown command'}"),
         "unknown answer": redis_script("return 'strange'")},
        "SCAN|GET"),
    "etcd": Store(
        "http://127.0.0.1:{}", http_request,
        {"denied": http_answer(403, '{"code": 7, "message": "etcdserver: permission denied"}'),
         "timed out": http_answer(503, '{"code": 14, "message": "etcdserver: request timed out"}'),
         "unknown query": http_answer(404, "Not Found"),
         "unknown answer": http_answer(200, '{"strange": 1}')},
        "/v3/kv/range", optional="/v3/cluster/member/list"),
}


@dataclass
class Proxy:
    store: Store
    port: int
    usual: list[str] = field(default_factory=list)  # the queries of a look without failures
    broken: str = ""
    failure: bytes = b""

    async def serve(self, client: Reader, to_client: asyncio.StreamWriter) -> None:
        server, to_server = await asyncio.open_connection("127.0.0.1", self.port)

        async def answers() -> None:
            with contextlib.suppress(ConnectionError), contextlib.closing(to_client):
                while data := await server.read(65536):
                    to_client.write(data)

        answering, first = asyncio.create_task(answers()), True
        with contextlib.suppress(ConnectionError, EOFError), contextlib.closing(to_server):
            while True:
                request, query = await self.store.read(client, first)
                query, first = re.sub(r"cleave_\w+", "SCOPE", query), False
                if query and not self.broken and query not in self.usual:
                    self.usual.append(query)
                if query and (query == self.broken or query not in self.usual):
                    request = self.failure
                (to_client if request.startswith(b"HTTP/") else to_server).write(request)
        await answering


async def main(cleave: str, target: str, port: str) -> int:
    store = STORES[target]
    proxy = Proxy(store, int(port))
    listener = await asyncio.start_server(proxy.serve, "127.0.0.1", 0)
    url = store.url.format(listener.sockets[0].getsockname()[1])

    async def look() -> tuple[str, str]:
        """Returns how the look ended, and the output. Without --yes, no run follows."""
        process = await asyncio.create_subprocess_exec(
            cleave, "test", target, "--connect", url, "--workload", "append", "--concurrency", "1",
            stdin=asyncio.subprocess.DEVNULL, stderr=asyncio.subprocess.PIPE)
        said = (await process.communicate())[1].decode()
        # With a way to agree, a look that has "just failed" ends the command.
        if process.returncode == 255 or "just failed" in said:
            return "refused", said
        return "open" if "WITHOUT KNOWING" in said else "silent", said

    end, said = await look()
    assert end == "silent" and "Cleave will" in said and len(proxy.usual) > 2, said
    ends = {"refused": 0, "open": 0, "silent": 0}
    for proxy.broken in proxy.usual:
        for way, proxy.failure in store.ways.items():
            exempt = store.commands if way == "unknown answer" else store.settled.get(way)
            if proxy.broken == store.optional or (exempt and re.match(exempt, proxy.broken)):
                continue
            end, said = await look()
            ends[end] += 1
            if end == "silent":
                print(f"{way}: {proxy.broken}\n{said}")
    print(f"{len(proxy.usual)} queries:", ", ".join(f"{n} {end}" for end, n in ends.items()))
    return ends["silent"]


sys.exit(asyncio.run(main(*sys.argv[1:])))
