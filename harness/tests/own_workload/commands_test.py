"""commands_test.py CLEAVE [CLASS]: workloads that are a user's commands."""
import itertools
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from scripted_test import as_one_file, needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)
# kv.py put VALUE, expect VALUE, or load. It exits with 3 if the store does not answer.
# Its pauses keep a load, and a command that Cleave repeats, from taking a whole core.
KV = as_one_file("""
import os, sys, time
from toy_http import request
def ask(body=""):
    host, port = os.environ.get("URL", os.environ["STORE_URL"]).removeprefix("http://").split(":")
    status, text = request((host, int(port)), "PUT" if body else "GET", "/v1/kv/x", body, 60)
    if status != 200:
        raise OSError(f"status {status}")
    return text
try:
    while sys.argv[1] == "load":
        ask('{"value":1}')
        time.sleep(0.02)
    if sys.argv[1] == "put":
        ask('{"value":%s}' % sys.argv[2])
        time.sleep(0.2)
    elif sys.argv[2] not in (found := ask()):
        sys.exit("found " + found)
except OSError as error:
    print(error)
    sys.exit(3)
""")
KV_PY = f"{sys.executable} -IS kv.py"
PUT, LOAD = f"{KV_PY} put 1", f"{KV_PY} load"
CHECK_ONE = ["--setup", PUT, "--check", f"{KV_PY} expect 1"]
CALM = ["--nemesis", "none", "--time-limit", "3s"]


def processes_with(word):
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if word.encode() in (process / "environ").read_bytes():
                found.append(process.name)
        except OSError:
            pass
    return found


class Case(unittest.TestCase):
    def setUp(self):
        needs_namespaces()
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.folder.chmod(0o755)
        (self.folder / "kv.py").write_text(KV)

    def cleave(self, code, *words, **variables):
        done = run(CLEAVE, *words, cwd=self.folder, env=os.environ | variables)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def raft(self, code, *words, **variables):
        return self.cleave(code, "test", "raft", "--nodes", "1", *words, **variables)

    def file(self, name):
        return (self.folder / "store/latest" / name).read_text()

    def anomalies(self):
        return [anomaly["name"] for check in json.loads(self.file("results.json"))["checkers"]
                for anomaly in check.get("anomalies", [])]

    def ends(self, option):
        events = map(json.loads, self.file("history.jsonl").splitlines())
        return [event["value"] for event in events
                if event["f"] == "command" and event["value"]["option"] == option]


