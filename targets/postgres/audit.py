"""audit.py dump|integrity|restore IP PORT [USER]: one server's own state, for the audit.

A standby and a base backup are physical copies. So even object ids and the places of rows must be
equal, and the catalogs can be compared as they are. The dump leaves out what the log does not carry
exactly: the rows of unlogged tables, the values of sequences, temporary objects and statistics.
"""
from __future__ import annotations

import functools
import json
import os
import re
import sys
import time

from session import Session, SqlError

TYPE_CHECKING = False  # Importing typing would slow each start down.
if TYPE_CHECKING:
    from typing import Any, Iterator

DAMAGED, NOT_OFFERED, NOT_READY = 65, 69, 75
CORRUPTION = ("XX000", "XX001", "XX002", "58P01")  # internal, data, index, a missing file
FIRST_USER_OID = 16384
MAIN = "postgres"  # the database through which the others are found
MOST_ROWS = 300  # A larger table is one object with a digest.
OWN = "cleave_audit"  # the schema of the extensions, and the name of these sessions
LEFT_OUT = re.compile(rf"pg_(toast_)?temp|{OWN}|^amcheck$|^pg_visibility$")
# Vacuum changes these fields at any time.
STATISTICS = ("{relpages,reltuples,relallvisible,relallfrozen,relfrozenxid,relminmxid,relhasindex,"
              "relhasrules,relhastriggers,relhassubclass,datfrozenxid,datminmxid}")
# The catalogs without ids of their own: the catalog of the object that a row describes, and its id.
DETAILS = {"pg_attribute": ("pg_class", "attrelid"), "pg_index": ("pg_class", "indexrelid"),
           "pg_inherits": ("pg_class", "inhrelid"), "pg_sequence": ("pg_class", "seqrelid"),
           "pg_partitioned_table": ("pg_class", "partrelid"),
           "pg_auth_members": ("pg_authid", "member"),
           "pg_db_role_setting": ("pg_authid", "setrole"),
           "pg_largeobject": ("pg_largeobject", "loid")}
PREPARED = "SELECT gid, transaction FROM pg_prepared_xacts ORDER BY 1"
SLOTS = """SELECT slot_name, slot_type FROM pg_replication_slots
           WHERE NOT temporary AND slot_name ~ '^api' ORDER BY 1"""
TABLES = f"""SELECT oid::regclass FROM pg_class WHERE oid >= {FIRST_USER_OID}
             AND relkind IN ('r', 'm') AND relpersistence = 'p' AND relispopulated"""


def leave(code: int, why: object) -> None:
    print(why, file=sys.stderr)
    sys.exit(code)


def connect(host: str, database: str) -> Session:
    sql = Session(host, int(sys.argv[3]), user=(sys.argv[4:] or ["postgres"])[0],
                  database=database, application_name=OWN, search_path="pg_catalog",
                  default_transaction_isolation="read committed", lock_timeout="5s")
    if sql.connection.server_version < 120000:
        leave(NOT_OFFERED, "the audit needs PostgreSQL 12 or later")
    sql.run("SET jit = off")
    return sql


@functools.cache
def main_session(host: str) -> Session:
    """It is reused, because a new backend must first fill its caches of the catalogs. Other
    sessions are not kept, because a server may have more databases than it allows connections."""
    return connect(host, MAIN)


def databases(host: str) -> Iterator[tuple[str, Session]]:
    # An interrupted DROP DATABASE leaves the limit -2.
    for name, in main_session(host).run("""SELECT datname FROM pg_database WHERE datallowconn
                                           AND datconnlimit <> -2 AND datname <> 'template1'"""):
        yield name, main_session(host) if name == MAIN else connect(host, name)


def entry(name: str, value: Any, key: str = "") -> dict[str, Any]:
    scope = re.search(r"api\d{3}", name)
    return {"name": name, "value": value, "key": scope[0] if scope else key or name}


