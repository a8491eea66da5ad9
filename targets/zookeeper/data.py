"""The znodes of runs in a ZooKeeper that the user runs."""
import atexit
import contextlib
from typing import Iterator

import cleave_access as access
from cleave_data import SECONDS, Data, Refusal, main
from connection import client_of, open_tls
from kazoo.exceptions import NoAuthError, NoNodeError


class Znodes(Data):
    def __init__(self) -> None:
        if access.TLS:  # Kazoo would only log the reason, and try again.
            open_tls((access.HOST, access.PORT), SECONDS).close()
        self.server = client_of(access.SERVER)
        self.server.start(SECONDS)
        atexit.register(self.server.stop)
        self.server.sync("/")

    def create(self, owner: str) -> None:
        self.server.create(f"/{access.RUN_PREFIX}owner", owner.encode())

    def below(self, name: str) -> Iterator[str]:
        asked = {f"{name}/{child}": self.server.exists_async(f"/{name}/{child}")
                 for child in self.server.get_children(f"/{name}")}
        yield from asked
        for child, status in asked.items():
            if status.get().numChildren:
                yield from self.below(child)

    def names(self, start: str) -> Iterator[str]:
        try:
            children = self.server.get_children("/")
        except NoNodeError:
            raise Refusal(f"NoNode: the chroot /{access.PLACE} does not exist") from None
        except NoAuthError:
            raise Refusal(f"NoAuth: this user and password may not read /{access.PLACE}") from None
        for name in children:
            yield name
            if name.startswith(access.RUN_PREFIX):
                yield from self.below(name)

    def owner(self, prefix: str) -> str:
        with contextlib.suppress(NoNodeError, NoAuthError):
            return str(self.server.get(f"/{prefix}owner")[0].decode())
        return ""

    def remove(self, name: str) -> None:
        self.server.delete(f"/{name}")


main(Znodes)
