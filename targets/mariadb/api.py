"""The requests of the workload `api` for MariaDB, after the manual's list of SQL statements.

A request is a script with one statement on each line. The server supplies its collations, its
optimizer switches, and whether it is a part of Galera. Left out are statements that name files or
other servers, and what replication does not promise: engines other than InnoDB, defaults that
differ from server to server, and in Galera tables without a primary key.
"""
from __future__ import annotations

import re
from typing import Any, Iterator

from cleave_api import Api, Connection, Fail, Kind, Rejected, Scope, Template
from session import Session, SqlError

UNAVAILABLE = (1047, 1290)  # outside Galera's primary component; read-only
CLOSED = (1053, 1927)
DESCRIPTION = {
    "galera": "SHOW VARIABLES WHERE variable_name = 'wsrep_on' AND value = 'ON'",
    "collations": """SELECT collation_name FROM information_schema.collations
                     WHERE collation_name RLIKE '^(utf8mb4|latin1|utf16)_(bin|general|unicode_n)'
                     ORDER BY 1""",
    "switches": "SELECT @@optimizer_switch"}

# <name> in a template stands for one of these.
PARTS = {
    "table": "{scope}.{a|a|b|p}",
    "plain": "{scope}.{a|b}",
    "any": "{scope}.{a|b|c|p}",
    "user": "{scope}_{a|a|b}",
    "columns": "k int NOT NULL [AUTO_INCREMENT] PRIMARY KEY, n int, v varchar(300), t longtext",
    "format": "{ROW_FORMAT = {DYNAMIC|COMPACT|REDUNDANT}|ROW_FORMAT = COMPRESSED|PAGE_COMPRESSED = "
              "{0|1}|STATS_PERSISTENT = {0|1}|CHARSET = {latin1|utf8mb4}}",
    "key": "{1|2|3|4|5|6|7|50|150}",
    "short": "{'{word}'|'{word}'|'A'|'a '|NULL|LEFT('{text}', 300)}",
    "long": "{'{text}'|NULL|REPEAT('{word}', {800|9000|100000})}",
    "row": "({<key>|<key>|<key>|NULL}, {small}, <short>, <long>)",
    "into": "INTO <table> (k, n, v, t)",
    "where": "WHERE {k = <key>|k = <key>|k > <key>|k % {2|3} = 0|n = {small}|v = '{word}'|TRUE}",
    "change": "{n = n + 1|n = {integer}|n = NULL|v = <short>|t = <long>|k = <key>|k = k + 100|"
              "n = DEFAULT|n = n}",
    "insert": "{INSERT|INSERT IGNORE|REPLACE|REPLACE} <into> VALUES <row>[, <row>];",
    "upsert": "INSERT <into> VALUES <row>[, <row>] ON DUPLICATE KEY UPDATE <change>;",
    "many": "SELECT seq, seq, seq, REPEAT('x', {1|1|500}) FROM {scope}.seq_1_to_{20|200|1500}",
    "update": "UPDATE [IGNORE] <table> SET <change> <where> [ORDER BY k DESC LIMIT 2];",
    "delete": "DELETE [IGNORE] FROM <table> <where> [ORDER BY k LIMIT 2];",
    "read": "SELECT k FROM <table> <where> [FOR UPDATE|LOCK IN SHARE MODE];",
    "write": "{<insert>|<insert>|<upsert>|<update>|<update>|<delete>}",
    "step": "{<write>|<write>|<write>|<read>|SAVEPOINT s;\n<write>\n[ROLLBACK TO s;]}",
    "end": "{COMMIT|COMMIT|ROLLBACK};",
    "until-error": "BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK; "
                   "RESIGNAL; END; START TRANSACTION; <write> <write> [<write>] <end> END;",
    "fragments": "SET wsrep_trx_fragment_unit = '{rows|bytes|statements}', "
                 "wsrep_trx_fragment_size = {1|2|500};",
    "how": "[, ALGORITHM = {COPY|INPLACE|NOCOPY|INSTANT}] [, LOCK = {NONE|SHARED}];",
    "ranges": "PARTITION BY RANGE (k) (PARTITION p1 VALUES LESS THAN (5), PARTITION p2 VALUES LESS "
              "THAN (100), PARTITION p3 VALUES LESS THAN (9000))",
    "partition": "{p1|p2|p3}",
    "xa": "XA START '{scope}';\n<insert>\n<step>\nXA END '{scope}';",
    "finish": "XA {COMMIT|COMMIT|ROLLBACK} '{scope}';",
}


