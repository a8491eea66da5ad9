"""servers_test.py CLEAVE [CLASS]: what Cleave concludes from the settings of a user's servers.

The servers are those of neighbours.sh, in a network and with process ids of their own. Without
--yes, Cleave only says what it would do. Whole runs over ssh are in harness/cluster/remote/lab.
"""
import contextlib
import fcntl
import json
import os
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from scripted_test import ROOT, main, needs_namespaces, run  # noqa: E402

if os.getpid() != 1 and run("unshare", "-rn", "true").returncode == 0:
    os.execvp("unshare", ["unshare", "-rnp", "--kill-child", "--mount-proc", sys.executable, "-B",
                          *sys.argv])

HERE = Path(__file__).resolve().parent
CLEAVE = Path(sys.argv.pop(1)).absolute()
PRELUDE = (f"HERE={HERE} PRIMARY=7001 REPLICA=7002 SUBSCRIBER=7003 POOLER=7004 BALANCER=7005; "
           f". {HERE}/neighbours.sh; set -e; ")
ASKS, REFUSES = 254, 255
DOUBT = "WITHOUT KNOWING whether the store keeps its data through "


def setUpModule() -> None:
    needs_namespaces()
    set_flags, up_and_running = 0x8914, 0x41
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, set_flags, struct.pack("16sH22x", b"lo", up_and_running))


