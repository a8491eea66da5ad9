"""client.py TYPE WRITES IP PORT PEERS: each register, and each element of the set, is an entry.

WRITES is "any", or "first" to send all changes to the first provider.
"""
import sys
from contextlib import suppress

import ldap
from cleave_access import HOSTS, SERVER
from cleave_client import seconds_left, serve
from connection import ROOT, bind
from ldap.ldapobject import LDAPObject

TYPE, WRITES, IP, PORT, PEERS = sys.argv[1:]


def timed(provider: LDAPObject) -> LDAPObject:
    provider.timeout = seconds_left()
    return provider


def connect(server: str) -> LDAPObject:
    # This opens the connection, so that a write to a server that is down fails for certain.
    return bind(server, 5 if SERVER else 1, seconds_left())


class Client:
    def __init__(self) -> None:
        self.reader = connect(SERVER or f"{IP}:{PORT}")
        first = HOSTS[0] if HOSTS else f"{PEERS.split(',')[0]}:{PORT}"
        self.writer = self.reader if WRITES == "any" else connect(first)

    def numbers(self, base: str, scope: int) -> list[int]:
        entries = timed(self.reader).search_s(base, scope, attrlist=["serialNumber"])
        return [int(fields["serialNumber"][0]) for _, fields in entries]

    def create(self, name: object, number: int) -> None:
        fields = [("objectClass", [b"device"]), ("serialNumber", [str(number).encode()])]
        timed(self.writer).add_s(f"cn={name},{ROOT}", fields)

    def read(self, key: str, _: None) -> list[int] | int | None:
        if TYPE == "set":
            return self.numbers(ROOT, ldap.SCOPE_ONELEVEL)
        try:
            return self.numbers(f"cn={key},{ROOT}", ldap.SCOPE_BASE)[0]
        except ldap.NO_SUCH_OBJECT:
            return None

    def write(self, key: str, value: int) -> None:
        change = (ldap.MOD_REPLACE, "serialNumber", [str(value).encode()])
        try:
            timed(self.writer).modify_s(f"cn={key},{ROOT}", [change])
        except ldap.NO_SUCH_OBJECT:
            self.create(key, value)

    def delete(self, key: str, _: None) -> None:
        with suppress(ldap.NO_SUCH_OBJECT):
            timed(self.writer).delete_s(f"cn={key},{ROOT}")

    def add(self, _: None, element: int) -> None:
        self.create(element, element)


serve(Client, {ldap.ALREADY_EXISTS: "key-already-exists"})