def sql(text: str, **options: Any) -> Template:
    while name := re.search(r"<([\w-]+)>", text):
        text = text.replace(name[0], PARTS[name[1]])
    return Template(re.sub("{(?={)", "{ ", text), **options)  # {{ would be a literal brace.


class Client(Connection):
    def __init__(self, store: Any) -> None:
        self.address = store.host, int(store.port)
        self.session = self.connect()
        self.close = self.session.close

    def connect(self) -> Session:
        """DDL would wait a day for a prepared transaction. In Galera it must not give up alone."""
        session = Session(*self.address)
        session.run("SET lock_wait_timeout = IF(@@wsrep_on, @@lock_wait_timeout, 1)")
        return session

    def describe(self) -> Any:
        return {name: self.session.words(query) for name, query in DESCRIPTION.items()}

    def send(self, text: str) -> None:
        """Several statements get a connection of their own. It goes on after an error."""
        lines = list(filter(None, text.split("\n")))
        session = self.connect() if lines[1:] else self.session
        errors = []
        try:
            for line in lines:
                try:
                    session.run(line)
                except SqlError as error:
                    if error.code in UNAVAILABLE:
                        raise Fail("temporarily-unavailable", error, reconnect=True)
                    if error.code in CLOSED:
                        raise
                    errors.append(error)
        finally:
            if session is not self.session:
                session.close()
        if errors:
            raise Rejected(errors[0])