class Servers(unittest.TestCase):
    serve = url = target = ""

    def setUp(self) -> None:
        os.chdir(tempfile.mkdtemp(dir="."))
        self.addCleanup(os.chdir, "..")
        servers = subprocess.Popen(
            ["unshare", "--map-user=1", "--map-group=1", "--ipc", "--pid", "--kill-child", "sh",
             "-c", f"{PRELUDE} {self.serve}; touch ready; wait"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(self.shell, "eventually sh -c '! grep -q \" 0A \" /proc/net/tcp'")
        self.addCleanup(servers.wait)
        self.addCleanup(servers.kill)
        self.shell("eventually test -e ready || eventually test -e ready")

    def shell(self, line: str) -> None:
        done = run("sh", "-c", PRELUDE + line)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def cleave(self, code: int, *words: object) -> str:
        done = run(CLEAVE, "test", self.target, *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return str(done.stderr)

    def strike(self, code: int, faults: str, url: str = "", **running: object) -> str:
        Path("cluster.json").write_text(json.dumps({
            "nodes": [{"exec": ["env"], "address": "127.0.0.1"}],
            "running": {"pid_file": "/nonexistent", **running}}))
        return self.cleave(code, "--cluster", "cluster.json", "--connect", url or self.url,
                           "--nemesis", faults)


class Redis(Servers):
    serve, target, url = "serve_redis", "redis", "redis://127.0.0.1:7001"

    def test_a_fault_is_refused_unless_the_keys_outlast_it(self) -> None:
        for fault in "kill", "oom-kill":
            self.assertIn("no append-only file", self.strike(REFUSES, fault))
        self.assertIn("saves nothing when it stops", self.strike(REFUSES, "shutdown"))
        self.assertRegex(self.strike(ASKS, "process"), "with: pause, cpu\n")
        for disposable in True, [str(Path.cwd())]:
            self.assertNotIn(DOUBT, self.strike(ASKS, "kill", disposable=disposable))
        for disposable in False, ["/cache"]:
            self.strike(REFUSES, "kill", disposable=disposable)
        self.assertIn(DOUBT + "kill", self.strike(
            ASKS, "kill", "redis://narrow:narrow-word@127.0.0.1:7001?prefix=scratch:"))
        self.assertIn("only after this question", self.strike(ASKS, "kill", "redis://:7001"))
        self.shell("rd CONFIG SET save '3600 1'")
        self.strike(REFUSES, "kill")
        self.assertIn("has only snapshots", self.strike(ASKS, "shutdown"))

    def test_the_advice_keeps_the_keys_and_the_first_rewrite_must_end(self) -> None:
        self.assertRegex(self.strike(REFUSES, "kill"), "CONFIG SET appendonly yes.*CONFIG REWRITE")
        self.shell("rd SET customer Ada; rd CONFIG SET rdb-key-save-delay 600000000; "
                   "rd CONFIG SET appendonly yes")
        for fault in "kill", "shutdown":
            self.assertIn("is rewriting its append-only file", self.strike(REFUSES, fault))
        self.shell("rd CONFIG SET appendonly no; rd CONFIG SET rdb-key-save-delay 0; "
                   "rd CONFIG SET appendonly yes; "
                   "rewritten() { ! rd INFO persistence | grep -E '^aof_rewrite_(in|sch).*:1'; }; "
                   "eventually rewritten")
        self.assertNotIn(DOUBT, self.strike(ASKS, "kill,shutdown"))

    def behind_proxy(self, closes_at: bytes, hides: bytes, spares: int = 0) -> str:
        """The URL of a proxy that hangs up at one word, and spoils another one in the answers."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))

        def relay(source: socket.socket, sink: socket.socket) -> None:
            seen = 0
            with contextlib.suppress(OSError):
                while data := source.recv(1 << 16):
                    if (seen := seen + (closes_at in data)) > spares:
                        break
                    sink.sendall(data.replace(hides, hides.upper()))
                source.shutdown(socket.SHUT_RDWR)
                sink.shutdown(socket.SHUT_RDWR)

        def accept() -> None:
            with contextlib.suppress(OSError):
                while True:
                    ends = listener.accept()[0], socket.create_connection(("127.0.0.1", 7001))
                    for pair in ends, ends[::-1]:
                        threading.Thread(target=relay, args=pair, daemon=True).start()

        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=accept, daemon=True).start()
        return f"redis://127.0.0.1:{listener.getsockname()[1]}"

    def test_the_advice_fits_a_server_that_is_not_quite_redis(self) -> None:
        said = self.cleave(ASKS, "--connect", self.behind_proxy(b"HELLO", b"nothing"))
        self.assertIn("twemproxy", said)
        self.assertNotIn("TLS", said)
        said = self.cleave(ASKS, "--connect", self.behind_proxy(b"nothing", b"maxmemory:"))
        self.assertIn("whether the store is near its maxmemory", said)
        self.assertNotIn("ACL SETUSER", said)

    def test_a_clean_up_resumes_its_scan_on_a_new_connection(self) -> None:
        self.shell("""rd EVAL "for i = 1, 60000 do redis.call('SET', 'other' .. i, i) end" 0""")
        said = self.cleave(0, "--connect", self.behind_proxy(b"SCAN", b"nothing", spares=3),
                           "--yes", "--ops", 200, "--op-timeout", "60s", "--seed", 1)
        self.assertNotIn("please remove", said)
        self.shell("test -z \"$(rd KEYS 'cleave_*')\"")

    def test_a_fault_that_heals_after_kill_9_is_not_called_unhealed(self) -> None:
        fault = {"after": {"ok": 1}, "f": "start-command"}
        Path("faults.json").write_text(json.dumps({"faults": [fault]}))
        with subprocess.Popen(
                [CLEAVE, "test", "redis", "--connect", self.url, "--yes", "--rate", "20",
                 "--time-limit", "5m", "--schedule", "faults.json", "--fault-inject", "touch on",
                 "--fault-prove", "test -e on", "--fault-heal", "rm -f on"],
                stderr=subprocess.PIPE, text=True) as cleave:
            self.addCleanup(cleave.kill)
            self.shell("eventually grep -q effective store/latest/history.jsonl")
            cleave.kill()
            self.assertNotIn("not healed", cleave.communicate()[1])
        self.assertFalse(Path("on").exists())
        self.assertIn('"healed":true', Path("store/latest/history.jsonl").read_text())


class Postgres(Servers):
    serve = """initdb --no-sync --no-locale -A trust -U admin primary
        start_postgres primary $PRIMARY; pg $PRIMARY 'CREATE DATABASE shop' postgres
        pg $PRIMARY 'CREATE USER app SUPERUSER'"""
    target, url = "postgres", "postgresql://app@127.0.0.1:7001/postgres"

    def test_unlogged_tables_of_any_database_forbid_a_kill(self) -> None:
        self.assertNotIn("WITHOUT KNOWING", self.strike(ASKS, "kill"))
        self.shell("pg $PRIMARY 'CREATE UNLOGGED TABLE carts (id int)'")
        self.assertIn("shop.public.carts", self.strike(REFUSES, "kill"))
        self.strike(ASKS, "pause")
        self.shell("pg $PRIMARY 'ALTER USER app NOSUPERUSER CREATEDB;"
                   "GRANT CREATE ON DATABASE postgres TO app;"
                   "REVOKE CONNECT ON DATABASE shop FROM PUBLIC'")
        self.assertIn("unlogged tables in the database shop", self.strike(ASKS, "kill"))

    def test_the_confirmation_names_the_rebuild_and_the_most_faults(self) -> None:
        self.shell("pg_basebackup -h 127.0.0.1 -p $PRIMARY -U admin -D replica -R -N -c fast")
        replica = subprocess.Popen(
            ["unshare", "--map-user=1", "--map-group=1", "--ipc", "--pid", "--kill-child", "sh",
             "-c", f"{PRELUDE} start_postgres replica $REPLICA; wait"], stderr=subprocess.DEVNULL)
        self.addCleanup(replica.wait)
        self.addCleanup(replica.kill)
        self.shell("eventually pg $REPLICA 'SELECT 1'")
        said = self.cleave(ASKS, "--connect", self.url.replace("7001", "7001,127.0.0.1:7002"),
                           "--failovers", 2, "--fault-inject", "true", "--fault-heal", "true",
                           "--fault-prove", "true")
        self.assertRegex(said, "old leader rejoins.*\n.*pg_rewind.*\n.*until you rebuild it")
        self.assertIn("2 FAILOVERS, with at most 2 faults in at most 2 attempts", said)

    def test_the_audit_checks_only_the_constraints_that_cleave_has_written(self) -> None:
        audit = ["/usr/bin/python3", "-B", ROOT / "targets/postgres/audit.py", "integrity",
                 "127.0.0.1", 7001, "admin"]
        for schema, code in ("app", 0), ("api001", 65):
            self.shell(f"""pg $PRIMARY "CREATE SCHEMA {schema};
                CREATE TABLE {schema}.holds (ends timestamptz CHECK (ends >= now()));
                INSERT INTO {schema}.holds VALUES (now())" """)
            # libpq would obey this variable, and the server has no TLS.
            done = run(*audit, env={"PGCHANNELBINDING": "require"})
            self.assertEqual(done.returncode, code, done.stderr)

    def test_the_audit_holds_no_connection_to_a_database_that_it_has_left(self) -> None:
        for number in range(6):
            self.shell(f"pg $PRIMARY 'CREATE DATABASE many{number}'")
        script = """import audit, time
for name, sql in audit.databases("127.0.0.1"):
    pass
query = "SELECT FROM pg_stat_activity WHERE datname LIKE 'many%' AND application_name <> ''"
end = time.monotonic() + 30
while len(sql.run(query)) > 1 and time.monotonic() < end:
    time.sleep(0.05)
print(len(sql.run(query)) <= 1)"""
        done = run("/usr/bin/python3", "-Bc", script, "dump", "127.0.0.1", 7001, "admin",
                   env={"PYTHONPATH": str(ROOT / "targets/postgres")})
        self.assertEqual(done.stdout, "True\n", done.stderr)

    def test_an_audit_without_its_driver_fails_and_names_the_package(self) -> None:
        for store, package in ("postgres", "psycopg2"), ("mariadb", "pymysql"):
            done = run(sys.executable, "-BS", ROOT / "targets" / store / "audit.py", "dump",
                       "127.0.0.1", 7001)
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn(f"install the package python3-{package}", done.stderr.splitlines()[-1])


class Mariadb(Servers):
    serve = """install_mariadb; start_mariadb primary $PRIMARY --innodb-flush-log-at-trx-commit=2
        my primary 'CREATE DATABASE shop; CREATE DATABASE scratch; CREATE USER own;
                    GRANT ALL ON scratch.* TO own'"""
    target, url = "mariadb", "mysql://root@127.0.0.1:7001/shop"

    def test_tables_in_memory_forbid_a_restart(self) -> None:
        self.assertNotIn(DOUBT, self.strike(ASKS, "kill,shutdown"))
        self.shell("my primary 'CREATE TABLE shop.old (id INT) ENGINE = MyISAM'")
        self.assertRegex(self.strike(ASKS, "kill,shutdown"), DOUBT + "kill\n.*shop.old")
        self.shell("my primary 'CREATE TABLE shop.carts (id INT) ENGINE = MEMORY'")
        self.assertIn("shop.carts", self.strike(REFUSES, "shutdown"))
        self.assertIn("may miss tables",
                      self.strike(ASKS, "shutdown", "mysql://own@127.0.0.1:7001/scratch"))


main()
