"""audit.py dump|integrity|restore IP PORT: one server's own state, for the audit.

The dump leaves out what neither replication nor a restart keeps exactly: auto-increment counters,
the values of sequences, whether an event is enabled, and the rows of engines other than InnoDB.
"""
from __future__ import annotations

import collections
import contextlib
import hashlib
import json
import os
import re
import subprocess
import sys
import time
from typing import Any, Iterator

from session import Row, Session, SqlError

DAMAGED, NOT_OFFERED, NOT_READY = 65, 69, 75
# Too many connections, not prepared, shutdown, lock wait, deadlock, interrupted, killed.
PASSING = (1040, 1047, 1053, 1205, 1213, 1317, 1927)
MOST_ROWS = 300  # A larger table is one object with a digest.
NEEDLESS = ("help_topic", "help_keyword", "help_relation", "help_category")  # and large
OWN = "NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'lost+found')"
DEFINITIONS = {
    "database": f"""SELECT schema_name, '', default_collation_name
                    FROM information_schema.schemata WHERE schema_name {OWN}""",
    "view": f"""SELECT table_schema, table_name, view_definition, check_option, security_type
                FROM information_schema.views WHERE table_schema {OWN}""",
    "trigger": f"""SELECT trigger_schema, trigger_name, event_object_table, action_timing,
                   event_manipulation, action_order, action_statement
                   FROM information_schema.triggers WHERE trigger_schema {OWN}""",
    "routine": f"""SELECT routine_schema, CONCAT(routine_type, ' ', routine_name),
                   routine_definition, routine_comment
                   FROM information_schema.routines WHERE routine_schema {OWN}""",
    "event": f"""SELECT event_schema, event_name, event_definition, interval_value, interval_field
                 FROM information_schema.events WHERE event_schema {OWN}"""}


def leave(code: int, why: object) -> None:
    print(why, file=sys.stderr)
    sys.exit(code)


def connect(host: str) -> Session:
    sql = Session(host, int(sys.argv[3]))
    sql.run("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ")
    sql.run("SET lock_wait_timeout = 5, time_zone = '+00:00'")
    return sql


def quoted(*names: str) -> str:
    return ".".join("`" + name.replace("`", "``") + "`" for name in names)


def entry(name: str, value: Any, key: str | None = None) -> dict[str, Any]:
    scope = re.search(r"api\d{3}", name)
    return {"name": name, "value": value, "key": scope[0] if scope else key or name}


def digest(value: Any) -> str:
    return "sha1 " + hashlib.sha1(json.dumps(value).encode()).hexdigest()


def short(value: str | None) -> str | None:
    return digest(value) if value and len(value) > 200 else value


def tables(sql: Session) -> list[list[str]]:
    return sql.words(f"""SELECT table_schema, table_name, table_type, engine
        FROM information_schema.tables WHERE table_schema {OWN} AND table_type <> 'VIEW'""")


def table(sql: Session, schema: str, name: str, type_: str, engine: str) -> Iterator[Any]:
    path, target = f"{schema}.{name}", quoted(schema, name)
    what = "SEQUENCE" if type_ == "SEQUENCE" else "TABLE"
    definition = re.sub(r" AUTO_INCREMENT=\d+", "", sql.words(f"SHOW CREATE {what} {target}")[0][1])
    lines = [line.strip(" ,") for line in definition.split("\n")]
    # A table that is created again may list its indexes in another order.
    lines.sort(key=lambda line: "" if line.startswith("`") else line)
    yield entry(f"table/{path}", {"definition": lines})
    if what == "SEQUENCE" or engine != "InnoDB":
        return
    described = sql.words(f"SHOW COLUMNS FROM {target}")  # invisible ones too
    columns = [row[0] for row in described]
    history = " FOR SYSTEM_TIME ALL" if type_ == "SYSTEM VERSIONED" else ""
    # The text of a FLOAT has six digits. mariadb-dump keeps no more, so these are `volatile`.
    floats = [f"{quoted(row[0])} + 0e0" for row in described if row[1].startswith("float")]
    if floats:
        query = f"SELECT {quoted(columns[0])}, {', '.join(floats)} FROM {target}{history}"
        exact = sorted(sql.run(query), key=repr)
        yield entry(f"floats/{path}", {"floats": exact if len(exact) <= 10 else digest(exact)})
    found = sorted(sql.run(f"SELECT {', '.join(map(quoted, columns))} FROM {target}{history}"),
                   key=repr)
    if len(found) > MOST_ROWS:
        yield entry(f"rows/{path}", {"count": len(found), "digest": digest(found)})
        return
    by_first_column: dict[str | None, list[Row]] = collections.defaultdict(list)
    for row in found:
        by_first_column[short(row[0])].append(row)
    for first, rows in by_first_column.items():
        values = [dict(zip(columns, map(short, row))) for row in rows]
        yield entry(f"rows/{path}/{json.dumps(first)}", {"rows": values}, first)


