"""reproduce.py [WRITERS]: shows without Cleave that OpenLDAP's providers diverge.

Three providers run on loopback, without any fault. WRITERS of them (default 3) add and delete the
same names at the same time. The exit code is 1 if they still differ after 30 s.
"""
import random
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path

import ldap
from directory import ROOT, create_root
from ldap.ldapobject import LDAPObject

PORTS = {1: 38911, 2: 38912, 3: 38913}


def configuration(number: int, folder: Path) -> str:
    text = ""
    for line in Path(__file__).with_name("slapd.conf").read_text().splitlines(keepends=True):
        if "{other." not in line:
            text += line.format(id=number, data=folder)
            continue
        for other in PORTS.keys() - {number}:
            peer = line.replace("{other.id}", str(other)).replace("{other.ip}", "127.0.0.1")
            text += peer.format(port=PORTS[other])
    return text


def start(number: int, stack: ExitStack) -> LDAPObject:
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    (folder / "slapd.conf").write_text(configuration(number, folder))
    url = f"ldap://127.0.0.1:{PORTS[number]}"
    command = ["/usr/sbin/slapd", "-d", "0", "-f", str(folder / "slapd.conf"), "-h", url]
    server = stack.enter_context(subprocess.Popen(command))
    stack.callback(server.terminate)
    while True:
        time.sleep(0.5)
        if server.poll() is not None:
            sys.exit(f"slapd did not start at {url}")
        with suppress(ldap.SERVER_DOWN):
            provider = ldap.initialize(url)
            provider.simple_bind_s()
            return provider


def race(provider: LDAPObject, name: str) -> None:
    for _ in range(4):
        with suppress(ldap.ALREADY_EXISTS, ldap.NO_SUCH_OBJECT):
            if random.random() < 0.5:
                provider.add_s(name, [("objectClass", [b"device"])])
            else:
                provider.delete_s(name)


def names(provider: LDAPObject) -> set[str]:
    return {name for name, _ in provider.search_s(ROOT, ldap.SCOPE_ONELEVEL)}


def position(provider: LDAPObject) -> frozenset[bytes]:
    [(_, root)] = provider.search_s(ROOT, ldap.SCOPE_BASE, attrlist=["contextCSN"])
    return frozenset(root["contextCSN"])


def main() -> bool:
    with ExitStack() as stack, ThreadPoolExecutor(len(PORTS)) as threads:
        providers = [start(number, stack) for number in PORTS]
        create_root(providers)
        time.sleep(5)  # until each provider follows both others
        writers = providers[:int(sys.argv[1]) if len(sys.argv) > 1 else None]
        for key in range(100):
            list(threads.map(race, writers, [f"cn=k{key},{ROOT}"] * len(writers)))
        time.sleep(30)
        copies = [names(provider) for provider in providers]
        differing = {name for one in copies for other in copies for name in one - other}
        print(f"{len(differing)} of 100 names are on some providers only:", *sorted(differing)[:3])
        print("contextCSN agrees:", len({position(provider) for provider in providers}) == 1)
    return bool(differing)


sys.exit(main())
