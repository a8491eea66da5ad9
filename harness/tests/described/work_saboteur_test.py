"""work_saboteur_test.py CLEAVE [CLASS]: generated applications, with and without a bug.

The law: an application passes if, and only if, it has not sinned. No habit changes that.
"""
import itertools
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

from described_test import CLEAVE, HERE, Case

from scripted_test import needs_namespaces, run_and_report

HABITS = {"jobs": ["", "slow-start", "standby", "second-log", "buffered", "late-line", "old-jobs",
                   "no-packets"],
          "lock": ["", "slow-start", "second-log", "buffered", "no-packets"],
          "leader": ["", "slow-start", "second-log", "buffered"],
          "service": ["", "slow-start", "no-packets"]}
# The sequence that has each fault.
STOPS = {"store": "crash-store", "outage": "store-outage", "cut": "cut-link",
         "pause": "pause-instance", "kill": "crash-instance", "sigterm": "deploy",
         "child": "crash-child"}
SINS = {("jobs", "loses"): "never-ran", ("jobs", "repeats"): "ran-twice",
        ("jobs", "forgets"): "never-ran",
        ("lock", "overlaps"): "two-holders", ("leader", "overlaps"): "two-holders",
        ("service", "loses"): "lost"}
LINE = {"url": "tcp://{ip}:7000", "send": "add {value}", "expect": "^ok$"}


def start(role):
    return ["/usr/bin/python3", "-S", str(HERE / "testdata/work_saboteur.py"), role, "{ip}"]


def write_stack(folder, kind, sin, who, habit):
    shared = {"SHARED": str(folder / "shared")}
    (folder / "shared/jobs").mkdir(parents=True)
    for job in range(900_001, 900_010) if habit == "old-jobs" else []:
        (folder / f"shared/jobs/{job}").touch()
    store = {"name": "db", "nodes": 1, "ports": {"port": 7000}, "start": start("store"),
             "ready": "tcp://{ip}:{port}", "environment": shared | {"SIN": sin}}
    variables = shared | {"KIND": kind, "SIN": sin, "WHO": who, "HABIT": habit, "NODE": "{node}",
                          "LOGS": "{logs}", "STORE": "{db.host}"}
    stack = {"name": kind, "lease": "500ms", "ports": {"port": 7000},
             "roles": {"db": {"target": "db.json"},
                       "app": {"nodes": 2, "start": start("app"), "environment": variables}}}
    if kind == "jobs":
        stack |= {"serves": "db", "client": {"queue": {"enqueue": LINE}},
                  "effects": {"dequeue": r"done (\d+)"},
                  "promises": "exactly-once" if sin == "repeats" else "at-least-once"}
    elif kind == "service":
        read = {"url": LINE["url"], "send": "list", "value": "$[*]"}
        stack |= {"serves": "app", "client": {"set": {"add": LINE, "read": read}}}
    else:
        stack["effects"] = {"acquire": r"enter (\w+)", "release": r"leave (\w+)"}
    (folder / "db.json").write_text(json.dumps(store))
    (folder / "app.json").write_text(json.dumps(stack))


def all_cases():
    for kind, habits in HABITS.items():
        yield from ((kind, "", "", habit) for habit in habits)
        turns = itertools.cycle([one for one in habits if one not in ("late-line", "old-jobs")])
        for stop, who in itertools.product(STOPS, ["n3", "n2 n3"]):
            yield kind, stop, who, next(turns)
    yield from ((kind, sin, "", "") for kind, sin in SINS)


