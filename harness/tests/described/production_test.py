"""production_test.py CLEAVE [CLASS]: the faults of production, and who gets the blame for them."""
import json
import shutil
import subprocess
import textwrap

from described_test import Case

from scripted_test import needs_namespaces, run_and_report

# The lease lets --recovery-time end the wait for a lost job.
JOBS = {"serves": "redis", "lines": {"newline": "\r\n"}, "effects": {"dequeue": r"done (\d+)"},
        "lease": "1s",
        "client": {"queue": {"enqueue": {"url": "tcp://{ip}:6379", "send": "RPUSH jobs {value}",
                                         "expect": "^:"}}}}
LIGHT = ["--rate", 20, "--concurrency", 2, "--op-timeout", "4s"]
# It takes back the job that it had at a crash, if it finds that under its name.
WORKER = """\
    import os, signal, socket, time
    BUG = os.environ["BUG"]
    MINE = "held-" + (socket.gethostname() if BUG == "name" else os.environ["NODE"])

    def ask(line):
        with socket.create_connection(("redis", 6379), 5) as link:
            link.sendall(line.encode() + b"\\r\\n")
            file = link.makefile()
            head = file.readline()
            return file.readline().strip() if head[:1] == "$" and head[1] != "-" else None

    def drop(*_):
        ask("DEL " + MINE)
        os._exit(0)

    def run(job):
        time.sleep(0.3)
        print("done", job)

    if BUG == "sigterm":
        signal.signal(signal.SIGTERM, drop)
    while True:
        try:
            if job := ask(f"LINDEX {MINE} 0") or ask(f"BLMOVE jobs {MINE} LEFT RIGHT 1"):
                if BUG != "child":
                    run(job)
                elif os.fork():
                    os.wait()
                else:
                    run(job)
                    os._exit(0)
                ask("DEL " + MINE)
        except OSError:
            time.sleep(0.1)
    """
SERVER = """\
    import http.server, os, sys, time

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = answer(*self.path[1:].split("/"))
            self.send_response(status)
            self.end_headers()
            self.wfile.write(str(body).encode())

    def answer(verb, number=""):
        paid = [int(name[5:]) for name in os.listdir() if name.startswith("paid-")]
        if verb != "pay":
            return 200, paid
        if os.path.exists("claim-" + number):
            return 409, "in progress"
        open("claim-" + number, "w").close()
        if number != "3" or sys.argv[2] == "pays":
            open("paid-" + number, "w").close()
        return (500, "oops") if number == "3" else (200, "ok")

    if os.path.exists("pid") and os.path.exists("/proc/" + open("pid").read()):
        sys.exit("another server is running")
    with open("pid", "w") as file:
        file.write(str(os.getpid()))
    http.server.HTTPServer((sys.argv[1], 8000), Handler).serve_forever()
    """


class Production(Case):
    def setUp(self):
        needs_namespaces()
        if not shutil.which("redis-server"):
            self.skipTest("Redis is not installed")
        super().setUp()

    def says(self, code, store, *arguments):
        return " ".join(self.run_store(code, store, *arguments).split())

    def queue(self, bug, redis="redis --appendonly yes"):
        worker = {"start": ["python3", "-S", "{dir}/" + self.write("worker.py", WORKER)],
                  "environment": {"BUG": bug, "NODE": "{node}"}}
        return JOBS | {"name": "queue", "roles": {"redis": {"target": redis}, "worker": worker}}

    def service(self, habit="pays"):
        at = "http://{ip}:{port}/"
        return {"name": "pay", "nodes": 1, "ports": {"port": 8000}, "ready": "tcp://{ip}:{port}",
                "start": ["sh", "-c", 'cd {data} && exec python3 -S "$@"', "-",
                          "{dir}/" + self.write("server.py", SERVER), "{ip}", habit],
                "client": {"set": {"add": {"url": at + "pay/{value}", "retry": True},
                                   "read": at + "paid"}}}