def prepared(sql: Session) -> dict[str, Any]:
    """The tables that prepared transactions have changed. XA RECOVER would also list transactions
    without changes, which neither replication nor a restart keeps."""
    changed = {}
    for schema, name, type_, engine in tables(sql) if sql.run("XA RECOVER") else []:
        if engine == "InnoDB" and type_ != "SEQUENCE":
            seen = []
            for level in ("READ UNCOMMITTED", "REPEATABLE READ"):
                sql.run(f"SET SESSION TRANSACTION ISOLATION LEVEL {level}")
                seen.append(sorted(sql.run(f"SELECT * FROM {quoted(schema, name)}"), key=repr))
            if seen[0] != seen[1]:
                changed[f"{schema}.{name}"] = digest(seen[0])
    return entry("prepared", changed)


def position(sql: Session) -> Iterator[Any]:
    status = {name.lower(): value for name, value in sql.words("SHOW STATUS LIKE 'wsrep%'")}
    if status.get("wsrep_provider_name"):
        if (status["wsrep_ready"], status["wsrep_cluster_status"]) != ("ON", "Primary"):
            leave(NOT_READY, "the node is outside the primary component")
        yield {"position": int(status["wsrep_last_committed"])}
    for _, gtid in sql.words("SHOW VARIABLES LIKE 'gtid_current_pos'"):
        if gtid.count("-") == 2 and not status.get("wsrep_provider_name"):
            yield {"position": int(gtid.split("-")[2])}


def objects(sql: Session) -> Iterator[dict[str, Any]]:
    yield from position(sql)
    # A client has given this statement up, but it may still commit.
    for statement, in sql.words("""SELECT info FROM information_schema.processlist
            WHERE command = 'Query' AND user = 'cleave' AND info NOT RLIKE '^(SELECT|SHOW|SET)'"""):
        leave(NOT_READY, f"a statement still runs: {statement[:200]}")
    for what, query in DEFINITIONS.items():
        for schema, name, *fields in sql.words(query):
            yield entry(f"{what}/{schema}.{name}", {what: fields})
    for schema, name, type_, engine in tables(sql):
        try:
            yield from list(table(sql, schema, name, type_, engine))
        except SqlError as error:
            if error.code in PASSING:
                raise
            yield entry(f"table/{schema}.{name}", {"error": error.code})
    # mariadb-dump omits prepared transactions by design, so they are read from the original.
    yield prepared(connect(sys.argv[2]))
    users = "SELECT user, host FROM mysql.user WHERE user NOT IN ('root', 'PUBLIC')"
    for user, host in sql.words(users):
        account = quoted(user) + ("@" + quoted(host) if host else "")  # A role has no host.
        rights = sql.words(f"SHOW GRANTS FOR {account}")
        rights += sql.words(f"SHOW CREATE USER {account}") if host else []
        yield entry(f"account/{user}@{host}", {"rights": sorted(row[0] for row in rights)})


def dump(host: str) -> None:
    print("\n".join(map(json.dumps, objects(connect(host)))))


