"""A replicated set with one misbehaviour, and a load and a check for it.

sabotaged_set.py serve PORT NODE DATA FOLDER WHAT WHERE WHEN | load | check
The nodes share a file in FOLDER. The misbehaviour begins with their start number WHEN.
"""
import os
import socket
import sys
import time
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer


def serve(port: str, node: str, data: str, folder: str, what: str, where: str, when: str) -> None:
    starts, shared = Path(data, "starts"), Path(folder, "set")
    with starts.open("a") as file, shared.open("a"):
        file.write(".")
    if where not in ("all", node) or starts.stat().st_size < int(when):
        what = "nothing"
    frozen = shared.read_text()

    class Handler(StreamRequestHandler):
        def handle(self) -> None:
            element = self.rfile.readline().decode().strip()
            if what == "hangs":
                time.sleep(999)
            if element and what not in ("drops", "refuses"):
                with shared.open("a") as file:
                    file.write(element + " ")
            kept = {"stops": frozen, "forgets": ""}.get(what, shared.read_text())
            self.wfile.write(b"no" if what == "refuses" else f"ok {kept}".encode())

    ThreadingTCPServer.allow_reuse_address = True
    ThreadingTCPServer(("", int(port)), Handler).serve_forever()


def ask(host: str, element: str = "") -> set[str]:
    """Exits with 75 unless the node serves."""
    try:
        with socket.create_connection((host, int(os.environ["STORE_PORT"])), timeout=999) as server:
            server.sendall(f"{element}\n".encode())
            words = server.makefile().read().split()
    except OSError:
        words = []
    if words[:1] != ["ok"]:
        sys.exit(75)
    return set(words)


def work(role: str) -> None:
    hosts = os.environ["STORE_HOSTS"].split(",")
    for host in hosts:
        element = os.urandom(16).hex()
        ask(host, element)
        with open("acknowledged", "a") as file:
            print(element, file=file)
    acknowledged = set(Path("acknowledged").read_text().split())
    if role == "check" and any(acknowledged - ask(host) for host in hosts):
        sys.exit("an acknowledged element is missing")


if __name__ == "__main__":
    serve(*sys.argv[2:]) if sys.argv[1] == "serve" else work(sys.argv[1])
