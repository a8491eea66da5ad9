"""applications_test.py CLEAVE [CLASS]: stacks, the effects of their workers, and their `init`."""
import json
import re
from pathlib import Path

from described_test import CLEAVE, HERE, Case, toy

from scripted_test import needs_compose, needs_namespaces, run_and_report

AT = "http://{ip}:{port}/"
CALM = ["--nemesis", "none", "--concurrency", 2, "--rate", 30, "--op-timeout", "20s"]


def program(role, *mistake):
    return ["python3", "-S", str(HERE / "testdata/jobs.py"), role, "{ip}", *mistake]


# On a busy machine, Python may need longer to start than a short test lasts.
READY = {"environment": {"UP": "{data}/up"}, "ready": ["test", "-e", "{data}/up"]}
BROKER = {"name": "broker", "nodes": 1, "ports": {"port": 8000}, "start": program("broker"),
          "ready": "tcp://{ip}:{port}", "url": "http://{ip}:{port}",
          "avoid": ["kill"]}  # It has no disk.
# A correct lock that expires after a tenth of a second, and that nobody can release before.
LEASED_LOCK = """
import fcntl, sys, time
from cleave_client import Fail, serve
class Client:
    def acquire(self, key, _):
        with open(sys.argv[1], "a+") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            grants = file.readlines()
            if grants and time.monotonic() < float(grants[-1]) + 0.1:
                raise Fail("conflict")
            print(time.monotonic(), file=file)
            return len(grants) + 1
    def release(self, key, _):
        pass
serve(Client)
"""


def workers(*mistake, **more):
    return {"name": "jobs", "serves": "broker", "ports": {"port": 8000},
            "environment": {"BROKER": "{broker.url}"}, "lease": "500ms",
            "roles": {"broker": {"target": "broker.json"},
                      "worker": {"nodes": 2, "start": program("worker", *mistake), "exits": True,
                                 **READY}},
            "client": {"queue": {"enqueue": AT + "put/{value}"}},
            "effects": {"dequeue": "done job ([0-9]+)"}} | more


