"""directory.py PORT IP,IP,...: creates the root entry, and waits until every provider has it."""
import sys
import time

import ldap
from ldap.ldapobject import LDAPObject

ROOT = "o=cleave"


def has_root(provider: LDAPObject) -> bool:
    try:
        return bool(provider.search_s(ROOT, ldap.SCOPE_BASE))
    except ldap.NO_SUCH_OBJECT:
        return False


def create_root(providers: list[LDAPObject]) -> None:
    if not has_root(providers[0]):
        providers[0].add_s(ROOT, [("objectClass", [b"organization"])])
    while not all(has_root(provider) for provider in providers):
        time.sleep(0.1)


if __name__ == "__main__":
    create_root([ldap.initialize(f"ldap://{ip}:{sys.argv[1]}") for ip in sys.argv[2].split(",")])