def catalogs(sql: Session, shared: bool) -> Iterator[tuple[str, Any]]:
    for catalog, has_oid in sql.run(f"""
            SELECT relname, EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid
                                    AND attname = 'oid')
            FROM pg_class c WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'
            AND relisshared = {shared}"""):
        if catalog not in DETAILS and has_oid == "f":
            continue
        owner, column = DETAILS.get(catalog, (catalog.removesuffix("_metadata"), "oid"))
        row = f"to_jsonb(c) - '{STATISTICS}'::text[]"
        # These are no objects that pg_identify_object knows.
        name = (f"{column}::text" if catalog == "pg_enum" else
                f"(pg_identify_object('{owner}'::regclass, {column}, 0)).identity")
        if catalog in ("pg_attribute", "pg_largeobject"):  # too long to show
            row = "jsonb_build_object('digest', md5(c::text))"
        for identity, oid, rows in sql.run(f"""
                SELECT {name}, {column}, jsonb_agg({row} ORDER BY c::text) FROM {catalog} c
                WHERE {column} >= {FIRST_USER_OID} GROUP BY {column}"""):
            if not LEFT_OUT.search(identity):
                value = json.loads(rows)
                yield f"{catalog}/{oid}/{identity}", value[0] if len(value) == 1 else value


def rows(sql: Session, database: str, table: str) -> Iterator[dict[str, Any]]:
    name = f"rows/{database}/{table}"
    found = sql.run(f"SELECT ctid, left(whole::text, 200), md5(whole::text) "
                    f"FROM ONLY {table} whole LIMIT {MOST_ROWS + 1}")
    if len(found) > MOST_ROWS:
        (count, digest), = sql.run(f"""SELECT count(*), sum(hashtext(ctid::text || whole::text))
                                       FROM ONLY {table} whole""")
        yield entry(name, {"count": count, "digest": digest})
        return
    for place, row, digest in found:
        first_column = row.split(",")[0].strip('()"')
        yield entry(f"{name}/{place}", {"row": row, "digest": digest}, first_column)


def objects(host: str) -> Iterator[dict[str, Any]]:
    sql = main_session(host)
    (position,), = sql.run("""SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
                                     ELSE pg_current_wal_flush_lsn() END - '0/0'""")
    yield {"position": int(position)}
    # A client has given this statement up, but it may still commit.
    for query, in sql.run("""SELECT query FROM pg_stat_activity WHERE state = 'active'
            AND backend_type = 'client backend' AND (query !~* '^ *(SELECT|SET)'
            OR backend_xid IS NOT NULL) AND pid <> pg_backend_pid()"""):
        leave(NOT_READY, f"a statement still runs: {query[:200]}")
    if not sql.run("SELECT WHERE pg_is_in_recovery()"):  # A standby shows neither.
        yield {"shard": "primary"}
        yield entry("prepared", sql.run(PREPARED))
        # A base backup omits slots by design, so they are always read from the original.
        yield entry("slots", main_session(sys.argv[2]).run(SLOTS))
        yield {"shard": ""}
    for name, value in catalogs(sql, shared=True):
        yield entry(name, value)
    for database, sql in databases(host):
        for name, value in catalogs(sql, shared=False):
            yield entry(f"{database}/{name}", value)
        for table, in sql.run(TABLES):
            try:
                yield from rows(sql, database, table)
            except SqlError as error:
                if error.state not in CORRUPTION:
                    raise
                yield entry(f"rows/{database}/{table}", {"error": str(error)})


def dump(host: str) -> None:
    print("\n".join(map(json.dumps, objects(host))))