class Stack(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()
        self.write("broker.json", BROKER)

    def says(self, code, store, *arguments):
        return " ".join(self.run_store(code, store, *arguments).split())

    def needs_postgres(self):
        if not list(Path("/usr/lib/postgresql").glob("*/bin/postgres")):
            self.skipTest("PostgreSQL is not installed")


class Jobs(Stack):
    def test_each_role_and_each_used_link_gets_its_turn_and_no_kill_loses_a_line(self):
        stack = workers()
        stack["roles"]["idle"] = {"start": ["sleep", "600"]}
        said = self.says(0, stack, "--rate", 30, "--nemesis-interval", "2s", "--sequences", "usual",
                         "--nemesis", "kill,pause,partition")
        self.assertRegex(said, r"all \d+ accepted jobs ran")
        # The broker need not survive a kill, and nobody talks to the idle role.
        self.assertEqual(re.findall(r"\(--nemesis (\S+)\)", said), ["kill:broker"])
        faults = json.loads(self.stored("schedule.json"))["faults"]
        cuts = [fault["value"]["groups"] for fault in faults if fault["f"] == "start-partition"]
        self.assertIn([["n2", "n3"], ["n1"]], cuts)
        self.assertNotIn([["n4"], ["n1"]], cuts)

    def test_a_job_that_never_ran_is_named_after_the_wait(self):
        put = ["curl", "-sf", AT + "put/{value}"]
        stack = workers("skips", client={"queue": {"enqueue": put}})
        said = self.says(1, stack, *CALM, "--ops", 8, "--recovery-time", "2s")
        self.assertNotIn("retries by itself", self.stored("results.json"))  # That loses no job.
        self.assertIn("Job 3 was accepted, and never ran.", said)
        self.assertIn("(1 never-ran)", said)

    def test_the_end_waits_for_slow_workers(self):
        said = self.says(0, workers(), *CALM, "--ops", 30)
        self.assertRegex(said, "all 3[12] accepted jobs ran")

    def test_a_worker_is_killed_between_its_effect_and_its_commit(self):
        said = self.says(1, workers(promises="exactly-once"), "--rate", 100,
                         "--sequences", "crash-before-commit", "--rounds", 3)
        self.assertIn("ran more often than it was submitted", said)

    def test_the_end_waits_for_a_job_that_comes_again_a_little_after_its_lease(self):
        stack = workers("repeats-late", promises="exactly-once", lease="2400ms")
        said = self.says(1, stack, *CALM, "--ops", 2)
        self.assertIn("Job 0 ran more often than it was submitted", said)

    def test_without_a_lease_the_end_waits_for_a_job_that_comes_again(self):
        stack = workers("repeats-late", promises="exactly-once")
        del stack["lease"]
        said = self.says(1, stack, *CALM, "--ops", 4, "--recovery-time", "8s")
        self.assertIn("Job 0 ran more often than it was submitted", said)

    def test_a_pattern_that_matches_nothing_is_an_error_and_no_verdict(self):
        said = self.says(255, workers(effects={"dequeue": "finished ([0-9]+)"}), *CALM, "--ops", 5)
        self.assertIn("no line of a log has matched the effect dequeue", said)
        self.assertNotIn("never ran", said)


class Locks(Stack):
    def holders(self, *mistake):
        return {"name": "lock", "environment": {"LOCK": "{dir}/lock"},
                "roles": {"holder": {"nodes": 3, "start": program("holder", *mistake), **READY}},
                "effects": {"acquire": r"enter (\w+)", "release": r"leave (\w+)"}}

    def test_quick_handovers_and_killed_holders_invent_no_overlap(self):
        said = self.says(0, self.holders(), "--nemesis", "kill:holder:one,pause:holder:one",
                         "--nemesis-interval", "500ms", "--time-limit", "6s")
        self.assertRegex(said, r"\d+ times a lock was held, never by two at once")

    def test_a_line_that_is_missing_in_the_second_log_invents_no_overlap(self) -> None:
        # The file lacks the first "enter", and from then on it is ahead of the console.
        loop = """echo enter a; sleep 0.2; echo leave a | tee -a "$1"; sleep 0.2; flock -u 9
            while sleep 0.1; flock 9; do
              printf 'enter a\\nleave a\\n' >> "$1"; sleep 0.1
              printf 'enter a\\nleave a\\n'; flock -u 9
            done"""
        stack = self.holders()
        stack["roles"]["holder"] = {"nodes": 2, "start": [
            "sh", "-c", f'exec 9> "$LOCK"; sleep 1; flock 9; {loop}', "-", "{logs}/app.log"]}
        said = self.says(0, stack, "--nemesis", "none", "--time-limit", "5s")
        self.assertRegex(said, r"\d+ times a lock was held, never by two at once")

    def test_a_lock_that_is_stuck_is_found_although_another_one_goes_on(self) -> None:
        loop = """test -e "$LOCK" && stuck=1; touch "$LOCK"
            while sleep 0.05; do
              echo enter own; echo leave own
              test $stuck || { echo enter report; echo leave report; }
            done"""
        stack = self.holders()
        stack["roles"]["holder"] = {"start": ["sh", "-c", loop]}
        steps = [{"after": {"ok": 40}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                 {"after": {"ms": 100}, "f": "stop-kill"}]
        said = self.says(1, stack, "--schedule", self.write("kill.json", {"faults": steps}),
                         "--time-limit", "8s", "--recovery-time", "6s")
        self.assertIn("Nobody took the lock report again after the kill of n1", said)

    def test_two_holders_are_named_by_their_nodes(self):
        said = self.says(1, self.holders("no-lock"), "--nemesis", "none", "--time-limit", "2s")
        self.assertRegex(said, r"two holders at once.* n\d \(holder\) held it")

    def test_a_holder_that_outlasts_its_lease_stops_no_run(self):
        self.write("leased.py", LEASED_LOCK)
        store = {"name": "leased", "nodes": 1, "start": ["sleep", "600"], "ready": ["true"],
                 "offers": {"lock": ["acquire", "release"]},
                 "client": ["python3", "leased.py", "{data}/lock"]}
        run = ["--workload", "lock", "--nemesis", "none", "--concurrency", 3, "--seed", 1,
               "--rate", 30, "--time-limit", "6s", "--recovery-time", 0]
        self.assertIn("two-holders", self.says(1, store, *run))
        self.assertIn("within a lease of 100 ms", self.says(0, store | {"lease": "100ms"}, *run))


class Services(Stack):
    def test_a_retry_goes_to_another_instance_and_shows_a_double_charge(self):
        for mistake, code in [([], 0), (["no-key"], 1)]:
            stack = {"name": "pay", "serves": "app", "ports": {"port": 8000},
                     "environment": {"BROKER": "http://broker:8000", "SERVICES": "{app}"},
                     "roles": {"broker": {"target": "broker.json"},
                               "app": {"nodes": 2, "start": program("service", *mistake),
                                       "exits": True}},
                     "client": {"set": {"add": {"url": AT + "pay/{value}", "retry": True},
                                        "read": AT + "charges"}}}
            said = self.says(code, stack, *CALM, "--ops", 40, "--recovery-time", "0")
            self.assertEqual("duplicated" in said, code == 1, said)
            self.assertNotIn("info", [one["type"] for one in self.events() if one["f"] == "add"])

    def test_an_add_without_a_number_counts_one(self):
        store = BROKER | {"client": {"counter": {"add": AT + "charge/1", "read": AT + "count"}}}
        self.says(0, store, *CALM, "--ops", 20, "--no-audit")
        self.assertEqual({one["value"] for one in self.events() if one["f"] == "add"}, {1})
        self.assertIn("The file fits the store.", self.cleave(0, "doctor", "store.json"))

    def test_the_name_of_a_store_follows_its_leader(self):
        self.needs_postgres()
        ask = "psql -XAtc 'SELECT inet_server_addr(), pg_is_in_recovery()' {db.url}"
        stack = {"name": "app", "serves": "db", "effects": {"seen": r"(\S+)\|f"},
                 "roles": {"db": {"target": "postgres --topology sync-standby"},
                           "app": {"start": ["sh", "-c", f"while :; do {ask}; sleep 0.2; done"]}},
                 "client": {"set": {"add": ["true", "{value}"], "read": ["echo", "[]"]}}}
        steps = [{"after": {"log": r"\|f", "node": "n3"}, "f": "start-kill",
                  "value": {"nodes": ["n1"]}},
                 {"after": {"log": r"\.2\|f", "node": "n3"}, "f": "stop-kill"}]
        self.says((0, 1, 2), stack, "--rate", 5, "--time-limit", "15s", "--no-audit",
                  "--keep-going", "--recovery-time", "0",
                  "--schedule", self.write("kill.json", {"faults": steps}))
        primaries = re.findall(r"(\S+)\|f", self.stored("nodes/n3/server.log"))
        self.assertEqual(len(set(primaries)), 2, primaries)


COMPOSE = """\
    x-app: &app
      build: ./app
      restart: always
      environment: &variables
        DATABASE_URL: postgres://shop:${PASSWORD:-secret}@db:5432/orders
    services:
      worker:
        <<: *app
        deploy: {replicas: 2}
        healthcheck: {test: "true"}
        depends_on:
          migrate: {condition: service_completed_successfully}
      migrate:
        <<: *app
        command: sh -c 'psql "$$DATABASE_URL" -c "CREATE TABLE jobs (id int)"'
      db:
        image: docker.io/library/postgres:16-alpine
        environment: [POSTGRES_USER=shop, POSTGRES_DB=orders, POSTGRES_PASSWORD=secret]
      debugger:
        image: unknown
        profiles: [debug]
    """
WORKER = """\
    echo started > written.txt
    while :; do
      psql -XAtqc 'DELETE FROM jobs RETURNING id' "$DATABASE_URL" | sed 's/^/done job /'
      sleep 0.1
    done
    """


class Init(Stack):
    def written(self):
        return json.loads(re.sub(r"(?m)^\s*//.*", "", (self.folder / "shop.json").read_text()))

    def test_a_compose_file_becomes_a_stack_that_runs_from_the_users_folder(self):
        self.needs_postgres()
        needs_compose(CLEAVE)
        (self.folder / "app").mkdir()
        self.write("app/Dockerfile", 'FROM debian\nWORKDIR /srv\nCMD ["sh", "/srv/work.sh"]\n')
        self.write("app/work.sh", WORKER)
        said = self.cleave(0, "init", "shop", "--compose", self.write("compose.yaml", COMPOSE))
        for left_out in ("debugger is left out", "not used: healthcheck", "the installed postgres"):
            self.assertIn(left_out, " ".join(said.split()))
        stack = self.written()
        self.assertEqual([(name, role.get("nodes")) for name, role in stack["roles"].items()],
                         [("db", None), ("worker", 2)])
        insert = ["psql", "-h", "db", "-U", "shop", "orders",
                  "-c", "INSERT INTO jobs VALUES ({value})"]
        stack |= {"client": {"queue": {"enqueue": insert}},
                  "effects": {"dequeue": r"done job (\d+)"}}
        said = self.says(0, stack, *CALM, "--ops", 5)
        self.assertRegex(said, "all [67] accepted jobs ran")
        self.assertRegex(said, r"shop with postgres \d+")
        self.assertFalse((self.folder / "app/written.txt").exists())

    def test_each_line_of_a_procfile_becomes_a_role(self):
        self.write("jobs.py", toy("jobs.py"))
        self.write(".env", "BROKER=http://localhost:8000\n")
        self.write("Procfile", "broker: python3 jobs.py broker 127.0.0.1\n"
                               "mailer: sleep 1; while :; do python3 jobs.py worker x; done\n")
        self.cleave(0, "init", "shop", "--procfile", "Procfile")
        stack = self.written() | {"serves": "broker", "effects": {"dequeue": r"done job (\d+)"},
                                  "client": {"queue": {"enqueue": "http://{ip}:8000/put/{value}"}}}
        self.assertEqual(list(stack["roles"]), ["broker", "mailer"])
        self.assertIn("accepted jobs ran", self.says(0, stack, *CALM, "--time-limit", "3s"))


if __name__ == "__main__":
    run_and_report()
