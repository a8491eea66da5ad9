"""The requests of the workload `api` for PostgreSQL, after the manual's list of SQL commands.

A request is a script for psql with one statement on each line. The server's catalogs supply the
index methods with their operator classes, and the settings. Commands that name files, programs or
other servers are left out, and so is ALTER SYSTEM.
"""
from __future__ import annotations

import contextlib
import re
from typing import Any, Iterator

from cleave_api import Api, Connection, Fail, Kind, Rejected, Scope, Template, kind
from session import Session, SqlError

DESCRIPTION = {
    "settings": """
        SELECT name, array_to_string(coalesce(enumvals, '{on,off}'), '|') FROM pg_settings
        WHERE context IN ('user', 'superuser') AND vartype IN ('bool', 'enum') AND name !~ 'jit'
        AND (category ~ '^(Query Tuning|Write-Ahead Log)' OR name ~ '^default_t.*(ion)$')
        AND name <> 'synchronous_commit'""",
    "classes": """
        SELECT amname, opcname, opcintype::regtype FROM pg_opclass JOIN pg_am a ON a.oid = opcmethod
        WHERE opcintype::regtype::text IN ('integer', 'text', 'jsonb', 'anyarray', 'anyrange')
        AND opcnamespace = 'pg_catalog'::regnamespace ORDER BY 1, 2""",
    "abilities": """
        SELECT name FROM pg_settings WHERE name = 'wal_level' AND setting = 'logical'
        OR name = 'max_prepared_transactions' AND setting <> '0'"""}
COLUMNS = {"integer": "{k|n}", "text": "v", "jsonb": "j", "anyarray": "l", "anyrange": "r"}
INDEX_OPTIONS = {"btree": "{fillfactor = 10|deduplicate_items = off}", "hash": "fillfactor = 10",
                 "gin": "{fastupdate = off|gin_pending_list_limit = 64}",
                 "gist": "{buffering = on|fillfactor = 10}", "spgist": "fillfactor = 10",
                 "brin": "pages_per_range = {1|2}, autosummarize = {on|off}"}

# <name> in a template stands for one of these.
PARTS = {
    "table": "{scope}.{a|a|b|p}",
    "plain": "{scope}.{a|b}",
    "any": "{scope}.{a|b|c|p|p1|p2}",
    "index": "{scope}.{i|j}",
    "role": "{scope}_{a|b}",
    "columns": "k int PRIMARY KEY, n int, v text, j jsonb, l int[[]], r int4range",
    "key": "{1|2|3|4|5|6|7|50|150}",
    # The digests do not compress, so that long values go to the TOAST table.
    "value": "{'{text}'|'{text}'|NULL|repeat('{word}', {100|3000|100000})|"
             "(SELECT string_agg(md5(x::text), '') FROM generate_series(1, {10|70|400}) x)}",
    "row": "(<key>, {integer}, <value>, jsonb_build_object('{word}', {small}), "
           "ARRAY(VALUES ({small}), ({small})), int4range({small}, 9))",
    "where": "WHERE {k = <key>|k = <key>|k > <key>|k % {2|3} = 0|n = {small}|v = '{word}'|true}",
    "change": "{n = n + 1|n = {small}|v = <value>|k = <key>|k = k + 100|j = NULL|"
              "l = array_append(l, {small})|r = int4range(0, {small})|n = DEFAULT}",
    "upsert": "ON CONFLICT (k) DO UPDATE SET v = excluded.v",
    "insert": "INSERT INTO <table> VALUES <row>[, <row>] "
              "{|ON CONFLICT DO NOTHING|<upsert>|<upsert>};",
    "fill": "INSERT INTO <table> SELECT x, x % 7, repeat(md5(x::text), {1|1|20}), "
            "jsonb_build_object('a', x), ARRAY(VALUES (x % 5), (x)), int4range(x, x + 3) "
            "FROM generate_series(<key>, {200|200|1500}) x ON CONFLICT DO NOTHING;",
    "update": "UPDATE <table> SET <change> <where>;",
    "delete": "DELETE FROM <table> <where>;",
    "lock": "SELECT k FROM <table> <where> FOR {UPDATE|NO KEY UPDATE|SHARE|KEY SHARE} "
            "[SKIP LOCKED];",
    "write": "{<insert>|<insert>|<update>|<update>|<delete>|<lock>}",
    "rewrite": "{TRUNCATE <table> CASCADE|ALTER TABLE <table> ALTER n TYPE {bigint|int}|"
               "REINDEX TABLE <plain>|CREATE INDEX ON <plain> (n)|DROP TABLE IF EXISTS {scope}.c|"
               "CREATE TABLE IF NOT EXISTS {scope}.c AS TABLE <table>};",
    "step": "{<write>|<write>|<write>|SAVEPOINT s;\n<write>\n[ROLLBACK TO s;|RELEASE s;]}",
    "begin": "BEGIN [ISOLATION LEVEL {REPEATABLE READ|SERIALIZABLE}];",
    "end": "{COMMIT|COMMIT|ROLLBACK};",
    "bounds": "{FOR VALUES FROM (MINVALUE) TO (5)|FOR VALUES FROM (5) TO (9999)|DEFAULT}",
    # A trigger that changed n could undo the action of a foreign key, as the manual warns.
    "trigger": "$$BEGIN {NEW.j = NULL|NEW.v = lower(NEW.v)|NULL}; RETURN coalesce(NEW, OLD); "
               "END$$",
}


