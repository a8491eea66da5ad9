"""refusing_proxy.py DIALECT HOST PORT INNER_PORT RULES: a server with a part of a dialect.

It passes the protocol of PostgreSQL or MySQL on to a real server on the same host. RULES is a JSON
file with regular expressions for statements, and the error code of each. The real server gets a
statement that raises this error instead, so its transactions stay in step with the client's.
"""
import asyncio
import json
import re
import struct
import sys
from pathlib import Path

DIALECT, HOST, PORT, INNER_PORT, RULES_FILE = sys.argv[1:]
RULES = json.loads(Path(RULES_FILE).read_text())
SSL_REQUEST = struct.pack("!I", 80877103)


def refusal(sql: bytes) -> bytes | None:
    for pattern, code in RULES.items():
        if not re.search(pattern, sql.decode(), re.IGNORECASE):
            continue
        if DIALECT == "mysql":
            # Such a code is the answer to a COMMIT that has rolled back.
            undo = "ROLLBACK; " if sql == b"COMMIT" else ""
            return (f"BEGIN NOT ATOMIC {undo}SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = {code}, "
                    "MESSAGE_TEXT = 'refused by the proxy'; END").encode()
        return f"DO $$BEGIN RAISE 'refused by the proxy' USING ERRCODE = '{code}'; END$$".encode()
    return None


async def from_mysql_client(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    while True:
        head = await reader.readexactly(4)
        body = await reader.readexactly(int.from_bytes(head[:3], "little"))
        if head[3] == 0 and body[:1] == b"\x03":  # a query
            body = b"\x03" + (refusal(body[1:]) or body[1:])
        writer.write(len(body).to_bytes(3, "little") + head[3:] + body)


async def from_postgres_client(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    async def message() -> bytes:
        return await reader.readexactly(int.from_bytes(await reader.readexactly(4), "big") - 4)

    def send(kind: bytes, body: bytes) -> None:
        writer.write(kind + struct.pack("!I", len(body) + 4) + body)

    while (body := await message()) == SSL_REQUEST:
        send(b"", body)
    send(b"", body)
    instead = None
    while True:
        kind, body = await reader.readexactly(1), await message()
        if kind == b"P" and (instead := refusal(body.split(b"\0")[1])):  # Parse
            body = b"\0" + instead + b"\0" * 3
        elif kind == b"B" and instead:  # Bind, now without parameters
            body = b"\0" * 8
        send(kind, body)


async def from_server(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    while data := await reader.read(1 << 16):
        writer.write(data)


async def relay(client_reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
    try:
        server_reader, server = await asyncio.open_connection(HOST, int(INNER_PORT))
    except OSError:
        client.close()
        return
    from_client = from_mysql_client if DIALECT == "mysql" else from_postgres_client
    tasks = [asyncio.create_task(from_client(client_reader, server)),
             asyncio.create_task(from_server(server_reader, client))]
    await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)  # Either side has closed its connection.
    client.close()
    server.close()


async def main() -> None:
    await (await asyncio.start_server(relay, HOST, int(PORT))).serve_forever()


asyncio.run(main())
