"""A connection of PyMySQL for api.py and audit.py. It never retries, and all values are text.

It has no passwords, because Cleave's account on the servers that it starts has none.
"""
from __future__ import annotations

import contextlib
from typing import Iterator, Optional

try:
    import pymysql
except ModuleNotFoundError as missing:
    raise ModuleNotFoundError(f"{missing}: install the package python3-pymysql") from None

Row = list[Optional[str]]
CLIENT_ERRORS = range(2000, 3000)


class SqlError(Exception):
    def __init__(self, code: int, message: str) -> None:
        super().__init__(f"{code} {message}")
        self.code = code


@contextlib.contextmanager
def own_errors() -> Iterator[None]:
    """PyMySQL has one class for a lost connection and for most refusals of the server."""
    try:
        yield
    except pymysql.Error as error:
        if len(error.args) == 2 and error.args[0] and error.args[0] not in CLIENT_ERRORS:
            raise SqlError(*error.args) from None
        raise ConnectionError(str(error)) from None


class Session:
    def __init__(self, host: str, port: int) -> None:
        """A `host` that begins with a slash is a Unix socket."""
        with own_errors():
            self.connection = pymysql.connect(
                host=host, port=port, unix_socket=host if host.startswith("/") else None,
                user="cleave", charset="utf8mb4", conv={}, use_unicode=False, autocommit=None,
                ssl_disabled=True)

    def run(self, sql: str) -> list[Row]:
        """Returns the rows of the first result. Each byte of a value becomes one character."""
        with own_errors(), self.connection.cursor() as cursor:
            cursor.execute(sql)
            return [[None if value is None else value.decode("latin-1") for value in row]
                    for row in cursor]

    def words(self, sql: str) -> list[list[str]]:
        """Returns rows of names and other text, with "" for NULL."""
        return [[(value or "").encode("latin-1").decode(errors="replace") for value in row]
                for row in self.run(sql)]

    def close(self) -> None:
        if self.connection.open:
            self.connection.close()
