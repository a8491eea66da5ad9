"""client.py IP PORT: the operations of kv, each on a connection of its own."""
import json
import socket
import sys

from cleave_client import serve


class Client:
    def ask(self, line: str) -> object:
        with socket.create_connection((sys.argv[1], int(sys.argv[2]))) as server:
            server.sendall(f"{line}\n".encode())
            return json.loads(server.makefile().readline())

    def read(self, key: str, _: None) -> object:
        return self.ask(key)

    def write(self, key: str, value: int) -> None:
        self.ask(f"{key} {value}")


serve(Client, {ConnectionRefusedError: "connection-refused"})