def checks(sql: Session) -> Iterator[tuple[str, str]]:
    """Queries of the extensions, which raise an error or return rows if an object is damaged."""
    offered = {word for row in sql.run(f"""SELECT proname, unnest(proargnames || '{{""}}')
        FROM pg_proc WHERE pronamespace = '{OWN}'::regnamespace""") for word in row}
    unique = ", true" if "checkunique" in offered else ""
    for index, method in sql.run("""
            SELECT c.oid::regclass, amname FROM pg_index JOIN pg_class c ON c.oid = indexrelid
            JOIN pg_am a ON a.oid = relam WHERE relkind = 'i'
            AND relpersistence = 'p' AND indisvalid AND indisready AND indislive"""):
        own = not index.startswith("pg_") or index.startswith("pg_toast.")
        if method == "btree":
            yield index, f"SELECT WHERE {OWN}.bt_index_check('{index}', {own}{unique}) IS NULL"
        elif method == "gin" and "gin_index_check" in offered:
            yield index, f"SELECT WHERE {OWN}.gin_index_check('{index}') IS NULL"
    for table, in sql.run(TABLES):
        if "verify_heapam" in offered:
            yield table, f"SELECT msg FROM {OWN}.verify_heapam('{table}', check_toast => true)"
        # pg_check_visible is left out, because it has false alarms on a standby.
        if "pg_check_frozen" in offered:
            yield table, f"""SELECT 'the visibility map wrongly calls row ' || t_ctid || ' frozen'
                FROM {OWN}.pg_check_frozen('{table}') UNION ALL
                SELECT 'only the visibility map calls page ' || blkno || ' all-visible'
                FROM {OWN}.pg_visibility('{table}') WHERE all_visible AND NOT pd_all_visible"""


def violations(sql: Session) -> Iterator[tuple[str, str]]:
    """Queries for rows that break a validated constraint, or lie in the wrong partition. A crash
    empties an unlogged partition by design, so foreign keys that point to one are left out.

    Only the tables of the workload `api` count. PostgreSQL checks a row when it is written, so a
    user's constraint, such as `ends > now()`, may stop holding although nothing is damaged."""
    for table, name, rule in sql.run(f"""
            SELECT conrelid::regclass, conname::text, pg_get_expr(conbin, conrelid)
            FROM pg_constraint WHERE contype = 'c' AND convalidated AND conrelid IN ({TABLES})
            UNION ALL SELECT oid::regclass, 'its bounds', pg_get_partition_constraintdef(oid)
            FROM pg_class WHERE relispartition AND oid IN ({TABLES})
            UNION ALL SELECT conrelid::regclass, conname, format(
                'child.%I IS NULL OR child.%1$I IN (SELECT %I FROM %s %s)', a.attname, b.attname,
                CASE relkind WHEN 'r' THEN 'ONLY' END, confrelid::regclass)
            FROM pg_constraint JOIN pg_class parent ON parent.oid = confrelid
            JOIN pg_attribute a ON a.attrelid = conrelid AND ARRAY[a.attnum] = conkey
            JOIN pg_attribute b ON b.attrelid = confrelid AND ARRAY[b.attnum] = confkey
            WHERE convalidated AND conrelid IN ({TABLES}) AND NOT EXISTS (
                SELECT FROM pg_constraint whole WHERE whole.oid = pg_constraint.conparentid
                AND whole.confrelid <> pg_constraint.confrelid)
            AND NOT EXISTS (SELECT FROM pg_partition_tree(confrelid) JOIN pg_class part
                            ON part.oid = relid WHERE part.relpersistence = 'u')"""):
        # A default partition without siblings has no bounds.
        if rule and re.match(r"api\d{3}", table):
            yield f"{table} breaks {name}", f"""SELECT left(child::text, 200)
                FROM ONLY {table} child WHERE NOT ({rule}) LIMIT 1"""


def index_misses(sql: Session) -> Iterator[str]:
    """amcheck does not know every kind of index. So this looks values up in two ways."""
    for table, column, operator in sql.run(f"""
            SELECT DISTINCT indrelid::regclass, quote_ident(attname),
                   CASE amname WHEN 'gin' THEN '@>' ELSE '=' END
            FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam
            JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[0]
            WHERE indisvalid AND indrelid IN ({TABLES})"""):
        query = f"""SELECT sum((SELECT count(*) FROM ONLY {table} WHERE {column} {operator} v.v))
            FROM (SELECT {column} v FROM ONLY {table} ORDER BY md5(ctid::text) LIMIT 20) v"""
        try:
            counts = [sql.run(f"SET enable_seqscan = {not by}; SET enable_indexscan = {by}; "
                              f"SET enable_bitmapscan = {by}; {query}") for by in (False, True)]
        except SqlError as error:
            if error.state in ("42883", "42725"):  # The type lacks the operator.
                continue
            raise
        if counts[0] != counts[1]:
            yield (f"{table}: a scan finds {counts[0][0][0]} rows by their column {column}, and "
                   f"its index finds {counts[1][0][0]}")


