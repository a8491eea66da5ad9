"""The connections of clients, with the access of --connect if there is one."""
from __future__ import annotations

import socket

import cleave_access as access
import cleave_resp
from cleave_resp import ServerError

MOST_REDIRECTIONS = 4


def address_in(redirection: ServerError, asked: str) -> tuple[str, int]:
    """A redirection without a host means the one that was asked."""
    host, _, port = str(redirection).split()[2].rpartition(":")
    return host or asked, int(port)


class Server(cleave_resp.Server):
    def __init__(self, host: str, port: int, timeout: float | None = None):
        super().__init__(host, port, timeout)
        if access.USER or access.PASSWORD:
            [answer] = self.send([("AUTH", *filter(None, [access.USER]), access.PASSWORD)])
            if isinstance(answer, ServerError):
                raise PermissionError(str(answer))

    def _open(self, timeout: float | None) -> socket.socket:
        if not access.TLS:
            return super()._open(timeout)
        import ssl  # Most clients need not pay for this import.
        # Nodes announce addresses, which a certificate may lack. So a name of the URL will do.
        known = [one.rpartition(":")[0].strip("[]") for one in access.HOSTS]
        context, errors = access.tls_context(), []
        for name in dict.fromkeys([self.host, *known]):
            try:
                return context.wrap_socket(super()._open(timeout), server_hostname=name)
            except ssl.SSLCertVerificationError as error:
                errors.append(error)
        raise errors[0]
