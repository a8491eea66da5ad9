"""A connection of psycopg2 for api.py and audit.py. It never retries, and all values are text.

It has no passwords, because the servers that Cleave starts trust their network.
"""
from __future__ import annotations

import io
import os

try:
    import psycopg2
    from psycopg2 import extensions
except ModuleNotFoundError as missing:
    raise ModuleNotFoundError(f"{missing}: install the package python3-psycopg2") from None

# With variables such as PGHOSTADDR, libpq would connect to another server than the one under test.
for variable in [name for name in os.environ if name.startswith("PG")]:
    del os.environ[variable]

AS_TEXT = extensions.new_type(tuple(extensions.string_types), "AS_TEXT", lambda text, _: text)


class SqlError(Exception):
    def __init__(self, error: psycopg2.Error) -> None:
        super().__init__(f"{error.pgcode} {error.diag.message_primary}")
        self.state = error.pgcode
        self.fatal = (error.diag.severity_nonlocalized or error.diag.severity) != "ERROR"


class Session:
    def __init__(self, host: str, port: int, user: str, database: str = "postgres",
                 **settings: str) -> None:
        """A `host` that begins with a slash is the folder of a Unix socket. A refusal raises
        ConnectionError too, because libpq does not report its SQLSTATE."""
        options = [f"--{name}={value}".replace(" ", "\\ ") for name, value in settings.items()]
        try:
            self.connection = psycopg2.connect(
                host=host, port=port, user=user, dbname=database, options=" ".join(options),
                client_encoding="UTF8", sslmode="disable", gssencmode="disable")
        except psycopg2.OperationalError as error:
            raise ConnectionError(" ".join(str(error).split())) from None
        self.connection.autocommit = True
        self.close = self.connection.close
        extensions.register_type(AS_TEXT, self.connection)
        extensions.register_type(extensions.BYTES, self.connection)  # Damaged text is no UTF-8.

    @property
    def idle(self) -> bool:
        return bool(self.connection.info.transaction_status == extensions.TRANSACTION_STATUS_IDLE)

    def run(self, sql: str, copy: str | None = None) -> list[list[str]]:
        """Returns the last statement's rows, with "" for NULL. `copy` is for COPY FROM STDIN."""
        try:
            cursor = self.connection.cursor()
            if copy is None:
                cursor.execute(sql)
            else:
                cursor.copy_expert(sql, io.StringIO(copy))
        except psycopg2.Error as error:
            if error.pgcode:
                raise SqlError(error) from None
            raise ConnectionError(" ".join(str(error).split())) from None
        rows = [] if cursor.description is None else cursor.fetchall()  # A row may have no column.
        return [[one.decode(errors="backslashreplace") if isinstance(one, bytes) else one or ""
                 for one in row] for row in rows]
