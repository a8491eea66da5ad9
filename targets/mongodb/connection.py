"""Makes the driver's clients, with the access of --connect if there is one."""
from typing import Any
from urllib.parse import quote, urlencode

import cleave_access as access
from pymongo import MongoClient

DATABASE, COLLECTION = access.PLACE or "cleave", f"{access.RUN_PREFIX}data"
DIRECT = access.OPTIONS.get("directConnection") == "true"
TLS = access.TLS or any(name.startswith("tls") for name in access.OPTIONS)


def connect(servers: list[str], **own: Any) -> Any:
    """The driver reads a URL, so that each option and the default of authSource are its own."""
    given = {**access.OPTIONS, "tls": "true" if TLS else "", "authMechanism": access.MECHANISM,
             "tlsCAFile": access.CACERT, "tlsCertificateKeyFile": access.CERT}
    if own.get("directConnection"):  # The driver would report any failure as a wrong name of a set.
        given.pop("replicaSet", None)
    query = urlencode({name: value for name, value in given.items() if value})
    if access.USER:
        own.update(username=access.USER, password=access.PASSWORD or None)
    return MongoClient(f"mongodb://{','.join(servers)}/{quote(access.PLACE)}?{query}", **own)
