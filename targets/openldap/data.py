"""The entries of runs in a directory that the user runs. Each run has one unit below the base."""
import contextlib
import socket
from typing import Iterator

import cleave_access as access
import ldap
from cleave_data import SECONDS, Data, Page, Refusal, main
from connection import ROOT, bind


class Entries(Data):
    account = access.USER

    def __init__(self) -> None:
        if not access.PLACE:
            raise Refusal("the URL needs a base DN, as in ldap://HOST/ou=scratch,dc=example")
        if access.USER and not access.PASSWORD:  # A server may take that for an anonymous bind.
            raise Refusal("the bind DN needs its password, in the URL or in CLEAVE_PASSWORD")
        try:
            self.server = bind(access.SERVER, SECONDS, SECONDS)
        except ldap.SERVER_DOWN:
            if access.TLS:  # libldap does not say what is wrong with a certificate.
                plain = socket.create_connection((access.HOST, access.PORT), SECONDS)
                access.tls_context().wrap_socket(plain, server_hostname=access.HOST).close()
            raise

    def create(self, owner: str) -> None:
        self.server.add_s(ROOT, [("objectClass", [b"organizationalUnit"]),
                                 ("description", [owner.encode()])])

    def names(self, start: str) -> list[str]:
        found = self.server.search_s(access.PLACE, ldap.SCOPE_ONELEVEL, f"(ou={start}*)", ["ou"])
        return [fields["ou"][0].decode() for name, fields in found if name]

    def owner(self, prefix: str) -> str:
        with contextlib.suppress(ldap.NO_SUCH_OBJECT, KeyError):
            [(_, fields)] = self.server.search_s(f"ou={prefix},{access.PLACE}", ldap.SCOPE_BASE)
            return str(fields["description"][0].decode())
        return ""

    def some_children(self, unit: str) -> list[str]:
        """They are taken one by one, because the server limits the size of a search."""
        search, names = self.server.search(unit, ldap.SCOPE_ONELEVEL, attrlist=["1.1"]), []
        with contextlib.suppress(ldap.SIZELIMIT_EXCEEDED):
            while entries := self.server.result(search, all=0)[1]:
                names.append(entries[0][0])
        return names

    def pages(self, start: str, cursor: str) -> Iterator[Page]:
        """The name of an entry is that of its unit, a slash and its DN."""
        units = self.names(start)
        while start == access.RUN_PREFIX and start in units and (some := self.some_children(ROOT)):
            yield [f"{start}/{child}" for child in some], ""
        yield units, ""

    def remove(self, name: str) -> None:
        self.server.delete_s(name.removeprefix(access.RUN_PREFIX).removeprefix("/") or ROOT)


main(Entries)
