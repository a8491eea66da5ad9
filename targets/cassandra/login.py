"""The login and TLS of --connect. The URL wins over the user's cqlshrc."""
from __future__ import annotations

import configparser
import ssl
from typing import Any

import cleave_access as access
from cassandra.auth import PlainTextAuthProvider

LOGIN = {"username", "password"}
SETTINGS = {
    "authentication": LOGIN | {"credentials", "keyspace"},
    "auth_provider": LOGIN | {"module", "classname"},
    "PlainTextAuthProvider": LOGIN,
    "connection": {"hostname", "port", "ssl", "factory", "timeout", "request_timeout",
                   "client_timeout"},
    "ssl": {"certfile", "validate", "usercert", "userkey", "version"}}
OTHER_SECTIONS = {"certfiles", "ui", "cql", "csv", "copy", "copy-to", "copy-from", "history",
                  "protocol", "tracing"}


def read(name: str) -> configparser.ConfigParser:
    """A setting that is misspelt or misplaced may have asked for TLS or for another account."""
    file, path = access.ini_file(name), access.file_path(name)
    for section in file.sections():
        if section not in SETTINGS and section.partition(":")[0] not in OTHER_SECTIONS:
            raise ValueError(f"{path}: Cleave cannot honour the section [{section}]")
        for key, value in file.items(section):
            of_access = any(key in keys for keys in SETTINGS.values()) and key != "version"
            if key not in SETTINGS.get(section, ()) and (section in SETTINGS or of_access):
                raise ValueError(f"{path}: Cleave cannot honour {key} in [{section}]")
            if of_access and not value:
                raise ValueError(f"{path}: {key} in [{section}] is empty")
    return file


def account_in(rc: configparser.ConfigParser) -> tuple[str, str]:
    provider = rc.get("auth_provider", "classname", fallback="PlainTextAuthProvider")
    if provider != "PlainTextAuthProvider":
        raise ValueError(f"{access.CONFIG} asks for {provider}, and only passwords are supported")
    credentials = read("credentials")
    user, password = (rc.get("authentication", name, fallback="")
                      or credentials.get(provider, name, fallback="")
                      or rc.get("auth_provider", name, fallback="")
                      for name in ("username", "password"))
    if access.USER and user and access.USER != user:
        password = ""
    user, password = access.USER or user, access.PASSWORD or password
    if password and not user:
        raise ValueError("the password needs a user, as in USER@HOST")
    return user, password


class Login:
    def __init__(self, host: str) -> None:
        rc = read("config")
        self.user, password = account_in(rc)
        self.tls = "none"
        self.options: dict[str, Any] = {}
        if self.user:
            self.options["auth_provider"] = PlainTextAuthProvider(self.user, password)
        cacert, cert, key = (access.path_of(rc.get("ssl", name, fallback=""))
                             for name in ("certfile", "usercert", "userkey"))
        cacert = access.path_of(rc.get("certfiles", host, fallback=cacert))
        # Many users turn TLS on with cqlsh --ssl, so its settings alone ask for it.
        configured = bool(cacert or rc.has_section("ssl") and rc.options("ssl")
                          or "ssl" in rc.get("connection", "factory", fallback=""))
        if not access.TLS and not rc.getboolean("connection", "ssl", fallback=configured):
            return
        if access.CERT:
            cert, key = access.CERT, access.KEY
        self.tls, context = "verified", access.tls_context(access.CACERT or cacert, cert, key)
        if not access.TLS and not rc.getboolean("ssl", "validate", fallback=True):
            self.tls, context.check_hostname = "unverified", False
            context.verify_mode = ssl.CERT_NONE
        elif not access.TLS and cacert:  # cqlsh does not verify the name.
            self.tls, context.check_hostname = "authority", False
        self.options.update(ssl_context=context, ssl_options={"server_hostname": host})