class Requests(Api):
    suffix, comment, head = ".sql", "--", "-- mariadb --force < THIS_FILE"
    threads = 2
    length = 160
    scopes = 30

    # A crash can leave a database that the binary log lacks. IF NOT EXISTS logs the second attempt.
    first = sql("""CREATE DATABASE IF NOT EXISTS {scope} CHARSET utf8mb4;
CREATE USER IF NOT EXISTS {scope}_a;
CREATE TABLE {scope}.a (<columns> [, KEY i (n)] [, UNIQUE j (v)]) [ROW_FORMAT = COMPRESSED];
CREATE TABLE {scope}.b (<columns>);
CREATE TABLE {scope}.p (<columns>) <ranges>;""")

    def begin(self, r: Scope) -> list[str]:
        return self.first(r).split("\n")

    def line(self, text: str) -> str:
        script = "\n".join(f"DELIMITER //\n{line}//\nDELIMITER ;" if ";" in line[:-1] else line
                           for line in text.split("\n"))
        return f"connect;\n{script}\nconnect;" if "\n" in text else script

    def derive(self, description: Any) -> Iterator[Kind]:
        collations = "|".join(name for name, in description["collations"])
        yield Kind("change-collation", sql(
            f"ALTER TABLE <table> MODIFY {{v varchar(300)|t longtext}} COLLATE {{{collations}}} "
            "<how>"), weight=0.5)
        switches = re.sub(r"=\w+", "", description["switches"][0][0]).replace(",", "|")
        yield Kind("optimizer-switch", sql(
            f"SET optimizer_switch = '{{{switches}}}={{on|off}}';\n"
            "DELETE FROM {scope}.a WHERE n IN (SELECT k FROM {scope}.{b|p} <where>);"), weight=0.5)
        own = self.of_galera if description["galera"] else self.without_galera
        for name, template in own.items():
            yield Kind(name, template, **template.options)

    of_galera = {
        "streaming-replication": sql("<fragments>\nBEGIN;\n<step>\n<step>\n<step>\n<end>",
                                     weight=2),
        "streaming-until-error": sql("<fragments>\n<until-error>"),
        "causal-write": sql("SET wsrep_sync_wait = 15, wsrep_retry_autocommit = {small};\n<write>"),
        "appliers": sql("SET GLOBAL wsrep_slave_threads = {1|4|4};", weight=0.1, alone=True),
    }
    # Galera does not support these.
    without_galera = {
        "xa": sql("<xa>\n{XA PREPARE '{scope}';\n<finish>|XA COMMIT '{scope}' ONE PHASE;}"),
        "xa-across-connections": sql("<xa>\nXA PREPARE '{scope}';", weight=0.2),
        "xa-finish": sql("<finish>", weight=0.5, always=True),
        "lock-tables": sql("LOCK TABLES {scope}.a WRITE, {scope}.b WRITE, {scope}.p WRITE;\n<write>"
                           "\n{<write>|ALTER TABLE <table> FORCE;|TRUNCATE <table>;}", weight=0.3),
        "interrupt": sql("SET max_statement_time = 0.00{1|3|9};\n{REPLACE <into> <many>;|<update>|"
                         "ALTER TABLE <table> FORCE <how>}", weight=0.5),
        "two-phase-alter": sql("SET binlog_alter_two_phase = ON;\nALTER TABLE <table> {FORCE|ADD "
                               "UNIQUE i (n)|DROP INDEX i} <how>", weight=0.4),
        "table-without-key": sql(
            "CREATE TABLE IF NOT EXISTS {scope}.h (k int, n int, v varchar(300), t longtext [, KEY "
            "(v)] [, UNIQUE (n)]);\n{INSERT INTO {scope}.h VALUES <row>, <row>|UPDATE {scope}.h "
            "SET <change> <where>|DELETE FROM {scope}.h <where> [LIMIT 1]};"),
        "export": sql("FLUSH TABLES <table> {FOR EXPORT|WITH READ LOCK};\nUNLOCK TABLES;",
                      weight=0.2),
        "backup-stages": sql("BACKUP STAGE START;\nBACKUP STAGE BLOCK_{DDL|COMMIT};\n"
                             "BACKUP STAGE END;", weight=0.05, alone=True),
    }
    templates = {
        "insert": sql("<insert>", weight=10, always=True),
        "upsert": sql("<upsert>", weight=3),
        "insert-many": sql("{INSERT IGNORE|REPLACE} <into> <many>;"),
        "insert-select": sql("{INSERT IGNORE|REPLACE} <into> SELECT k, n, v, t FROM <any> <where> "
                             "ORDER BY k;"),
        # InnoDB loads an empty table in a special way.
        "bulk-load": sql("TRUNCATE {scope}.b;\nSET unique_checks = 0, foreign_key_checks = 0;\n"
                         "[BEGIN;]\nINSERT INTO {scope}.b (k, n, v, t) <many>;\n<end>", weight=0.4),
        "update": sql("<update>", weight=6),
        "delete": sql("<delete>", weight=3),
        "update-two-tables": sql("UPDATE {scope}.a JOIN {scope}.{b|p} o USING (k) "
                                 "SET a.n = {small}, o.v = <short>;"),
        "delete-from-two-tables": sql("DELETE {scope}.a, {scope}.b FROM {scope}.a JOIN {scope}.b "
                                      "USING ({k|n});", weight=0.5),
        "returning": sql("{DELETE FROM <table> <where>|REPLACE <into> VALUES <row>} RETURNING k;"),
        "select": sql("<read>"),
        "transaction": sql(
            "[SET TRANSACTION ISOLATION LEVEL {READ COMMITTED|SERIALIZABLE};]\n{BEGIN|SET "
            "autocommit = 0|START TRANSACTION WITH CONSISTENT "
            "SNAPSHOT};\n<step>\n<step>\n[<step>]\n<end>",
            weight=6),
        "transaction-until-error": sql("<until-error>", weight=2),
        "session-setting": sql(
            "SET {sql_mode = '{|NO_AUTO_VALUE_ON_ZERO|SIMULTANEOUS_ASSIGNMENT|"
            "EMPTY_STRING_IS_NULL}'|foreign_key_checks = 0|binlog_row_image = MINIMAL|"
            "insert_id = <key>|time_zone = '+05:00'|NAMES latin1};\n<write>\n<write>", weight=2),
        "row-image-without-blobs": sql("SET binlog_row_image = NOBLOB;\n<write>\n<write>",
                                       weight=0.3),
        "prepared-statement": sql(
            "PREPARE s FROM 'REPLACE INTO <table> (k, v) VALUES (?, ?)';\nEXECUTE s USING <key>, "
            "<short>;\n[ALTER TABLE <table> FORCE;]\nEXECUTE s USING <key>, DEFAULT;", weight=0.5),
        # The binary log must carry these values, because a replica would compute others.
        "session-value": sql(
            "SET @x = <short>;\n[<insert>]\nUPDATE <table> SET v = {@x|RAND()|UUID()|NOW(6)|"
            "SYSDATE(6)|LAST_INSERT_ID()|CONNECTION_ID()|ROW_COUNT()} <where>;"),
        "compound-statement": sql(
            "BEGIN NOT ATOMIC FOR z IN (SELECT k FROM <table> ORDER BY k LIMIT 3) DO UPDATE "
            "<table> SET n = z.k <where>; END FOR; <write> END;", weight=0.5),
        "handler": sql("HANDLER <plain> OPEN AS z;\nHANDLER z READ FIRST;\n<write>\n"
                       "HANDLER z READ NEXT;", weight=0.2),
        "server-setting": sql(
            "SET GLOBAL {innodb_adaptive_hash_index = {ON|OFF}|innodb_log_file_size = {8|16|24} * "
            "1048576|innodb_max_dirty_pages_pct_lwm = {0|0.001}|innodb_compression_level = {1|6|9}|"
            "log_bin_compress = {ON|OFF}|binlog_checksum = {NONE|CRC32}};", weight=0.2, alone=True),
        "truncate": sql("TRUNCATE <any>;", weight=0.4),
        "create-table": sql("CREATE {TABLE|OR REPLACE TABLE|TABLE IF NOT EXISTS} {scope}.c "
                            "{(<columns>) [<format>]|LIKE <table>};", weight=0.7),
        "create-table-select": sql("CREATE [OR REPLACE] TABLE {scope}.c (PRIMARY KEY ({k|k|k, n})) "
                                   "SELECT k, n, v, t FROM <table> <where>;", weight=0.5),
        "drop-table": sql("DROP TABLE [IF EXISTS] {scope}.c [, {scope}.d];", weight=0.5),
        "rename-table": sql("RENAME TABLE {scope}.b TO {scope}.d, {scope}.{a TO {scope}.b, "
                            "{scope}.d TO {scope}.a|c TO {scope}.b, {scope}.d TO "
                            "{scope}.c};", weight=0.5),
        # A replica that restarts loses the temporary tables that statements have made.
        "temporary-table": sql(
            "SET binlog_format = ROW;\nCREATE TEMPORARY TABLE {scope}.m SELECT k, n, v, t FROM "
            "<table>;\nBEGIN;\nUPDATE {scope}.m SET n = 1;\nREPLACE <into> SELECT * FROM {scope}.m;"
            "\n<end>", weight=0.4),
        "add-column": sql(
            "ALTER TABLE <table> ADD {x|y} {int|int NOT NULL DEFAULT {small}|char(9) DEFAULT "
            "'{word}'|int AS (n % 3) {VIRTUAL|STORED}|char(3) AS (LEFT(t, 3))|blob COMPRESSED|int "
            "INVISIBLE|decimal(9, 2) DEFAULT (n / 3)|json|enum('a', 'b')|bit(3)|datetime(6)|uuid} "
            "[AFTER {k|v}] <how>"),
        "drop-column": sql("ALTER TABLE <table> DROP {x|y} <how>", weight=0.7),
        "change-column": sql(
            "ALTER [IGNORE] TABLE <table> {MODIFY n {int|bigint|int NOT NULL} [AFTER t]|MODIFY v "
            "{varchar({40|300|700})|char(99)}|MODIFY t {longblob|longtext [COMPRESSED]}|MODIFY k "
            "bigint|ALTER n SET DEFAULT {small}|RENAME COLUMN {x TO y|y TO x}} <how>"),
        "add-index": sql("ALTER [IGNORE] TABLE <table> ADD {INDEX|INDEX|UNIQUE} {i|j} ({n|v|x|"
                         "n DESC, v|t(10)|v(2), k}) <how>"),
        "add-long-unique": sql("ALTER TABLE <plain> ADD UNIQUE h ({t|n, v}) USING HASH;",
                               weight=0.3),
        "add-fulltext": sql("CREATE FULLTEXT INDEX f ON <plain> ({v|t});", weight=0.2),
        "alter-index": sql("ALTER TABLE <table> {DROP INDEX {i|j|h|f}|RENAME INDEX {i TO j|j TO i}|"
                           "ALTER INDEX i [NOT] IGNORED} <how>"),
        "change-primary-key": sql("ALTER TABLE <table> DROP PRIMARY KEY, ADD PRIMARY KEY "
                                  "({k|k DESC|k, n}) <how>", weight=0.3),
        "add-foreign-key": sql(
            "{SET foreign_key_checks = 0|UPDATE {scope}.b SET n = NULL};\nALTER TABLE {scope}."
            "{b|b|a} ADD CONSTRAINT {u|w} FOREIGN KEY (n) REFERENCES {scope}.a (k) "
            "ON DELETE {CASCADE|SET NULL|RESTRICT} [ON UPDATE {CASCADE|SET NULL}];"),
        "add-check": sql("ALTER TABLE <table> ADD CONSTRAINT w CHECK (n < 100);", weight=0.3),
        "drop-constraint": sql("ALTER TABLE <table> DROP CONSTRAINT {u|w};", weight=0.5),
        "table-options": sql("ALTER TABLE <table> {<format>|FORCE|AUTO_INCREMENT = <key>|"
                             "COMMENT = '{word}'|CONVERT TO CHARSET {latin1|utf8mb4}} <how>"),
        "partition-table": sql("ALTER TABLE {scope}.{b|p} {<ranges>|PARTITION BY {HASH|KEY} (k) "
                               "PARTITIONS {2|3}|REMOVE PARTITIONING};", weight=0.3),
        "partition-by-list-or-time": sql(
            "SET system_versioning_alter_history = KEEP;\nALTER TABLE {scope}.b PARTITION BY "
            "{LIST (k) [SUBPARTITION BY HASH (k) SUBPARTITIONS 2] (PARTITION p1 VALUES IN (1, 2), "
            "PARTITION p2 DEFAULT)|SYSTEM_TIME [LIMIT 5 AUTO]};", weight=0.2),
        "alter-partition": sql(
            "ALTER TABLE {scope}.p {ADD PARTITION (PARTITION p3 VALUES LESS THAN (9000))|"
            "{DROP|TRUNCATE|REBUILD|OPTIMIZE} PARTITION <partition>|COALESCE PARTITION 1|"
            "REORGANIZE PARTITION p1, p2 INTO (PARTITION p1 VALUES LESS THAN ({3|7}), PARTITION p2 "
            "VALUES LESS THAN (100))|EXCHANGE PARTITION <partition> WITH TABLE {scope}.{b|c}|"
            "CONVERT PARTITION p3 TO TABLE {scope}.c|CONVERT TABLE {scope}.c TO PARTITION p3 "
            "VALUES LESS THAN (9000)};"),
        "system-versioning": sql("SET system_versioning_alter_history = KEEP;\nALTER TABLE <plain> "
                                 "{ADD|ADD|DROP} SYSTEM VERSIONING;", weight=0.3),
        "delete-history": sql("DELETE HISTORY FROM <plain>;", weight=0.2),
        "application-time": sql(
            "CREATE TABLE IF NOT EXISTS {scope}.e (k int, n int, s date, e date, PERIOD FOR d (s, "
            "e), PRIMARY KEY (k, d WITHOUT OVERLAPS));\n{INSERT INTO {scope}.e VALUES (<key>, 0, "
            "'2001-01-01', '2009-01-01')|UPDATE {scope}.e FOR PORTION OF d FROM '200{small}-01-01' "
            "TO '2006-01-01' SET n = n + 1|DELETE FROM {scope}.e FOR PORTION OF d FROM "
            "'200{small}-06-01' TO '2005-09-01'};", weight=0.5),
        "geometry": sql(
            "CREATE TABLE IF NOT EXISTS {scope}.g (k int PRIMARY KEY, g point NOT NULL, SPATIAL "
            "(g));\n{REPLACE INTO {scope}.g SELECT seq, POINT(seq % 9, {small}) FROM "
            "{scope}.seq_1_to_{9|300}|DELETE FROM {scope}.g WHERE k > <key>};", weight=0.5),
        "vector": sql(
            "CREATE TABLE IF NOT EXISTS {scope}.x (k int PRIMARY KEY, x vector(2) NOT NULL, VECTOR "
            "(x));\n{REPLACE INTO {scope}.x VALUES (<key>, VEC_FromText('[[{small}, 1 ]]'))|DELETE "
            "FROM {scope}.x WHERE k > <key>|TRUNCATE {scope}.x|ALTER TABLE {scope}.x FORCE};",
            weight=0.4),
        "maintain": sql("{OPTIMIZE|ANALYZE|CHECK|REPAIR|CHECKSUM} TABLE <table>;", weight=0.7),
        "flush": sql("FLUSH {TABLES <table>|BINARY LOGS|ENGINE LOGS|PRIVILEGES};", weight=0.2),
        "sequence": sql("{CREATE SEQUENCE IF NOT EXISTS|ALTER SEQUENCE} {scope}.s INCREMENT 0 "
                        "[NOCACHE|CACHE 3] [MAXVALUE 5000 CYCLE];\n{REPLACE INTO <table> (k) "
                        "VALUES (NEXTVAL({scope}.s))|DO SETVAL({scope}.s, <key>)|DROP SEQUENCE "
                        "{scope}.s};",
                        weight=0.5),
        "view": sql("CREATE OR REPLACE VIEW {scope}.w AS SELECT k, n, v, t FROM <table> <where> "
                    "[WITH CHECK OPTION];\n{UPDATE {scope}.w SET <change> ORDER BY k|DROP VIEW "
                    "{scope}.w};", weight=0.4),
        "create-trigger": sql(
            "CREATE [OR REPLACE] TRIGGER {scope}.{r|q} {BEFORE {INSERT|UPDATE} ON <table> FOR EACH "
            "ROW SET NEW.n = {small}|AFTER {UPDATE|DELETE} ON {scope}.a FOR EACH ROW REPLACE INTO "
            "{scope}.{b|p} (k, n) VALUES (OLD.k, OLD.n)};", weight=0.5),
        "drop-trigger": sql("DROP TRIGGER {scope}.{r|q};", weight=0.3),
        "create-routine": sql(
            "CREATE OR REPLACE {PROCEDURE {scope}.o() BEGIN DECLARE CONTINUE HANDLER FOR SQLSTATE "
            "'23000' DO 0; <write> <write> END|FUNCTION {scope}.f() RETURNS int DETERMINISTIC "
            "BEGIN <write> RETURN 1; END};", weight=0.5),
        "call-routine": sql("{CALL {scope}.o()|SELECT {scope}.f()|"
                            "REPLACE INTO {scope}.c (k) VALUES ({scope}.f())};"),
        "drop-routine": sql("DROP {PROCEDURE {scope}.o|FUNCTION {scope}.f};", weight=0.1),
        "event": sql("{CREATE OR REPLACE EVENT {scope}.v ON SCHEDULE EVERY {1|2} YEAR DISABLE DO "
                     "DO 1|ALTER EVENT {scope}.v DO DO 2|DROP EVENT {scope}.v};", weight=0.3),
        "alter-database": sql("ALTER DATABASE {scope} CHARSET {latin1|utf8mb4};", weight=0.2),
        "second-database": sql("{CREATE OR REPLACE DATABASE {scope}_2|DROP DATABASE {scope}_2|"
                               "RENAME TABLE {scope}.c TO {scope}_2.c};", weight=0.3),
        "account": sql(
            "{CREATE [OR REPLACE] USER <user> [IDENTIFIED BY '{word}']|CREATE ROLE {scope}_r|"
            "DROP USER <user>|DROP ROLE {scope}_r|RENAME USER <user> TO <user>|ALTER USER <user> "
            "{ACCOUNT LOCK|PASSWORD EXPIRE NEVER|WITH MAX_USER_CONNECTIONS {small}}|"
            "SET PASSWORD FOR <user> = PASSWORD('{word}')};"),
        "grant": sql("{GRANT {SELECT|UPDATE (n)|ALL} ON <table> TO <user>|GRANT INSERT ON "
                     "{scope}.* TO {<user>|{scope}_r}|GRANT {scope}_r TO <user>|SET DEFAULT ROLE "
                     "{scope}_r FOR <user>|REVOKE ALL, GRANT OPTION FROM <user>};"),
    }
