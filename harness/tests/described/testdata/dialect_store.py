"""dialect_store.py PORT SEED [broken]: a store that speaks a drawn dialect.

The node on port 9001 has the data, and the others ask it. A broken node that cannot reach it serves
its own old copy.
"""
import json
import socket
import socketserver
import sys
import threading

from dialects import Dialect

PORT, DIALECT, BROKEN = int(sys.argv[1]), Dialect(int(sys.argv[2])), "broken" in sys.argv
journal, lock = open("journal", "a"), threading.Lock()
data = dict(json.loads(line) for line in open("journal") if line.endswith("\n"))


def store(key, value):
    if PORT != 9001:
        with socket.create_connection(("127.0.0.1", 9100), 0.3) as link:
            link.sendall(json.dumps([key, value]).encode() + b"\n")
            data[key] = found = json.loads(link.makefile().readline())
            return found
    with lock:
        if value:
            print(json.dumps([key, value]), file=journal, flush=True)
            data[key] = value
        return data.get(key)


def respond(key, value=None):
    down = []
    try:
        found = store(key, value)
    except (OSError, ValueError):
        found, down = data.get(key), [0]
    meaning = "stored" if value else "value" if found else "absent"
    if down and (value or not BROKEN):
        meaning = "refused"
    return DIALECT.respond(meaning, not value, key, found, 1, PORT - 9001, 1, down)


class Peer(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            self.wfile.write(json.dumps(store(*json.loads(line))).encode() + b"\n")


class Client(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            while DIALECT.transport == "http" and self.rfile.readline().strip():
                pass
            status, body, errors = respond(*line.decode().split()[1].strip("/").split("/"))
            size = len(body.encode())
            self.wfile.write({
                "http": f"HTTP/1.1 {status} X\r\nContent-Length: {size}\r\n\r\n{body}",
                "lines": f"{body}\n",
                "command": f"{status}\n{body}\n{errors}\n"}[DIALECT.transport].encode())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address, daemon_threads, request_queue_size = True, True, 128

    def handle_error(self, *_):
        pass


if PORT == 9001:
    threading.Thread(target=Server(("127.0.0.1", 9100), Peer).serve_forever, daemon=True).start()
Server(("127.0.0.1", PORT), Client).serve_forever()
