"""The names and the definitions of a run's keyspace and table."""
from __future__ import annotations

import os

import cleave_access as access

COLUMNS = {"register": "p text PRIMARY KEY, v bigint, never int",
           "set": "p text, k bigint, v bigint, never int, PRIMARY KEY (p, k)",
           "counter": "p text PRIMARY KEY, v counter",
           "append": "p text, k text, v list<bigint>, never int, PRIMARY KEY (p, k)"}


def place_of(table: str, prefix: str = access.RUN_PREFIX) -> tuple[str, str]:
    """In the user's keyspace the table has the prefix, and otherwise the keyspace has it."""
    return (access.PLACE, prefix + table) if access.PLACE else (f"{prefix}cleave", table)


def quoted(*names: str) -> str:
    return ".".join('"' + name.replace('"', '""') + '"' for name in names)


KEYSPACE, TABLE = place_of("data")[0], quoted(*place_of("data"))


def create_keyspace(centres: list[str]) -> str:
    """`centres` has the data centre of each member. The replicas are in the first one."""
    replicas = min(int(os.environ["RF"]), centres.count(centres[0]))
    replication = {"class": "NetworkTopologyStrategy", centres[0]: replicas}
    return f"CREATE KEYSPACE {quoted(KEYSPACE)} WITH replication = {replication}"


def create_table() -> str | None:
    """A workload with its own client gets none."""
    columns = COLUMNS.get(os.environ["DATA_TYPE"])
    more = " AND transactional_mode = 'full'" if os.environ["MODE"] == "accord" else ""
    return columns and (f"CREATE TABLE {TABLE} ({columns}) "
                        f"WITH gc_grace_seconds = {int(os.environ['GC_GRACE'])}{more}")