class Faults(Production):
    def loses_a_job(self, bug, sequence):
        said = self.says(1, self.queue(bug), *LIGHT, "--sequences", sequence, "--rounds", 2,
                         "--recovery-time", "3s", "--no-audit")
        self.assertRegex(said, r"Job \d+ was accepted, and never ran")
        return said

    def test_a_deployment_sends_sigterm(self):
        said = self.loses_a_job("sigterm", "deploy")
        self.assertIn("Or it ran, and its worker ended before the line had reached the log", said)

    def test_a_deployment_meets_a_job_although_the_workers_mostly_wait(self) -> None:
        stack = self.queue("sigterm")
        stack["roles"]["worker"]["nodes"] = 2
        said = self.says(1, stack, "--rate", 1, "--concurrency", 1, "--sequences", "deploy",
                         "--rounds", 3, "--recovery-time", "3s", "--no-audit")
        self.assertRegex(said, r"Job \d+ was accepted, and never ran")

    def test_one_child_of_a_pool_dies(self):
        self.loses_a_job("child", "crash-child")

    def test_an_instance_is_replaced_under_a_new_name(self):
        self.loses_a_job("name", "replace-instance")

    def test_a_server_comes_back_with_its_old_process_id_unless_the_file_avoids_that(self):
        kills = ["--nemesis", "kill", "--nemesis-interval", "1s", "--time-limit", "12s", *LIGHT]
        stack = {"name": "pay", "ports": {"port": 8000}, "client": self.service()["client"],
                 "roles": {"web": {"start": self.service()["start"]}}}
        said = self.says(1, stack, *LIGHT, "--sequences", "restart-container")
        self.assertIn("with its old process id, as in a container", said)
        self.says((0, 1, 2), self.service() | {"avoid": ["restart-container"]}, *kills)
        self.assertNotIn("same-pid", self.stored("schedule.json"))
        self.says((0, 1, 2), self.service(), *kills)
        kills = [one["value"] for one in json.loads(self.stored("schedule.json"))["faults"]
                 if one["f"] == "start-kill"]
        self.assertEqual([one.get("returns") for one in kills], [None, "same-pid"][:len(kills)])

    def test_a_node_without_power_closes_no_connection_and_refuses_none(self):
        self.write("peer.py", """\
            import socket, time
            link = socket.create_connection(("redis", 6379))
            link.sendall(b"PING\\r\\n")
            link.recv(99)
            while True:
                try:
                    socket.create_connection(("redis", 6379), 3).close()
                    print("enter", flush=True)
                    time.sleep(0.1)
                except OSError as error:
                    link.setblocking(False)
                    try:
                        print("saw", type(error).__name__, link.recv(99), flush=True)
                    except OSError as state:
                        print("saw", type(error).__name__, type(state).__name__, flush=True)
                    time.sleep(600)
            """)
        stack = {"name": "peer", "serves": "redis",
                 "roles": {"redis": {"target": "redis --appendonly yes --appendfsync always"},
                           "watcher": {"start": ["python3", "-S", "{dir}/peer.py"]}}}
        for fault, seen in [("power-loss", "TimeoutError BlockingIOError"), ("kill", "b''")]:
            steps = [{"after": {"log": "enter", "node": "n2"}, "f": f"start-{fault}",
                      "value": {"nodes": ["n1"]}},
                     {"after": {"log": "saw", "node": "n2"}, "f": f"stop-{fault}"}]
            self.says((0, 2), stack, *LIGHT, "--time-limit", "10s", "--no-audit",
                      "--schedule", self.write("fault.json", {"faults": steps}))
            self.assertEqual('"zeros":false' in self.stored("schedule.json"), fault != "kill")
            self.assertIn(seen, self.stored("nodes/n2/server.log"))