def integrity(host: str) -> None:
    sql, problems = connect(host), []
    for schema, name, type_, engine in tables(sql):
        # A table that the server cannot open has no engine. MyISAM promises nothing after a crash.
        if type_ != "SEQUENCE" and engine in ("InnoDB", ""):
            said = sql.words(f"CHECK TABLE {quoted(schema, name)} EXTENDED")
            words = "; ".join(row[3] for row in said)
            if re.search("Lock wait|Deadlock|interrupted|not yet prepared", words):
                leave(NOT_READY, words)
            if any(row[2].lower() == "error" for row in said):
                problems.append(f"{schema}.{name}: {words}")
    if problems:
        leave(DAMAGED, "\n".join(problems[:10]))


def program(name: str) -> str:
    folder = os.environ.get("STORE_BIN", "")
    paths = list(filter(os.path.exists, (f"{folder}/{name}", f"{folder}/../bin/{name}")))
    if not paths:
        leave(NOT_OFFERED, f"{name} is not beside the server")
    return paths[0]


def backup(host: str, *options: str) -> bytes:
    made = subprocess.run([program("mariadb-dump"), "--no-defaults", "-h", host, "-P", sys.argv[3],
                           "-u", "cleave", "--skip-ssl", "--single-transaction", "--hex-blob",
                           "--databases", *options], capture_output=True)
    if made.returncode != 0:  # For example, the table of a view was dropped.
        leave(NOT_OFFERED, made.stderr.decode(errors="replace").strip().split("\n")[-1])
    return made.stdout


@contextlib.contextmanager
def server(socket: str, *options: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a server without a network, whose files lie beside its socket."""
    scratch = os.path.dirname(socket)
    os.makedirs(f"{scratch}/data", exist_ok=True)
    copy = subprocess.Popen(
        [program("mariadbd"), "--no-defaults", f"--datadir={scratch}/data", f"--socket={socket}",
         f"--tmpdir={scratch}", "--skip-networking", "--user=root", "--innodb-log-file-size=16M",
         "--debug-no-sync", "--innodb-flush-log-at-trx-commit=0", *options],
        stderr=subprocess.DEVNULL)
    try:
        while not os.path.exists(socket):
            if copy.poll() is not None:
                leave(NOT_OFFERED, "an empty server does not start here")
            time.sleep(0.05)
        yield copy
    finally:
        copy.kill()
        copy.wait()


def load(socket: str, script: bytes) -> None:
    loaded = subprocess.run([program("mariadb"), "--no-defaults", "-S", socket, "-u", "cleave",
                             "--skip-ssl"], input=script, capture_output=True)
    if loaded.returncode != 0:
        # Only a refused statement shows a damaged backup. A refused login says nothing about it.
        refused = re.search(rb"^ERROR \d+ \(\w+\) at line ", loaded.stderr, re.MULTILINE)
        leave(DAMAGED if refused else 1, loaded.stderr.decode(errors="replace")[-500:])


def restore(host: str) -> None:
    """Loads the output of mariadb-dump into a server that begins without any table."""
    sql = connect(host)
    databases = [row[0] for row in sql.words(DEFINITIONS["database"])]
    history = ["--dump-history"] if "SYSTEM VERSIONED" in [row[2] for row in tables(sql)] else []
    system = backup(host, "mysql", *(f"--ignore-table=mysql.{name}" for name in NEEDLESS))
    data = backup(host, "--events", *history, *databases)
    socket = f"{os.environ['CLEAVE_SCRATCH']}/socket"
    # MariaDB 11.8 accepts no events until it has started with the system's tables.
    with server(socket, "--skip-grant-tables") as copy:
        load(socket, system)
        copy.terminate()
        copy.wait()
    with server(socket):
        load(socket, data)
        dump(socket)


if __name__ == "__main__":
    try:
        {"dump": dump, "integrity": integrity, "restore": restore}[sys.argv[1]](sys.argv[2])
    except (OSError, SqlError) as problem:
        leave(NOT_READY if getattr(problem, "code", PASSING[0]) in PASSING else 1, problem)
