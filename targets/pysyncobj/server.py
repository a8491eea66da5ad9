"""A key-value store on PySyncObj, with the HTTP interface of ../hashicorp-raft/server.go.

Any node takes requests, because the library passes them on to the leader. Reads go through the log.
"""
from __future__ import annotations

import json
import sys
import zlib
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pysyncobj

HOST, PORT, RAFT_PORT, PEERS, SNAPSHOT_EVERY, CHUNK_BYTES, RECONNECT, ELECTION_MS = sys.argv[1:9]
PACE = int(ELECTION_MS) / 400  # of the library's usual timers
PATIENCE_SECONDS = 30
positions: dict[str, int] = {}  # A member of Lists would become a part of its snapshots.


class Lists(pysyncobj.SyncObj):  # type: ignore[misc]  # The library has no types.
    def __init__(self) -> None:
        own = f"{HOST}:{RAFT_PORT}"
        settings = pysyncobj.SyncObjConf(
            journalFile="log",
            fullDumpFile="snapshot",
            logCompactionMinEntries=int(SNAPSHOT_EVERY),
            logCompactionBatchSize=int(CHUNK_BYTES),
            connectionRetryTime=float(RECONNECT),
            raftMinTimeout=0.4 * PACE,
            raftMaxTimeout=1.4 * PACE,
            connectionTimeout=3.5 * max(PACE, 1),
            appendEntriesPeriod=0.1 * PACE,
            autoTickPeriod=0.05 * PACE,
            onStateChanged=self.log_leadership,
        )
        super().__init__(own, [peer for peer in PEERS.split(",") if peer != own], settings)
        self.lists: dict[str, list[int]] = {}
        self.facts = {"applied": 0, "hash": 0}  # The hash is of all requests so far.
        self.addOnTickCallback(self.note_positions)

    def note_positions(self) -> None:
        """Runs in the library's thread. Its log always keeps the last entry of the snapshot."""
        positions.update(commit_index=self.raftCommitIndex,
                         last_index=self._SyncObj__getCurrentLogIndex())

    def log_leadership(self, _old: int, _new: int) -> None:
        if self._isLeader():
            print(f"leads in term {self._getTerm()}", flush=True)

    @pysyncobj.replicated  # type: ignore[misc]
    def apply(self, request: dict[str, Any]) -> list[int]:
        """Returns what the key held before, unless the request is an add."""
        digest = zlib.crc32(json.dumps(request).encode(), self.facts["hash"])
        self.facts = {"applied": self.raftLastApplied + 1, "hash": digest}
        f, key = request["f"], request["key"]
        before = self.lists.get(key, [])
        if f == "add":
            self.lists[key] = [*before, request["value"]]
            return []
        if f == "write" or (f == "cas" and before == [request["expected"]]):
            self.lists[key] = [request["value"]]
        return before


class Requests(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self, status: HTTPStatus, value: object) -> None:
        body = json.dumps(value).encode()
        try:
            self.send_response_only(status)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        except ConnectionError:  # The client has given up.
            self.close_connection = True

    def do_GET(self) -> None:
        """Serves /facts, /leader and /ready."""
        if self.path == "/facts":
            self.answer(HTTPStatus.OK, store.facts | positions)
            return
        status = store.getStatus()
        wanted = status["self"] if self.path == "/leader" else status["leader"]
        yes = status["leader"] is not None and status["leader"] == wanted
        self.answer(HTTPStatus.OK if yes else HTTPStatus.SERVICE_UNAVAILABLE, status["raft_term"])

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            self.answer(HTTPStatus.OK, store.apply(request, sync=True, timeout=PATIENCE_SECONDS))
        except pysyncobj.SyncObjException as error:
            self.answer(HTTPStatus.INTERNAL_SERVER_ERROR, f"the library says {error.errorCode}")


store = Lists()
ThreadingHTTPServer.request_queue_size = 64
ThreadingHTTPServer((HOST, int(PORT)), Requests).serve_forever()