def sql(text: str, **options: Any) -> Template:
    while name := re.search(r"<(\w+)>", text):
        text = text.replace(name[0], PARTS[name[1]])
    return Template(re.sub("{(?={)", "{ ", text), **options)  # {{ would be a literal brace.


class Client(Connection):
    def __init__(self, store: Any) -> None:
        self.store = store
        self.session = self.connect("postgres")
        self.close = self.session.close

    def connect(self, database: str) -> Session:
        return Session(self.store.host, self.store.port, user=self.store.user, database=database,
                       lock_timeout="200ms", statement_timeout="5s", jit="off")

    def switch_to(self, database: str) -> Session:
        try:
            return self.connect(database)
        except ConnectionError as error:
            self.session.run("SELECT")  # If the server still answers, it has refused the database.
            raise Rejected(error)

    def describe(self) -> Any:
        return {name: self.session.run(query) for name, query in DESCRIPTION.items()}

    def send(self, text: str) -> None:
        # An error's traceback would keep a connection open until Python collects its garbage.
        with contextlib.ExitStack() as opened:
            self.run_script(text, opened)

    def run_script(self, text: str, opened: contextlib.ExitStack) -> None:
        """Like psql, it goes on after an error."""
        session, errors = self.session, []
        lines = iter(filter(None, text.split("\n")))
        for line in lines:
            data = "\n".join(iter(lines.__next__, "\\.")) if "FROM STDIN" in line else None
            try:
                if line.startswith("\\connect "):
                    opened.close()
                    session = self.switch_to(line.split()[1])
                    opened.callback(session.close)
                else:
                    session.run(line, data)
            except SqlError as error:
                if error.state == "25006":
                    raise Fail("temporarily-unavailable", error, reconnect=True)
                if error.fatal:
                    raise
                errors.append(error)
        if not self.session.idle:
            self.session.run("ROLLBACK")
        if errors:
            raise Rejected(errors[0])


