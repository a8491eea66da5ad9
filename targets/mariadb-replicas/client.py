"""client.py IP PORT INTERFACE: a client of the primary, whose statements commit by themselves."""
from __future__ import annotations

import pathlib
import sys

from cleave_client import Fail, serve

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "mariadb"))
from session import Session  # noqa: E402


class Client:
    def __init__(self) -> None:
        self.sql = Session(sys.argv[1], int(sys.argv[2]))
        self.close = self.sql.close

    def numbers(self, query: str) -> list[int]:
        return [int(row[0]) for row in self.sql.words(query)]

    def read(self, key: str, _: None) -> object:
        if sys.argv[3] == "set":
            return self.numbers("SELECT value FROM cleave.element")
        values = self.numbers(f"SELECT value FROM cleave.register WHERE name = '{key}'")
        return values[0] if values else None

    def add(self, _: None, value: int) -> None:
        self.sql.run(f"INSERT INTO cleave.element VALUES ({value})")

    def write(self, key: str, value: int) -> None:
        self.sql.run(f"INSERT INTO cleave.register VALUES ('{key}', {value}) "
                     f"ON DUPLICATE KEY UPDATE value = {value}")

    def cas(self, key: str, value: list[int]) -> None:
        self.sql.run("START TRANSACTION")
        held = self.numbers(f"SELECT value FROM cleave.register WHERE name = '{key}' FOR UPDATE")
        if held != value[:1]:
            self.sql.run("ROLLBACK")
            raise Fail("conflict")
        self.write(key, value[1])
        self.sql.run("COMMIT")


serve(Client)