class Blame(Production):
    def test_a_redis_without_a_log_loses_jobs_by_its_own_setting(self):
        crash = [*LIGHT, "--sequences", "crash-store"]
        said = self.says(1, self.queue("", "redis"), *crash, "--recovery-time", "4s", "--no-audit")
        self.assertRegex(said, "never ran.* by design: .*`--appendonly yes")
        said = self.says(0, self.queue(""), *crash)
        self.assertIn("after a clean restart", said)

    def test_a_job_that_a_worker_has_lost_is_not_put_down_to_the_store(self):
        said = self.says(1, self.queue("sigterm", "redis"), *LIGHT, "--no-audit",
                         "--recovery-time", "3s", "--sequences", "deploy,deploy,crash-store")
        self.assertNotIn("by design", said)

    def test_the_delay_of_jobs_is_downtime(self):
        steps = [{"after": {"log": "done"}, "f": "start-pause", "value": {"nodes": ["n2"]}},
                 {"after": {"ms": 6000}, "f": "stop-pause"}]
        said = self.says(0, self.queue(""), *LIGHT, "--time-limit", "8s", "--no-audit",
                         "--schedule", self.write("pause.json", {"faults": steps}))
        self.assertIn("accepted jobs waited that long, and none ran", said)

    def test_a_request_must_end_but_a_service_may_refuse_what_it_has_done(self):
        calm = ["--nemesis", "none", "--ops", 30, "--concurrency", 2, "--no-audit"]
        said = self.says(1, self.service("stuck"), *calm, "--recovery-time", "3s")
        self.assertRegex(said, r"of unknown outcome never ended.*`add 3` got status 409")
        self.says(0, self.service("pays"), *calm)

    def test_a_known_bug_of_the_store_that_loses_no_work_is_a_note(self):
        if "v=7.0" not in subprocess.check_output(["redis-server", "--version"], text=True):
            self.skipTest("only Redis 7.0 has this bug")
        read = textwrap.dedent("""\
            redis-cli -h redis XGROUP CREATE jobs g 0 MKSTREAM
            while :; do
              redis-cli -h redis XREADGROUP GROUP g me BLOCK 500 STREAMS jobs '>' |
                sed -n 's/^job-/done /p'
              sleep 0.2
            done""")
        stack = self.queue("")
        stack["roles"]["worker"] = {"start": ["sh", "-c", read]}
        stack["client"] = {"queue": {"enqueue": ["redis-cli", "-e", "-h", "{redis.host}", "XADD",
                                                 "jobs", "*", "n", "job-{value}"]}}
        said = self.says(0, stack, *LIGHT, "--nemesis", "none", "--ops", 10)
        self.assertIn("a store has shown a known bug that lost no work", said)

    def test_late_requests_of_a_killed_program_do_not_spoil_the_audit(self) -> None:
        # The kernel sends these writes slowly, and goes on after the program's end.
        self.write("late.py", """\
            import socket
            SO_MAX_PACING_RATE = 47
            link = socket.socket()
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 100)
            link.setsockopt(socket.SOL_SOCKET, SO_MAX_PACING_RATE, 10_000)
            link.connect(("redis", 6379))
            link.sendall(b"CLIENT REPLY OFF\\r\\n")
            while True:
                link.sendall(b"INCR late\\r\\n" * 1000)
            """)
        stack = self.queue("")
        stack["roles"]["late"] = {"start": ["python3", "-S", "{dir}/late.py"]}
        said = self.says(0, stack, *LIGHT, "--nemesis", "none", "--ops", 5)
        self.assertIn("after a clean restart", said)

    def test_a_check_may_ask_the_store_behind_the_service(self):
        stack = {"name": "pay", "serves": "web", "ports": {"port": 8000},
                 "roles": {"redis": {"target": "redis"}, "web": {"start": self.service()["start"]}}}
        said = self.says(0, stack, "--nemesis", "none", "--time-limit", "2s", "--no-audit",
                         "--run", 'curl -sf --noproxy "*" $STORE_URL/paid; sleep 0.1',
                         "--check", "redis-cli -e -u $STORE_REDIS_URL PING")
        self.assertNotIn("never asked the store", said)

    def test_a_dry_run_names_a_worker_that_exits(self):
        stack = self.queue("")
        stack["roles"]["worker"] = {"start": ["sh", "-c", "echo no store; exit 1"], "exits": True}
        said = self.cleave(255, "doctor", self.write("store.json", stack))
        self.assertIn("no store", said)

    def test_the_locks_of_a_file_with_a_client_are_judged_by_default(self):
        loop = "while :; do echo enter; sleep 0.2; echo leave; done"
        stack = {"name": "both", "serves": "web", "ports": {"port": 8000},
                 "client": self.service()["client"],
                 "effects": {"acquire": "enter", "release": "leave"},
                 "roles": {"web": {"start": self.service()["start"]},
                           "worker": {"nodes": 2, "start": ["sh", "-c", loop]}}}
        calm = ["--nemesis", "none", "--time-limit", "2s", *LIGHT]
        self.assertIn("two-holders", self.says(1, stack, *calm))
        said = self.says(0, stack, *calm, "--workload", "set")
        self.assertIn("the effects of the workers (only --workload jobs judges them)", said)


if __name__ == "__main__":
    run_and_report()
