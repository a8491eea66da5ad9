"""kv.py PORT PORT,PORT,PORT: a key-value store on Raft, the example of docs/your-own-store.md.

It has four bugs on purpose, which that guide finds and fixes. It keeps its journal in the working
directory, and has neither snapshots nor changes of members.

PUT /kv/KEY and GET /kv/KEY work only on the leader. GET /status and GET /dump work on every node.
"""
import asyncio
import contextlib
import json
import os
import random
import sys
import time
import zlib
from http import HTTPStatus
from typing import Any, NamedTuple

HEARTBEAT = 0.03  # seconds
ELECTION_TIMEOUT = 0.12
ENTRIES_PER_MESSAGE = 100
PEER_GREETING = b"RAFT\n"  # Peers and clients share one port.

Message = dict[str, Any]
Response = tuple[int, str]


class Entry(NamedTuple):
    term: int
    key: str = ""
    value: str | None = None  # An entry without a value changes nothing.
    time: float = 0


class Node:
    """Follows figure 2 of the Raft paper (Ongaro and Ousterhout, 2014). A port names a node."""

    def __init__(self, port: int, ports: list[int]) -> None:
        self.port = port
        self.peers = [other for other in ports if other != port]
        self.majority = len(ports) // 2 + 1
        self.links: dict[int, asyncio.StreamWriter] = {}
        self.term = 0
        self.vote: int | None = None
        self.log = [Entry(0)]
        self.applied = 0
        self.checksum = 0  # of all applied entries
        self.data: dict[str, Message] = {}
        self.voters: set[int] = set()
        self.sent: dict[int, int] = {}
        self.matched: dict[int, int] = {}
        self.waiting: dict[int, asyncio.Future[Response]] = {}
        self.journal = open(f"journal-{port}", "ab+")
        self.recover()
        self.become("follower")
        self.postpone_election()

    @property
    def last(self) -> int:
        return len(self.log) - 1

    def recover(self) -> None:
        os.fsync(os.open(".", os.O_RDONLY))  # A power loss may take the name of a new file.
        self.journal.seek(0)
        intact = 0
        with contextlib.suppress(ValueError):  # A crash may tear the last record.
            for line in self.journal:
                record = json.loads(line[:line.index(b"\n")])
                self.log[record["index"]:] = [Entry(*entry) for entry in record["entries"]]
                intact += len(line)
        self.journal.truncate(intact)
        os.fsync(self.journal)

    def save(self, index: int, entries: list[Entry]) -> None:
        """Replaces the log from `index` on, and makes it durable with the term and the vote."""
        self.log[index:] = entries
        record = {"term": self.term, "vote": self.vote, "index": index, "entries": entries}
        try:
            self.journal.write(json.dumps(record).encode() + b"\n")
            self.journal.flush()
            os.fsync(self.journal)
        except OSError as error:  # No later sync would save this record.
            print(f"cannot write the journal: {error}", flush=True)
            os._exit(1)

    def save_vote(self, term: int, vote: int | None) -> None:
        self.term, self.vote = term, vote
        self.save(self.last + 1, [])

    def become(self, role: str) -> None:
        self.role = role
        print(f"{role} in term {self.term}", flush=True)
        while self.waiting:
            self.waiting.popitem()[1].set_result((500, "outcome unknown"))

    def postpone_election(self) -> None:
        self.election_at = time.monotonic() + ELECTION_TIMEOUT * random.uniform(1, 2)

    def tick(self) -> None:
        if self.role == "leader":
            self.postpone_election()
            self.replicate()
        elif time.monotonic() > self.election_at:
            self.save_vote(self.term + 1, self.port)
            self.become("candidate")
            self.postpone_election()
            self.voters = {self.port}
            for peer in self.peers:
                self.send(peer, "campaign", last=self.last, last_term=self.log[-1].term)

    def send(self, peer: int, kind: str, **body: Any) -> None:
        link = self.links.get(peer)
        if link and not link.is_closing() and link.transport.get_write_buffer_size() == 0:
            link.write(json.dumps([self.port, self.term, kind, body]).encode() + b"\n")

    def receive(self, peer: int, term: int, kind: str, body: Message) -> None:
        if term > self.term:
            self.save_vote(term, None)
            self.become("follower")
        if term == self.term:
            getattr(self, "on_" + kind)(peer, **body)

    def on_campaign(self, peer: int, last: int, last_term: int) -> None:
        up_to_date = last >= self.last
        if up_to_date and self.vote in (None, peer):
            self.save_vote(self.term, peer)
            self.postpone_election()
            self.send(peer, "vote")

    def on_vote(self, peer: int) -> None:
        self.voters.add(peer)
        if self.role == "candidate" and len(self.voters) >= self.majority:
            self.become("leader")
            self.sent = dict.fromkeys(self.peers, self.last)
            self.matched = dict.fromkeys(self.peers, 0)
            self.propose("", None)  # Older entries commit only with one of this term.

    def propose(self, key: str, value: str | None) -> asyncio.Future[Response]:
        self.save(self.last + 1, [Entry(self.term, key, value, time.time())])
        self.replicate()
        self.waiting[self.last] = asyncio.Future()
        return self.waiting[self.last]

    def replicate(self) -> None:
        for peer, after in self.sent.items():
            entries = self.log[after + 1:after + 1 + ENTRIES_PER_MESSAGE]
            self.send(peer, "append", after=after, after_term=self.log[after].term,
                      entries=entries, commit=self.applied)
            self.sent[peer] += len(entries)

    def on_append(self, peer: int, after: int, after_term: int, entries: list[list[Any]],
                  commit: int) -> None:
        if self.role != "follower":
            self.become("follower")
        if after > self.last or self.log[after].term != after_term:
            self.send(peer, "refused", retry_after=min(self.applied, after - 1))
        else:
            new = [Entry(*entry) for entry in entries]
            end = after + len(new)
            if self.log[after + 1:end + 1] != new:
                self.save(after + 1, new)
            self.apply(min(commit, end))
            self.send(peer, "appended", end=end)
        self.postpone_election()

    def on_refused(self, peer: int, retry_after: int) -> None:
        if self.role == "leader":
            self.sent[peer] = retry_after

    def on_appended(self, peer: int, end: int) -> None:
        if self.role == "leader":
            self.matched[peer] = max(self.matched[peer], end)
            commit = sorted([self.last, *self.matched.values()])[-self.majority]
            if self.log[commit].term == self.term:
                self.apply(commit)

    def apply(self, commit: int) -> None:
        while self.applied < commit:
            self.applied += 1
            entry = self.log[self.applied]
            self.checksum = zlib.crc32(json.dumps(entry).encode(), self.checksum)
            if entry.value is not None:
                self.data[entry.key] = {"text": entry.value, "modified": time.time()}
            if self.applied in self.waiting:
                response = self.read(entry.key) if entry.value is None else (200, "OK")
                self.waiting.pop(self.applied).set_result(response)

    def read(self, key: str) -> Response:
        return (200, self.data[key]["text"]) if key in self.data else (404, "no such key")

    async def respond(self, method: str, path: str, body: str) -> Response:
        if path == "/status":
            return 200, json.dumps({"role": self.role, "term": self.term,
                                    "applied": self.applied, "checksum": self.checksum})
        if path == "/dump":
            lines: list[Message] = [{"position": self.applied}]
            lines += [{"name": key, "value": value} for key, value in self.data.items()]
            return 200, "".join(json.dumps(line) + "\n" for line in lines)
        if self.role != "leader" or self.log[self.applied].term != self.term:
            return 503, "not the leader"
        key = path.removeprefix("/kv/")
        if method == "GET":
            return self.read(key)
        return await self.propose(key, body)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(ConnectionError, EOFError):
            while (request := await reader.readuntil()) != PEER_GREETING:
                method, path, _ = request.decode().split()
                length = 0
                while header := (await reader.readuntil()).strip().lower():
                    if header.startswith(b"content-length:"):
                        length = int(header.split(b":")[1])
                body = await reader.readexactly(length)
                status, text = await self.respond(method, path, body.decode())
                writer.write(f"HTTP/1.1 {status} {HTTPStatus(status).phrase}\r\n"
                             f"Content-Length: {len(text.encode())}\r\n\r\n{text}".encode())
            while True:
                self.receive(*json.loads(await reader.readuntil()))

    async def keep_link(self, peer: int) -> None:
        while True:
            with contextlib.suppress(OSError, asyncio.TimeoutError):
                reader, link = await asyncio.wait_for(asyncio.open_connection("127.0.0.1", peer), 1)
                with contextlib.closing(link):
                    link.write(PEER_GREETING)
                    self.links[peer] = link
                    await reader.read()
            await asyncio.sleep(HEARTBEAT)

    async def keep_time(self) -> None:
        while True:
            await asyncio.sleep(HEARTBEAT)
            self.tick()

    async def run(self) -> None:
        async with await asyncio.start_server(self.serve, "127.0.0.1", self.port, limit=2**26):
            await asyncio.gather(self.keep_time(), *map(self.keep_link, self.peers))


if __name__ == "__main__":
    asyncio.run(Node(int(sys.argv[1]), [int(port) for port in sys.argv[2].split(",")]).run())