def integrity(host: str) -> None:
    problems: list[str] = []
    for _, sql in databases(host):
        if not sql.run("SELECT FROM pg_available_extensions WHERE name = 'amcheck'"):
            leave(NOT_OFFERED, "this server lacks the extension amcheck")
        if sql.run("SELECT WHERE NOT pg_is_in_recovery()"):
            sql.run(f"CREATE SCHEMA IF NOT EXISTS {OWN};" + "".join(
                f"CREATE EXTENSION IF NOT EXISTS {name} SCHEMA {OWN};" for name, in sql.run(
                    """SELECT name FROM pg_available_extensions
                       WHERE name IN ('amcheck', 'pg_visibility')""")))
        elif not sql.run("SELECT FROM pg_extension WHERE extname = 'amcheck'"):
            leave(NOT_READY, "amcheck has not arrived from the primary")
        name = ""
        try:
            for name, query in [*checks(sql), *violations(sql)]:
                problems += [f"{name}: {row[0]}" for row in sql.run(query)]
            name = "a lookup"
            problems += index_misses(sql)
        except SqlError as error:
            if error.state not in CORRUPTION:
                raise
            problems.append(f"{name}: {error}")
    if problems:
        leave(DAMAGED, "\n".join(problems[:10]))


def restore(host: str) -> None:
    import signal
    import subprocess
    programs, scratch = os.environ.get("STORE_BIN", ""), os.environ["CLEAVE_SCRATCH"]
    if not os.path.exists(f"{programs}/pg_basebackup"):
        leave(NOT_OFFERED, "pg_basebackup is not on this machine")
    # PostgreSQL refuses root, and another user could not read a release in root's cache. So root
    # gets another id in a user namespace, as it does on the nodes.
    not_root = ["unshare", "--map-user=1", "--map-group=1"] if os.geteuid() == 0 else []
    place: dict[str, Any] = {"cwd": scratch, "env": {"PATH": os.environ.get("PATH", os.defpath)}}
    subprocess.run([*not_root, f"{programs}/pg_basebackup", "-h", host, "-p", sys.argv[3], "-U",
                    "postgres", "-D", "data", "--checkpoint=fast", "--no-sync"],
                   check=True, **place)
    with open(f"{scratch}/data/pg_hba.conf", "w") as rules:
        rules.write("local all all trust\n")
    with open(f"{scratch}/log", "w+") as log:
        # Recovery needs these limits to be at least those of the original.
        limits = main_session(host).run("""SELECT '--' || name || '=' || setting FROM pg_settings
            WHERE name ~ '^max_(connections|prepared_tr|locks_per_tr|wal_senders)|^wal_level'""")
        copy = subprocess.Popen(
            [*not_root, f"{programs}/postgres", "-D", "data", "-k", scratch, "-p", sys.argv[3],
             "-F", "--listen_addresses=", "--autovacuum=off", "--hot_standby=off",
             *(limit for limit, in limits)], stdout=log, stderr=log, **place)
        try:
            while copy.poll() is None:
                try:
                    main_session(scratch)
                except ConnectionError:  # It is still starting.
                    time.sleep(0.05)
                else:
                    return dump(scratch)
        finally:
            copy.send_signal(signal.SIGQUIT)
            copy.wait()
        log.seek(0)
        leave(DAMAGED, log.read()[-1000:])


if __name__ == "__main__":
    try:
        main_session(sys.argv[2])  # A backup also needs a server that is ready.
        {"dump": dump, "integrity": integrity, "restore": restore}[sys.argv[1]](sys.argv[2])
    except (OSError, SqlError) as problem:
        leave(NOT_READY, problem)