class Requests(Api):
    suffix, comment, head = ".sql", "--", "-- psql -f THIS_FILE"
    threads = 2
    length = 160
    scopes = 40

    first = sql("""CREATE SCHEMA {scope};
CREATE ROLE {scope}_a;
CREATE TABLE {scope}.a (<columns>) [WITH (fillfactor = 10)];
CREATE TABLE {scope}.b (<columns>);
CREATE TABLE {scope}.p (<columns>) PARTITION BY RANGE (k);
CREATE TABLE {scope}.p1 PARTITION OF {scope}.p FOR VALUES FROM (MINVALUE) TO (5);
CREATE TABLE {scope}.p2 PARTITION OF {scope}.p {DEFAULT|FOR VALUES FROM (5) TO (MAXVALUE)};""")

    def begin(self, r: Scope) -> list[str]:
        return self.first(r).split("\n")

    def derive(self, description: Any) -> Iterator[Kind]:
        for method in sorted({row[0] for row in description["classes"]}):
            keys = "|".join(f" {COLUMNS[type_]} {name}" for am, name, type_
                            in description["classes"] if am == method)
            options = f"[WITH ({INDEX_OPTIONS[method]})]" if method in INDEX_OPTIONS else ""
            yield Kind(f"create-index-{method}", sql(
                f"CREATE INDEX [CONCURRENTLY] {{i|j|{method}}} ON <table> USING {method} "
                f"({{{keys}}}) {options} [WHERE n > 1];"), weight=0.7)
        settings = "|".join(f"{name} = '{{{values}}}'" for name, values in description["settings"])
        yield Kind("set", sql(f"BEGIN;\nSET LOCAL {{{settings}}};\n<write>\n<write>\nCOMMIT;"), 2)
        if ["max_prepared_transactions"] in description["abilities"]:
            # A prepared transaction keeps its locks, so this does not change the schema.
            finish = "{COMMIT|COMMIT|ROLLBACK} PREPARED '{scope}';"
            yield Kind("prepare-transaction", sql(
                "<begin>\n<step>\n<step>\nPREPARE TRANSACTION '{scope}';\n[CHECKPOINT;]\n"
                + finish))
            yield Kind("finish-prepared", sql(finish), weight=0.3, always=True)
        if ["wal_level"] in description["abilities"]:
            yield Kind("logical-decoding", sql(
                "SELECT pg_create_logical_replication_slot('{scope}_l', 'test_decoding', true);\n"
                "<write>\n[<rewrite>\n]<write>\n"
                "SELECT count(*) FROM pg_logical_slot_get_changes('{scope}_l', NULL, 1000);\n"
                "SELECT pg_drop_replication_slot('{scope}_l');"), weight=0.1)

    @kind()
    def copy(self, r: Scope) -> str:
        table, start = f"{r.name}.{r.one('a', 'b')}", r.one(1, 10, 2000, 3000, 4000)
        data = "".join(f"{start + k}\t{r.text()}\n" for k in range(r.one(1, 5, 60)))
        if r.feature("FREEZE"):
            return (f"BEGIN;\nTRUNCATE {table} CASCADE;\n"
                    f"COPY {table} (k, v) FROM STDIN (FREEZE);\n{data}\\.\nCOMMIT;")
        return f"COPY {table} (k, v) FROM STDIN;\n{data}\\."

    database = sql("""{CREATE DATABASE {scope} [STRATEGY FILE_COPY];
\\connect {scope}
CREATE TABLE t AS SELECT generate_series(1, 500) k;
\\connect postgres|DROP DATABASE {scope} [(FORCE)];}""")

    @kind(weight=0.3)
    def create_or_drop_database(self, r: Scope) -> str | None:
        return self.database(r) if r.index % 4 == 0 else None  # Each has 8 MB.

    templates = {
        "insert": sql("<insert>", weight=10, always=True),
        "insert-many": sql("<fill>"),
        "insert-select": sql("INSERT INTO <table> (k, n, v) SELECT k, n, v FROM <any> <where> "
                             "ON CONFLICT DO NOTHING;"),
        "update": sql("<update>", weight=6),
        "delete": sql("<delete>", weight=3),
        "merge": sql("MERGE INTO <table> t USING (SELECT k, v FROM <table>) s ON t.k = s.k "
                     "WHEN MATCHED [AND t.n > 1] THEN {DELETE|UPDATE SET v = s.v|UPDATE SET k = "
                     "t.k + 3} WHEN NOT MATCHED THEN INSERT (k, v) VALUES (s.k, s.v);"),
        "move-rows": sql("WITH gone AS (DELETE FROM <table> <where> RETURNING k, n, v) "
                         "INSERT INTO <table> (k, n, v) TABLE gone ON CONFLICT DO NOTHING;"),
        "select": sql("SELECT count(*), max(length(v)) FROM <table> <where>;", weight=2),
        "lock-rows": sql("BEGIN;\n<lock>\nSAVEPOINT s;\n<write>\n[SELECT pg_sleep(0.02);]\n<end>",
                         weight=2),
        "transaction": sql("<begin>\n<step>\n<step>\n[<step>]\n<end>", weight=5),
        "transaction-with-ddl": sql("BEGIN;\n<step>\n[SAVEPOINT d;]\n<rewrite>\n{<step>|<fill>}\n"
                                    "[ROLLBACK TO d;]\n<end>"),
        # A backend caches 64 subtransactions.
        "many-subtransactions": sql(
            "DO $$BEGIN FOR z IN 1..{5|70|200} LOOP BEGIN UPDATE <table> SET n = z WHERE k = 1; "
            "[ASSERT z % 3 > 0;] EXCEPTION WHEN assert_failure THEN NULL; END; END LOOP; END$$;",
            weight=0.5),
        "cursor": sql("BEGIN;\nDECLARE c CURSOR FOR SELECT FROM {scope}.a FOR UPDATE;\nMOVE c;\n"
                      "{DELETE FROM {scope}.a|UPDATE {scope}.a SET <change>} WHERE CURRENT OF c;\n"
                      "<end>", weight=0.5),
        "truncate": sql("TRUNCATE <any> [RESTART IDENTITY] [CASCADE];", weight=0.4),
        "create-table": sql("CREATE [UNLOGGED] TABLE {scope}.c {(<columns>)|AS TABLE <table>|"
                            "(LIKE <table> INCLUDING ALL)|() INHERITS (<plain>)};"),
        "drop-table": sql("DROP TABLE {scope}.c [CASCADE];", weight=0.5),
        "swap-tables": sql("BEGIN;\nALTER TABLE {scope}.a RENAME TO t;\nALTER TABLE {scope}.b "
                           "RENAME TO a;\nALTER TABLE {scope}.t RENAME TO b;\n<end>", weight=0.3),
        "temporary-table": sql("BEGIN;\nCREATE TEMP TABLE {scope} ON COMMIT DROP AS TABLE <table>;"
                               "\n<write>\n<end>", weight=0.3),
        "add-column": sql("ALTER TABLE <table> ADD {x|y} {int|int DEFAULT {small}|serial|text NOT "
                          "NULL DEFAULT '{text}'|int GENERATED ALWAYS AS (k % 9) STORED|"
                          "int GENERATED BY DEFAULT AS IDENTITY|float DEFAULT random()};"),
        "drop-column": sql("ALTER TABLE <table> DROP {x|y} [CASCADE];", weight=0.5),
        "alter-column": sql(
            "ALTER TABLE <table> ALTER {n TYPE {int|bigint|numeric}|v TYPE {text|varchar}|"
            "v TYPE text COLLATE \"C\"|n SET DEFAULT {small}|n DROP DEFAULT|n {SET|DROP} NOT NULL|"
            "v SET STORAGE {EXTERNAL|EXTENDED|MAIN}|v SET COMPRESSION {pglz|lz4}|"
            "n SET STATISTICS {small}};"),
        "alter-storage": sql(
            "ALTER TABLE <any> {SET LOGGED|SET LOGGED|SET UNLOGGED|SET (fillfactor = {10|100})|"
            "SET (toast_tuple_target = 128)|SET (vacuum_truncate = {on|off})|SET (autovacuum_"
            "vacuum_threshold = 0)|REPLICA IDENTITY {FULL|DEFAULT}|SET ACCESS METHOD heap};"),
        "add-constraint": sql(
            "ALTER TABLE <table> ADD CONSTRAINT {u|w} {UNIQUE (k, n) [DEFERRABLE]|CHECK (n < 100) "
            "[NOT VALID]|EXCLUDE USING gist (r WITH =)|FOREIGN KEY (n) REFERENCES <table> "
            "ON DELETE {CASCADE|SET NULL} [ON UPDATE CASCADE] [INITIALLY DEFERRED] [NOT VALID]};"),
        "alter-constraint": sql("ALTER TABLE <table> {DROP|DROP|VALIDATE} CONSTRAINT {u|w};"),
        "create-partition": sql("DROP TABLE IF EXISTS {scope}.p2;\nCREATE TABLE {scope}.p2 "
                                "PARTITION OF {scope}.p <bounds>;", weight=0.3),
        "attach-partition": sql("[ALTER TABLE {scope}.p DETACH PARTITION {scope}.p2;]\n"
                                "ALTER TABLE {scope}.p ATTACH PARTITION {scope}.{p1|p2|p2|c} "
                                "<bounds>;"),
        "detach-partition": sql("ALTER TABLE {scope}.p DETACH PARTITION {scope}.{p1|p2|c} "
                                "[CONCURRENTLY|FINALIZE];", weight=0.5),
        "inherit": sql("ALTER TABLE {scope}.{b|c} [NO] INHERIT {scope}.a;", weight=0.3),
        "create-unique-index": sql("CREATE UNIQUE INDEX [CONCURRENTLY] {i|j} ON <table> "
                                   "(k, {n DESC|md5(v)}) [INCLUDE (r)] [NULLS NOT DISTINCT];"),
        "drop-index": sql("DROP INDEX [CONCURRENTLY] <index>;", weight=0.7),
        "reindex": sql("REINDEX {TABLE [CONCURRENTLY] <table>|INDEX [CONCURRENTLY] <index>|"
                       "SCHEMA {scope}};", weight=0.5),
        "maintain-index": sql(
            "SELECT {gin_clean_pending_list(oid)::text FROM pg_class WHERE relam = 2742|"
            "{brin_summarize_new_values(oid)|brin_desummarize_range(oid, 0)} FROM pg_class WHERE "
            "relam = 3580} AND relkind = 'i' AND relnamespace = '{scope}'::regnamespace;"),
        "vacuum": sql("VACUUM ({FREEZE|ANALYZE|FULL|DISABLE_PAGE_SKIPPING|INDEX_CLEANUP {on|off}|"
                      "TRUNCATE|PARALLEL 2} [, FREEZE]) <table>;", weight=2),
        "vacuum-catalog": sql("VACUUM [FULL] [FREEZE] {pg_class|pg_attribute|pg_index|pg_type|"
                              "pg_database|pg_authid};", weight=0.05, alone=True),
        "cluster": sql("CLUSTER {scope}.{a USING a_pkey|b USING b_pkey|a USING i};", weight=0.5),
        "statistics": sql("CREATE STATISTICS IF NOT EXISTS {scope}.e ON k, n FROM <table>;\n"
                          "ANALYZE <table>;", weight=0.3),
        "checkpoint": sql("CHECKPOINT;", weight=0.1),
        "write-log": sql("SELECT {pg_create_restore_point('{scope}')|pg_logical_emit_message("
                         "{true|false}, '{scope}', <value>)};", weight=0.3),
        "notify": sql("BEGIN;\nLISTEN {scope};\nNOTIFY {scope}, '{word}';\n<end>\nUNLISTEN *;",
                      weight=0.3),
        # A new standby needs one of the server's ten slots.
        "replication-slot": sql(
            "SELECT {pg_create_physical_replication_slot('{scope}', true) WHERE (SELECT count(*) "
            "FROM pg_replication_slots) < 4|pg_drop_replication_slot('{scope}')|"
            "pg_replication_slot_advance('{scope}', pg_current_wal_lsn())};", weight=0.3),
        "replication-origin": sql("SELECT pg_replication_origin_{create('{scope}')|drop('{scope}')|"
                                  "advance('{scope}', '0/{small}')};", weight=0.3),
        "publication": sql("{CREATE PUBLICATION {scope} FOR TABLE <table>|DROP PUBLICATION {scope}|"
                           "ALTER PUBLICATION {scope} {ADD|SET|DROP} TABLE <table>};", weight=0.3),
        "sequence": sql("{CREATE SEQUENCE IF NOT EXISTS|ALTER SEQUENCE} {scope}.s INCREMENT "
                        "{1|7} [CACHE 5] [MAXVALUE 9 CYCLE] [OWNED BY <table>.n];\n"
                        "SELECT {nextval('{scope}.s')|setval('{scope}.s', {integer})};"),
        "view": sql("CREATE OR REPLACE VIEW {scope}.o AS SELECT k, v FROM <table> <where>;\n"
                    "{UPDATE {scope}.o SET v = <value>|DROP VIEW {scope}.o};", weight=0.3),
        "materialized-view": sql(
            "{CREATE MATERIALIZED VIEW {scope}.m AS SELECT k, v FROM <table> [WITH NO DATA];\n"
            "CREATE UNIQUE INDEX ON {scope}.m (k)|REFRESH MATERIALIZED VIEW [CONCURRENTLY] "
            "{scope}.m|DROP MATERIALIZED VIEW {scope}.m};"),
        "trigger": sql(
            "CREATE OR REPLACE FUNCTION {scope}.f() RETURNS trigger LANGUAGE plpgsql AS "
            "<trigger>;\n{CREATE TRIGGER t {BEFORE|AFTER} {INSERT|UPDATE|DELETE} ON <table> FOR "
            "EACH ROW EXECUTE FUNCTION {scope}.f()|DROP TRIGGER t ON <table>};", weight=0.5),
        "procedure": sql("CREATE OR REPLACE PROCEDURE {scope}.q() LANGUAGE plpgsql AS $$BEGIN "
                         "<update> <end> <insert> END$$;\nCALL {scope}.q();", weight=0.5),
        "type": sql("{CREATE TYPE {scope}.e AS ENUM ('a')|ALTER TYPE {scope}.e ADD VALUE '{word}' "
                    "[BEFORE 'a']|CREATE DOMAIN {scope}.d AS int DEFAULT 1 CHECK (VALUE > 0)|"
                    "ALTER TABLE <table> ADD x {scope}.{d|e}|DROP TYPE {scope}.{d|e} CASCADE};",
                    weight=0.5),
        "large-object": sql(
            "SELECT {lo_from_bytea(0, '{text}') WHERE (SELECT count(*) FROM pg_largeobject_metadata"
            ") < 50|{lo_put(oid, {0|3000|100000}, '{text}')|lo_unlink(oid)} FROM "
            "pg_largeobject_metadata LIMIT 1};", weight=0.3, alone=True),
        "role": sql("{CREATE ROLE <role>|CREATE ROLE <role>|ALTER ROLE <role> {CREATEDB|NOINHERIT|"
                    "SET work_mem = 999}|GRANT <role> TO <role>|REVOKE <role> FROM <role>|"
                    "DROP ROLE <role>};"),
        "grant": sql("{GRANT {ALL|SELECT|UPDATE (v)} ON <table> TO {PUBLIC|<role>}|REVOKE ALL ON "
                     "<table> FROM {PUBLIC|<role>}|ALTER TABLE <table> OWNER TO <role>|ALTER "
                     "DEFAULT PRIVILEGES IN SCHEMA {scope} GRANT SELECT ON TABLES TO PUBLIC};"),
        "owned-objects": sql("{REASSIGN OWNED BY <role> TO CURRENT_USER|DROP OWNED BY {scope}_b};",
                             weight=0.2),
        "comment": sql("COMMENT ON {TABLE <any>|INDEX <index>|ROLE <role>} IS '{text}';",
                       weight=0.2),
        "cancel": sql(
            "\\connect postgres\nSET statement_timeout = {1|3|10};\n{<fill>|<rewrite>|VACUUM "
            "[FULL] <table>;|REINDEX TABLE CONCURRENTLY <table>;|ALTER TABLE {scope}.p DETACH "
            "PARTITION {scope}.p1 CONCURRENTLY;}\n\\connect postgres", weight=0.5),
        "subpartition": sql(
            "DROP TABLE IF EXISTS {scope}.p2;\nCREATE TABLE {scope}.p2 PARTITION OF {scope}.p "
            "<bounds> PARTITION BY {HASH (k);\nCREATE TABLE {scope}.p3 PARTITION OF {scope}.p2 FOR "
            "VALUES WITH (MODULUS 1, REMAINDER 0)|LIST (k);\nCREATE TABLE {scope}.p3 PARTITION OF "
            "{scope}.p2 {DEFAULT|FOR VALUES IN (5, 6, 7, 50)}};", weight=0.3),
        "generated-column": sql(
            "ALTER TABLE <table> {ADD {x|y} int GENERATED ALWAYS AS (k % 9) {VIRTUAL|STORED}|ALTER "
            "{x|y} {SET EXPRESSION AS (k % {2|3})|DROP EXPRESSION|DROP IDENTITY|RESTART}};",
            weight=0.5),
        "constraint-options": sql(
            "ALTER TABLE <table> {ALTER CONSTRAINT {u|w} [NOT] {ENFORCED|DEFERRABLE}|ADD "
            "CONSTRAINT {u|w} {NOT NULL n [NOT VALID]|UNIQUE USING INDEX {i|j}}|RENAME CONSTRAINT "
            "{u TO w|w TO u}};", weight=0.5),
        "expression-index": sql(
            "CREATE INDEX {i|j} ON <table> USING {{gist|spgist} (point(k, n))|{gin|gist} "
            "(to_tsvector('simple', left(v, 99)))};", weight=0.4),
        "extension-index": sql(
            "CREATE EXTENSION IF NOT EXISTS {bloom;\nCREATE INDEX {i|j} ON <table> USING bloom "
            "(n, v)|btree_gin;\nCREATE INDEX {i|j} ON <table> USING gin (n, l)|btree_gist;\nALTER "
            "TABLE <table> ADD CONSTRAINT {u|w} UNIQUE (k, r WITHOUT OVERLAPS)};", weight=0.4),
        "statement-trigger": sql(
            "CREATE OR REPLACE FUNCTION {scope}.g() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN "
            "INSERT INTO {scope}.b (k, v) SELECT k, v FROM gone ON CONFLICT DO NOTHING; RETURN "
            "NULL; END$$;\nCREATE OR REPLACE TRIGGER t AFTER {UPDATE|DELETE} ON {scope}.{a|p} "
            "REFERENCING OLD TABLE gone EXECUTE FUNCTION {scope}.g();", weight=0.3),
        "policy": sql("{CREATE POLICY y ON <table> USING (n > 1)|DROP POLICY y ON <table>|"
                      "ALTER TABLE <table> {ENABLE|DISABLE} ROW LEVEL SECURITY};", weight=0.3),
    }
