"""The access to a running store, for a target file with "connect": see docs/target-files.md.

On servers that Cleave starts, every value is empty.
"""
from __future__ import annotations

import functools
import json
import os
from typing import TYPE_CHECKING

if TYPE_CHECKING:  # Most clients need not pay for these imports.
    from configparser import ConfigParser
    from http.client import HTTPConnection
    from ssl import SSLContext


def _given(name: str) -> str:
    return os.environ.get(f"CLEAVE_{name}", "")


HOST, PORT = _given("HOST"), int(_given("PORT") or 0)
SERVER = f"[{HOST}]:{PORT}" if ":" in HOST else HOST and f"{HOST}:{PORT}"
HOSTS = _given("HOSTS").split(",") if HOST else []
USER, PASSWORD, TOKEN, MECHANISM = map(_given, ("USER", "PASSWORD", "TOKEN", "MECHANISM"))
TLS = bool(_given("TLS"))
CACERT, CERT, KEY, CONFIG = map(_given, ("CACERT", "CERT", "KEY", "CONFIG"))
SERVER_NAME = _given("SERVER_NAME")
PLACE, PREFIX, RUN_PREFIX = map(_given, ("PLACE", "PREFIX", "RUN_PREFIX"))
OPTIONS: dict[str, str] = json.loads(_given("OPTIONS") or "{}")


def node_at(server: str) -> str | None:
    """The `served_by` of HOST:PORT. A user's nodes may share a host, or be missing from the URL."""
    if not HOST:
        return server.rpartition(":")[0]
    return f"n{HOSTS.index(server) + 1}" if server in HOSTS else None


def path_of(name: str) -> str:
    """Finds a file that the user's settings name. A command has another home and directory."""
    if name.startswith("~/"):
        return _given("USER_HOME") + name[1:]
    return name and os.path.join(_given("USER_DIRECTORY"), name)


def file_path(name: str) -> str:
    """For messages about one of the "files" of the target file."""
    return _given(f"FILE_{name.upper()}")


def ini_file(name: str) -> ConfigParser:
    """Parses one of the "files", which Cleave has decoded. No message quotes a value."""
    import configparser
    file = configparser.ConfigParser(interpolation=None)
    try:
        file.read_string(_given(f"TEXT_{name.upper()}"), file_path(name))
    except (configparser.DuplicateOptionError, configparser.DuplicateSectionError) as error:
        raise ValueError(str(error)) from None
    except configparser.Error:
        raise ValueError(f"{file_path(name)} is no valid INI file") from None
    return file


@functools.cache
def tls_context(cacert: str = CACERT, cert: str = CERT, key: str = KEY) -> SSLContext:
    """It verifies the server's authority and name."""
    import ssl
    context = ssl.create_default_context(cafile=cacert or None)
    # From 3.13 on, Python would refuse many private authorities that the stores' own tools accept.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    if cert:
        context.load_cert_chain(cert, key or None, password="")  # Otherwise OpenSSL prompts.
    return context


def http_connection(server: str = SERVER, timeout: float | None = None) -> HTTPConnection:
    import http.client

    class Secure(http.client.HTTPSConnection):
        def connect(self) -> None:
            http.client.HTTPConnection.connect(self)
            self.sock = tls_context().wrap_socket(self.sock,
                                                  server_hostname=SERVER_NAME or self.host)

    if TLS:
        return Secure(server, timeout=timeout, context=tls_context())
    return http.client.HTTPConnection(server, timeout=timeout)