class Saboteur(Case):
    def mistake(self, case, words):
        """Returns what is wrong with the verdict, or None."""
        kind, sin, who, habit = case
        folder = self.folder / "_".join(case).replace(" ", "")
        write_stack(folder, *case)
        # A short patience would blame a right application on a busy machine.
        done = subprocess.run(
            [CLEAVE, "test", "app.json", "--rate", "20", "--concurrency", "2", "--no-audit",
             "--nemesis-interval", "1s", "--recovery-time", "15s" if sin else "60s", "--seed", "1",
             *words],
            cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=600)
        said = " ".join((done.stdout + done.stderr).split())
        logs = [log.read_text() for log in folder.glob("store/latest/nodes/*/server.log")]
        if sin in STOPS and any(log.count("SABOTAGED") > log.count("FORGIVEN") for log in logs):
            self.struck += 1
            right = done.returncode == 1 and "did-not-recover" in said
        elif sin and sin not in STOPS:
            right = done.returncode == 1 and SINS[kind, sin] in said
        elif habit == "old-jobs":
            right = done.returncode == 2 and "old data" in said
        else:
            says_both = habit == "late-line" and "Or it ran, and its worker ended" in said
            right = done.returncode == 0 or says_both
        return None if right else f"{case}: {done.returncode}: {said[:700]}"

    def expect_right(self, cases, words=lambda case: ["--sequences", "usual"]):
        needs_namespaces()
        self.struck = 0
        with ThreadPoolExecutor(8) as pool:
            found = list(filter(None, pool.map(lambda one: self.mistake(one, words(one)), cases)))
        print(f"{len(cases)} applications, {self.struck} stopped, {len(found)} wrong verdicts")
        self.assertEqual(found, [], "\n\n".join(found))


class Some(Saboteur):
    def test_a_later_kill_cures_no_stop_and_no_habit_is_blamed(self):
        stopping = [("jobs", "store", "n2 n3", "second-log"), ("jobs", "store", "n3", ""),
                    ("lock", "store", "n2 n3", ""), ("service", "store", "n3", "")]
        right = [("jobs", "", "", "standby"), ("leader", "", "", "second-log"),
                 ("jobs", "", "", "old-jobs")]
        # A single kill could meet only the standby of a leader, and that run would be vacuous.
        self.expect_right(stopping + right, lambda case: [
            "--sequences", "pause-instance,store-outage,"
            + ("crash-instance" if case[0] == "leader" else "restart-container")])
        self.assertGreaterEqual(self.struck, 2)

    def test_random_faults_and_schedules_wait_for_the_work_too(self):
        # The time of the second kill has passed when the store is back, as after a slow restart.
        db, app = ({"value": {"nodes": [role]}} for role in ("db", "app"))
        faults = [{"after": {"log": "done 0002"}, "f": "start-kill", **db},
                  {"after": {"ms": 1000}, "f": "stop-kill", **db},
                  {"at": 0.1, "f": "start-kill", **app},
                  {"after": {"ms": 1000}, "f": "stop-kill", **app}]
        schedule = self.folder / "schedule.json"
        schedule.write_text(json.dumps({"faults": faults}))
        ways = {"": ["--schedule", schedule, "--time-limit", "25s"],
                "second-log": ["--nemesis", "kill:db,kill:app", "--time-limit", "25s"]}
        cases = [("jobs", sin, who, habit) for habit in ways
                 for sin, who in [("store", "n2 n3"), ("store", "n3"), ("", "")]]
        self.expect_right(cases, lambda case: ways[case[3]])
        self.assertGreaterEqual(self.struck, 2)

    def test_a_crash_waits_for_a_worker_that_starts_and_for_a_job_in_the_store(self) -> None:
        sequences = {"loses": "crash-instance", "forgets": "crash-store"}
        self.expect_right([("jobs", "loses", "", "slow-start"), ("jobs", "forgets", "", "")],
                          lambda case: ["--sequences", sequences[case[1]]])

    def test_roles_that_exchange_no_packets_pass_without_a_partition(self) -> None:
        self.expect_right([("jobs", "", "", "no-packets")],
                          lambda case: ["--sequences", "cut-link,crash-before-commit"])

    def test_two_living_leaders_are_found(self):
        self.expect_right([("leader", "overlaps", "", "")],
                          lambda case: ["--sequences", "pause-instance", "--rounds", "2"])
        results = next(self.folder.glob("*/store/latest/results.json")).read_text()
        self.assertIn("lived on, and logged no release", results)


class All(Saboteur):
    def test_the_default_test_gives_each_application_its_verdict(self):
        self.expect_right(list(all_cases()))


if __name__ == "__main__":
    run_and_report()