class Verdicts(Case):
    KILLS = ("--nemesis", "kill", "--time-limit", "6s", "--nemesis-interval", "2s")

    def test_a_fault_explains_the_failures_of_a_checked_load(self):
        said = self.raft(0, *CHECK_ONE, "--run", LOAD, "--endless", *self.KILLS)
        self.assertIn("No consistency model was checked", said)
        self.assertIn(3, [end.get("code") for end in self.ends("run")])
        self.assertTrue(self.ends("run")[-1]["stopped"])
        self.assertEqual([end["moment"] for end in self.ends("check")],
                         ["before-faults", "after-faults", "after-restart"])
        # The verdict needs neither the commands nor their folder.
        (self.folder / "kv.py").unlink()
        self.assertIn("Your check passed", self.cleave(0, "check", "store/latest"))

    def test_without_a_check_the_failure_is_the_anomaly_but_not_the_stores(self):
        said = self.raft(1, "--run", LOAD, *self.KILLS)
        self.assertEqual(self.anomalies(), ["command-failed"])
        self.assertRegex(said, "exited with 3 (during|after) the kill")
        self.assertIn("no bug of the store", self.file("results.json"))

    def test_a_check_that_fails_after_the_load_is_quoted(self):
        said = self.raft(1, *CHECK_ONE, "--run", f"{KV_PY} put 2", *CALM)
        self.assertEqual(self.anomalies(), ["check-failed"])
        self.assertIn('found {"value":2}', said)

    def test_a_check_runs_again_after_the_audits_restart(self):
        third = f"{KV_PY} expect 1 && echo >> checks && test $(wc -l < checks) != 3"
        said = self.raft(1, "--setup", PUT, "--check", third, "--run", PUT, *self.KILLS)
        self.assertIn("failed after the audit's restart", said)

    def test_a_load_must_work_again_at_the_end(self):
        spoilt = f"{PUT} || touch spoilt; test ! -e spoilt"
        said = self.raft(2, *CHECK_ONE, "--run", spoilt, *self.KILLS, "--recovery-time", "5s")
        self.assertIn("did not succeed again", said)

    def paused(self, code, *words):
        steps = [{"after": {"ok": 1}, "f": "start-pause", "value": {"nodes": ["n1"]}},
                 {"after": {"ms": 300}, "f": "stop-pause"}]
        (self.folder / "pause.json").write_text(json.dumps({"faults": steps}))
        return self.raft(code, *words, "--schedule", "pause.json")

    def test_a_long_test_that_always_fails_is_not_stopped_and_excused(self):
        failing = f"timeout 6 {LOAD}; exit 1"
        said = self.paused(2, *CHECK_ONE, "--run", failing, "--time-limit", "8s",
                           "--recovery-time", "12s")
        self.assertIn("did not succeed again", said)

    def test_a_load_that_cleave_has_stopped_is_not_blamed_unless_it_is_endless(self):
        between_steps = [*CHECK_ONE, "--run", f"{KV_PY} put 2; sleep 999", *CALM,
                         "--recovery-time", "5s"]
        self.assertIn("may have left its work half done", self.raft(2, *between_steps))
        self.assertIn("failed after --run", self.raft(1, *between_steps, "--endless"))

    def test_a_test_that_expects_an_empty_store_runs_once(self):
        self.raft(0, "--run", f"mkdir first && {PUT}", "--once", "--nemesis", "none",
                  "--time-limit", "1h")
        self.assertEqual(len(self.ends("run")), 1)

    def test_a_failure_before_the_first_answer_counts(self):
        said = self.raft(1, "--run", f"test -e tried || ! touch tried && {PUT}", *CALM)
        self.assertIn("exited with 1 before any fault", said)

    def test_a_pipe_hides_no_failure_and_changes_nothing_else(self):
        for code, line in [(1, "(false | cat)"), (2, "false | cat && echo passed"),
                           (0, "yes | head -1 && ! yes | grep -q y; test $? = 1"),
                           (0, "n=$(grep x /dev/null | wc -l) && test $n = 0"),
                           (0, "echo 'a\\nb' {a,b} | grep -qx 'b {a,b}'")]:
            with self.subTest(line):
                self.raft(code, "--run", f"{PUT}; {line}", "--once", *CALM)

    def test_ctrl_c_ends_each_command_and_starts_no_other(self):
        waits = "trap '' TERM; touch waits; sleep 999"
        second = f"{KV_PY} expect 1; test -e checked && {{ {waits}; }}; touch checked"
        for words in [["--setup", waits, "--run", "touch ran"], ["--run", f"{PUT}; {waits}"],
                      ["--check", waits, "--run", "touch ran"],
                      ["--setup", PUT, "--check", second, "--run", PUT]]:
            with self.subTest(words), subprocess.Popen(
                    [CLEAVE, "test", "raft", "--nodes", "1", *words, *CALM], cwd=self.folder,
                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as cleave:
                while not (self.folder / "waits").exists():
                    self.assertIsNone(cleave.poll())
                    time.sleep(0.05)
                cleave.send_signal(signal.SIGINT)
                self.assertNotIn("--recovery-time", cleave.communicate()[0])
                (self.folder / "waits").unlink()
                self.assertEqual(cleave.returncode, -signal.SIGINT)
                self.assertFalse((self.folder / "ran").exists())
                self.assertIn('"stop":"cut-short"', self.file("history.jsonl"))
                self.assertNotIn("waits no longer", self.file("harness.log"))

    def test_a_check_that_never_asks_the_store_has_not_checked_its_data(self):
        self.assertIn("never asked the store", self.raft(0, "--run", PUT, "--check", "true", *CALM))

    def test_a_command_that_never_reaches_the_store_is_vacuous_at_once(self):
        for line in ("echo hello", "echo hello; exit 1"):
            with self.subTest(line):
                said = self.raft(2, "--run", line, "--time-limit", "1h")
                self.assertRegex(said, "^VACUOUS(?s:.*)never got an answer from the store")

    def test_a_command_whose_work_ends_before_the_faults_is_vacuous(self):
        once = f"test -e done || {PUT}; touch done"
        said = self.raft(2, "--run", once, *self.KILLS, "--recovery-time", "3s")
        self.assertRegex(said, "VACUOUS(?s:.*)got no answer after the last fault")

    def test_a_test_that_does_not_end_is_no_pass(self):
        said = self.raft(2, "--run", f"{PUT}; sleep 999", *CALM, "--recovery-time", "3s")
        self.assertIn("had not ended when the run did", said)

    def test_faults_of_clients_reach_the_command_also_by_localhost(self):
        said = self.raft(1, "--run", f"URL=http://localhost:$STORE_PORT {LOAD}",
                         "--nemesis", "answer-lost", "--time-limit", "20s")
        self.assertRegex(said, "exited with 3 (during|after) the answer-lost")
        for text in " ".join(said.split()), self.file("report.html"):
            self.assertRegex(text, r"but the answer was dropped: .{0,6}PUT /v1/kv/x \{")


class Reports(Case):
    def test_the_timeline_has_the_starts_the_output_and_the_endings(self):
        self.raft(1, "--run", f"{PUT}; echo '<b>'`echo gone`; exit 5", *CALM)
        self.assertRegex(self.file("timeline.txt"), r"--run +\$ .*kv.py(?s:.*)--run +<b>gone\n"
                                                    r"(?s:.*)warning --run += exited with 5")
        page = self.file("report.html")
        self.assertRegex(page, '<pre class="said"[^>]*>&lt;b&gt;gone</pre>')
        self.assertRegex(page, 'id="commands-canvas"[^>]*exited with 5')

    def test_no_figure_takes_the_looks_at_the_traffic_for_requests(self):
        self.raft(0, *CHECK_ONE, "--run", f"{LOAD} & {LOAD} & {LOAD}", "--endless", *CALM)
        self.assertNotRegex(self.file("results.json"), "latency-ms|write-gap-ms|served-share")
        page = self.file("report.html")
        self.assertNotIn('id="latency-canvas"', page)
        self.assertNotIn("with the latencies", page)
        events = map(json.loads, self.file("history.jsonl").splitlines())
        looks = [event for event in events if event["f"] == "exchange"]
        figures = next(check["data"] for check in json.loads(self.file("results.json"))["checkers"]
                       if check["checker"] == "availability")
        end = looks[0]["time"] + (figures["asked-ms"] + 0.01) * 1e6
        self.assertEqual(figures["answers"], sum(look["value"] for look in looks
                                                 if look["type"] == "ok" and look["time"] < end))


class Mistakes(Case):
    def test_a_command_that_cannot_work_ends_the_run_with_its_words(self):
        for words, expected in [
                (["--run", "./missing"], "a command was not found"),
                (["--run", "./kv.py"], "a command cannot be executed"),
                (["--run", PUT, "--setup", "echo no tables; exit 4"], "exited with 4:\nno tables"),
                (["--run", PUT, "--check", "false"], "must pass before the first fault"),
                (["--run", PUT, "--setup", "sleep 999", "--recovery-time", "1s"],
                 "did not end within --recovery-time")]:
            with self.subTest(words):
                self.assertIn(expected, self.raft(255, *words, "--time-limit", "1h"))

    def test_options_that_do_not_fit_are_refused(self):
        for words, expected in [
                (["--check", "true"], "--run is missing"),
                (["--run", "true", "--workload", "set"], "leave out --workload set"),
                (["--run", "true", "--max-rto", "1s"], "--max-rto does not work with --run"),
                (["--run", "true", "--folder", "nowhere"], "there is no folder nowhere")]:
            with self.subTest(words):
                self.assertIn(expected, self.raft(254, *words))

    def test_a_flood_of_output_is_cut_and_its_end_is_kept(self):
        said = self.raft(1, "--run", f"{PUT}; yes | head -c 30000000; echo at last; exit 5", *CALM)
        self.assertIn("printed more than commands.log takes", said)
        self.assertIn("at last", said)
        self.assertLess(len(self.file("commands.log")), 9 << 20)
        self.assertIn("run: at last", self.file("commands.log"))

    def test_daemons_end_with_their_command(self):
        # The check sees the lock only if the daemon has outlived --run.
        daemon = f"flock lock setsid -f env -i sleep 999; {PUT}"
        said = self.raft(0, "--run", daemon, "--check", "flock -n lock true", *CALM)
        self.assertRegex(said, r"--run left \d+ process")

    def test_secrets_stay_out_of_the_results(self):
        line = f'{PUT}; echo "$API_TOKEN http://me:hunter22@host/"; exit 1'
        self.raft(1, "--run", line, *CALM, API_TOKEN="swordfish")
        self.assertIn("run: ***", self.file("commands.log"))
        for file in (self.folder / "store/latest/").rglob("*"):
            for secret in (b"swordfish", b"hunter22"):
                self.assertFalse(file.is_file() and secret in file.read_bytes(), file)


class Places(Case):
    def store(self, **keys):
        (self.folder / "web.json").write_text(json.dumps(
            {"name": "web", "nodes": 1, "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}",
             "start": [sys.executable, "-m", "http.server", "-d", "{data}", "{port}"]} | keys))
        return "web.json"

    GET = (f"{sys.executable} -I -c 'import sys, urllib.request as u; u.urlopen(sys.argv[1])' "
           "$STORE_URL")

    def test_a_target_file_lists_commands_that_run_in_its_folder(self):
        self.store(workloads=[{"name": "get", "setup": "touch made", "run": self.GET}],
                   private_files=False)
        (self.folder / "elsewhere").mkdir()
        done = run(CLEAVE, "test", "../web.json", *CALM, cwd=self.folder / "elsewhere")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("workload get", done.stdout)
        self.assertTrue((self.folder / "made").exists())

    def test_a_target_file_needs_no_client(self):
        self.cleave(0, "test", self.store(), "--run", self.GET, *CALM)
        self.assertIn("--run is missing", self.cleave(254, "test", "web.json"))

    def running_redis(self):
        if not shutil.which("redis-server"):
            self.skipTest("redis-server is not installed")
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = str(free.getsockname()[1])
        server = subprocess.Popen(["redis-server", "--port", port, "--bind", "127.0.0.1",
                                   "--save", ""], cwd=self.folder, stdout=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        while run("redis-cli", "-p", port, "ping").returncode != 0:
            self.assertIsNone(server.poll())
        return ["test", "redis", "--connect", f"redis://127.0.0.1:{port}"]

    def test_a_running_store_gets_the_commands_only_with_consent(self):
        words = [*self.running_redis(), "--run", 'touch ran; redis-cli -u "$REDIS_URL" incr n',
                 "--time-limit", "1s"]
        self.assertIn("CANNOT limit", self.cleave(254, *words))
        self.assertFalse((self.folder / "ran").exists())
        self.assertIn("Your command passed", self.cleave(0, *words, "--yes"))

    def test_nothing_outlives_a_killed_cleave(self):
        mark = f"MARK={uuid.uuid4()}"
        line = f"{mark} setsid -f sleep 999; touch ran; {mark} sleep 999"
        cleave = subprocess.Popen([CLEAVE, *self.running_redis(), "--run", line, "--yes"],
                                  cwd=self.folder, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL, start_new_session=True)
        while len(processes_with(mark)) < 2:
            self.assertIsNone(cleave.poll())
        os.killpg(cleave.pid, signal.SIGKILL)
        cleave.wait()
        deadline = time.monotonic() + 120
        while processes_with(mark) and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertEqual(processes_with(mark), [])


class ManyRuns(Case):
    # It fails once the store has been away, if the variable says so.
    FRAGILE = f'{PUT} || test "$MODE" != gives-up-at-once'
    KILLS = ("--nemesis", "kill", "--time-limit", "6s", "--nemesis-interval", "2s")

    def fail_once(self):
        self.raft(1, "--run", self.FRAGILE, *self.KILLS, MODE="gives-up-at-once", FAST="1")

    def test_a_replay_gets_the_folder_and_the_variables_after_consent(self):
        self.fail_once()
        variables = json.loads(self.file("variables.json"))
        self.assertEqual((variables["MODE"], set(variables.values())), (None, {None}))
        replay = [CLEAVE, "replay", self.folder / "store/latest", "--runs", "1", "--output"]
        (self.folder / "elsewhere").mkdir()
        self.assertIn("execute the run's --run", run(*replay, "a", cwd=self.folder).stderr)
        self.assertFalse((self.folder / "a").exists())
        self.assertIn("failed 1 of 1",
                      run(*replay, "b", "--yes", cwd=self.folder / "elsewhere").stdout)
        # A published run lacks its data folder, and so the values.
        (self.folder / "store/latest/data-folder.txt").unlink()
        self.assertRegex(run(*replay, "c", cwd=self.folder, env=os.environ | {"FAST": ""}).stderr,
                         "did not store.*MODE")

    def test_a_comparison_shows_that_another_command_mends_it(self):
        self.fail_once()
        said = self.cleave(0, "replay", "store/latest", "--compare", "--yes", "--",
                           "--run", f"until {PUT}; do sleep 0.1; done")
        self.assertRegex(said.lower(), "fixed")

    def test_a_suite_runs_commands_beside_its_file_and_names_each_finding(self):
        arguments = ["raft", "--nodes", "1", "--run", LOAD, *self.KILLS]
        rows = [{"name": "load", "args": arguments}]
        (self.folder / "suite.json").write_text(json.dumps({"name": "mine", "tests": rows}))
        (self.folder / "elsewhere").mkdir()
        done = run(CLEAVE, "suite", "../suite.json", cwd=self.folder / "elsewhere")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("id:command-failed-after-kill", done.stdout)

    def test_a_search_begins_with_lost_answers(self):
        said = self.cleave(1, "explore", "raft", "--run", LOAD, "--first", "--jobs", "1",
                           "--budget", "5m")
        self.assertRegex(said, r"failed: raft \(.*answer-lost.*command-failed")


class Saboteur(Case):
    PROGRAM = [sys.executable, "-IS", str(Path(__file__).resolve().parent / "sabotaged_set.py")]

    def verdict(self, misbehaviour):
        """The second start of the nodes ends the fault, and the third one is the audit's."""
        folder = self.folder / "-".join(misbehaviour)
        folder.mkdir()
        store = {"name": "set", "nodes": 2, "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}",
                 "start": [*self.PROGRAM, "serve", "{port}", "{node}", "{data}", str(folder),
                           *misbehaviour]}
        faults = [{"after": {"ok": 5}, "f": "start-kill", "value": {"nodes": ["n1", "n2"]}},
                  {"after": {"ms": 500}, "f": "stop-kill"}]
        (folder / "set.json").write_text(json.dumps(store))
        (folder / "faults.json").write_text(json.dumps({"faults": faults}))
        program = " ".join(self.PROGRAM)
        waits = misbehaviour[0] in ("refuses", "hangs")
        done = run(CLEAVE, "test", "set.json", "--run", f"{program} load && sleep 0.3",
                   "--check", f"{program} check", "--schedule", "faults.json", "--time-limit", "6s",
                   "--recovery-time", "6s" if waits else "2m", cwd=folder)
        return done.returncode, done.stdout + done.stderr

    def choose(self, whats):
        """Each misbehaviour comes at each start, and on both choices of nodes."""
        nodes = itertools.cycle(["all", "n2"])
        return [(what, next(nodes), when) for what in whats for when in "123"]

    def test_no_misbehaviour_is_valid(self):
        cases = [("nothing", "all", "1"),
                 *self.choose(["refuses", "hangs", "drops", "stops", "forgets"])]
        with ThreadPoolExecutor(4) as pool:
            for case, (code, said) in zip(cases, pool.map(self.verdict, cases), strict=True):
                what, _, when = case
                # The first check meets what is wrong from the start, and ends the run.
                expected = (0 if what == "nothing" else 255 if when == "1"
                            else 2 if what in ("refuses", "hangs") else 1)
                with self.subTest(case):
                    self.assertEqual(code, expected, said)


class SaboteurAll(Saboteur):
    def choose(self, whats):
        return itertools.product(whats, ["all", "n2"], "123")


if __name__ == "__main__":
    run_and_report()
