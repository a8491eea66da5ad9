"""The login and TLS of --connect. The URL wins over the user's cqlshrc."""
from __future__ import annotations

import configparser
import ssl
from typing import Any

import cleave_access as access
from cassandra.auth import PlainTextAuthProvider


def read(path: str) -> configparser.ConfigParser:
    file = configparser.ConfigParser(interpolation=None)
    try:
        file.read(path)
    except configparser.Error:  # Its text quotes a line, which may have the password.
        raise ValueError(f"{path} is no valid INI file") from None
    return file


def account_in(rc: configparser.ConfigParser) -> tuple[str, str]:
    provider = rc.get("auth_provider", "classname", fallback="PlainTextAuthProvider")
    if provider != "PlainTextAuthProvider":
        raise ValueError(f"{access.CONFIG} asks for {provider}, and only passwords are supported")
    usual = "~/.cassandra/credentials" if access.HOST else ""
    credentials = read(access.path_of(rc.get("authentication", "credentials", fallback=usual)))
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
        rc = read(access.CONFIG)
        self.user, password = account_in(rc)
        self.tls = "none"
        self.options: dict[str, Any] = {}
        if self.user:
            self.options["auth_provider"] = PlainTextAuthProvider(self.user, password)
        cacert, cert, key = (access.path_of(rc.get("ssl", name, fallback=""))
                             for name in ("certfile", "usercert", "userkey"))
        cacert = access.path_of(rc.get("certfiles", host, fallback=cacert))
        # Many users turn TLS on with cqlsh --ssl, so its settings alone ask for it.
        configured = bool(cacert or rc.has_section("ssl") and rc.options("ssl"))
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
