"""Makes Kazoo's client, with the access of --connect if there is one."""
from __future__ import annotations

import socket
from typing import Any

import cleave_access as access
from kazoo.client import KazooClient
from kazoo.handlers.threading import SequentialThreadingHandler
from kazoo.security import CREATOR_ALL_ACL


def open_tls(address: tuple[str, int], timeout: float | None = None, **_: object) -> socket.socket:
    """Kazoo's own TLS does not verify the server's name."""
    plain = socket.create_connection(address, timeout)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return access.tls_context().wrap_socket(plain, server_hostname=access.HOST)


def client_of(server: str, **options: Any) -> Any:
    handler = SequentialThreadingHandler()
    if access.TLS:
        select = handler.select

        def select_decrypted(readers: list[Any], *rest: Any) -> Any:
            """One record may have several answers, and the kernel does not see those that wait."""
            waiting = [one for one in readers if hasattr(one, "pending") and one.pending()]
            return (waiting, [], []) if waiting else select(readers, *rest)

        handler.create_connection, handler.select = open_tls, select_decrypted
    if access.USER:
        options.update(auth_data=[("digest", f"{access.USER}:{access.PASSWORD}")],
                       default_acl=CREATOR_ALL_ACL)
    return KazooClient(f"{server}/{access.PLACE}".rstrip("/"), handler=handler, **options)
