"""scene_test.py CLEAVE COMPILER: holds, backtraces, copies of data, and what faults destroyed."""
import contextlib
import json
import os
import pty
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

from scripted_test import data_of, run_and_report

CLEAVE, COMPILER = sys.argv.pop(1), sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
POINTS = HERE.parent / "points"
QUICK = ["--workload", "set", "--concurrency", "2", "--rate", "50", "--op-timeout", "10s"]
CUT_POWER = [{"after": {"call": "fsync", "file": "head", "count": 2}, "f": "start-power-loss",
              "value": {"unsynced": "lost"}}, {"after": {"ms": 2000}, "f": "stop-power-loss"}]


def until(condition):
    deadline = time.monotonic() + 120
    while not (result := condition()):
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(0.02)
    return result


def shell(command):
    return subprocess.run(command, shell=True, text=True, capture_output=True, timeout=60)


class Scene(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="a scene")).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        self.latest = self.folder / "store/latest"

    def start(self, *words, stdin=subprocess.PIPE, **more):
        with open(self.folder / "output", "w") as output:
            self.cleave = subprocess.Popen([CLEAVE, *map(str, words)], cwd=self.folder, stdin=stdin,
                                           stdout=output, stderr=output, **more)
        self.addCleanup(self.cleave.communicate)
        self.addCleanup(self.cleave.kill)

    def output(self):
        return (self.folder / "output").read_text()

    def ends_with(self, code):
        self.assertEqual(self.cleave.wait(120), code, self.output())

    def held(self):
        """The commands of the hold, by their labels."""
        until(lambda: "Press Enter" in self.output() or self.cleave.poll() is not None)
        self.assertIsNone(self.cleave.poll(), self.output())
        return {label: re.findall(f"    {label}: +(.*)", self.output())
                for label in ("shell", "client", "debugger")}

    def enter(self):
        self.cleave.stdin.write(b"\n")
        self.cleave.stdin.flush()

    def left(self):
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if bytes(self.folder) in (process / "cmdline").read_bytes():
                    found.append(process)
        return found

    def schedule(self, faults, **more):
        (self.folder / "faults.json").write_text(json.dumps({"faults": faults, **more}))
        return ["--schedule", "faults.json"]

    def evidence(self, f):
        events = map(json.loads, (self.latest / "history.jsonl").read_text().splitlines())
        return [event for event in events if event["f"] == f][1]["value"]["evidence"]

    def crash(self, way, *options, **more):
        """Starts a run whose server crashes once it has answered."""
        if not (self.folder / "crasher").exists():
            subprocess.run([COMPILER, "-gdwarf-4", "-pthread", HERE / "crasher_main.cc",
                            "-o", self.folder / "crasher"], check=True)
        store = json.loads((POINTS / "ledger.json").read_text()) | {
            "start": ["sh", "-c", 'python3 -S "$0" {ip} none & exec "$1/crasher" "$1/order"',
                      str(POINTS / "ledger.py"), "{dir}"],
            "private_files": False,  # The test writes the order while the server waits for it.
            "client": ["python3", "-S", str(POINTS / "client.py"), "{ip}"]}
        (self.folder / "crasher.json").write_text(json.dumps(store))
        shutil.rmtree(self.folder / "store", ignore_errors=True)
        self.start("test", "crasher.json", *QUICK, "--nemesis", "none", "--time-limit", "5m",
                   "--recovery-time", "0", *options, **more)
        history = self.latest / "history.jsonl"
        until(lambda: history.exists() and b'"type":"ok"' in history.read_bytes()
              or self.cleave.poll() is not None)
        (self.folder / "next").write_text(way)
        (self.folder / "next").rename(self.folder / "order")

    def test_a_native_crash_names_its_function_and_line(self):
        lines = (HERE / "crasher_main.cc").read_text().splitlines()
        line = 1 + next(i for i, text in enumerate(lines) if "// the crash" in text)
        for way, frame in [("segv", rf"#0 ApplyEntry.* at crasher_main.cc:{line}\n +#1 main"),
                           ("thread", rf"#0 ApplyEntry.* at crasher_main.cc:{line}\n"),
                           ("abort", r"SIGABRT(.|\n)*#\d ApplyEntry"), ("overflow", "#1 Descend"),
                           ("free-twice", r"SIGABRT(.|\n)*#\d+ FreeTwice")]:
            self.crash(way, "--on-failure", "hold", stdin=subprocess.DEVNULL)
            self.ends_with(1)
            results = json.loads((self.latest / "results.json").read_text())
            crashes = next(each for each in results["checkers"] if each["checker"] == "crashes")
            self.assertRegex(crashes["anomalies"][0]["explanation"], frame)
            self.assertEqual(list(self.latest.rglob("core*")), [])
            self.assertEqual(list(self.latest.rglob("outlived")), [])

    def test_a_server_without_libc_starts(self):
        """It names the dynamic loader and needs no library, like Go's -buildmode=pie."""
        subprocess.run([COMPILER, "-nostdlib", "-fPIE", "-pie", "-fno-stack-protector", "-xc++",
                        "-", "-o", self.folder / "idle"], check=True,
                       input=b'volatile int runs = 1; extern "C" void _start() { while (runs); }')
        store = json.loads((POINTS / "ledger.json").read_text()) | {
            "start": ["sh", "-c", 'python3 -S "$0" {ip} none & exec nice -19 "$1/idle"',
                      str(POINTS / "ledger.py"), "{dir}"],
            "client": ["python3", "-S", str(POINTS / "client.py"), "{ip}"]}
        (self.folder / "idle.json").write_text(json.dumps(store))
        self.start("test", "idle.json", *QUICK, "--nemesis", "none", "--ops", 10)
        self.ends_with(0)

    def test_a_core_file_is_kept_on_request_and_outside_the_data(self):
        # The core file counts even if addr2line takes longer than the server has lived.
        slow = self.folder / "addr2line"
        slow.write_text(f'#!/bin/sh\nsleep 1\nexec {shutil.which("addr2line")} "$@"\n')
        slow.chmod(0o755)
        self.crash("segv", "--core-files", "--on-failure", "hold", stdin=subprocess.DEVNULL,
                   env=os.environ | {"PATH": f"{self.folder}:{os.environ['PATH']}"})
        self.ends_with(1)
        if re.search("core_pattern|forbids core files", self.output()):
            return  # The run has said why there is none.
        (core,) = (data_of(self.latest) / "nodes/n1/cores").iterdir()
        self.assertEqual(core.read_bytes()[:4], b"\x7fELF")
        self.assertIn("Core file: nodes/n1/cores/", (self.latest / "report.html").read_text())

    def test_every_way_out_of_a_hold_leaves_nothing(self):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGKILL):
            self.crash("segv", "--on-failure", "hold")
            inside = subprocess.Popen(self.held()["shell"][0] + " sh -c 'echo in; sleep 600'",
                                      shell=True, stdout=subprocess.PIPE)
            self.assertEqual(inside.stdout.readline(), b"in\n")
            self.cleave.send_signal(number)
            self.ends_with(-number)
            inside.communicate(timeout=60)
            until(lambda: not self.left())

    def test_enter_on_a_terminal_ends_a_hold(self):
        ours, theirs = pty.openpty()
        self.crash("segv", "--on-failure", "hold", stdin=theirs, start_new_session=True,
                   preexec_fn=lambda: os.close(os.open(os.ttyname(0), os.O_RDWR)))
        self.held()
        os.write(ours, b"\n")
        self.ends_with(1)

    def test_a_hold_keeps_the_partition_and_the_servers_also_in_a_replay(self):
        # A busy machine deposes leaders too, so the partition is there from the first request on.
        # The stale read ends the run. If the leader has just changed, the next round cuts it off.
        faults = [{"at": 0, "f": "start-partition", "value": {"shape": "leader"}},
                  {"after": {"ok": 200, "f": "write"}, "f": "stop-partition"}]
        self.start("test", "raft", "--bug", "stale-read", "--nodes", 3, "--rate", 200,
                   "--keep-asking", *self.schedule(faults, repeat=True), "--time-limit", "1h")
        self.ends_with(1)
        traffic, cut = (self.evidence("stop-partition")["traffic"],
                        self.evidence("start-partition")["cut"])
        self.assertEqual({link for link in traffic if traffic[link]["dropped"]} - set(cut), set())
        self.assertEqual({link for link in traffic if traffic[link]["passed"]} & set(cut), set())
        self.assertRegex((self.latest / "report.html").read_text(), r"0 packets passed, [1-9]")
        self.assertEqual(len(list(data_of(self.latest).glob("saved/violation/n?/data/log"))), 3)
        self.start("replay", self.latest, "--on-failure", "hold")
        commands = self.held()
        self.assertIn("Faults in force: partition", self.output())
        self.assertEqual(shell(commands["shell"][1] + " uname -n").stdout, "n2\n")
        server = commands["debugger"][0].split()[-1]
        name = shell(f"{commands['shell'][0]} cat /proc/{server}/comm").stdout
        self.assertEqual(name, "cleave-node\n")
        probe = "python3 -S -c 'import socket; socket.create_connection((\"%s\", 8080), 0.3)'"
        leader = re.search(r"partition n(\d)\|", self.output())
        inside = commands["shell"][int(leader[1]) - 1]
        self.assertIn("timed out", shell(f"{inside} {probe % f'n{int(leader[1]) % 3 + 1}'}").stderr)
        self.enter()
        self.ends_with(1)
        self.assertEqual(self.left(), [])

    def cut_power(self, bug, *options):
        self.start("test", POINTS / "ledger.json", *QUICK, "--set", "bug=" + bug, "--ops", 200,
                   *self.schedule(CUT_POWER), *options)

    def test_the_store_starts_again_from_what_a_power_loss_left(self):
        self.cut_power("rename-before-sync", "--recovery-time", "1s")
        self.ends_with(1)
        self.assertRegex((self.latest / "report.html").read_text(),
                         r"n1 snapshot\.\d: (\d+) bytes lost at offsets 0 to \1; written at")
        (lost,) = [file["file"] for file in self.evidence("start-power-loss")["destroyed"]["n1"][
            "files"] if file["file"].startswith("snapshot")]
        saved = data_of(self.latest) / "saved/power-loss-1/n1/data"
        self.assertEqual((saved / lost).read_text(), "")
        self.start("restart", self.latest, "--from", "power-los-1")
        self.ends_with(254)
        self.assertIn("did you mean 'power-loss-1'", self.output())
        self.start("restart", self.latest, stdin=subprocess.DEVNULL)
        self.ends_with(254)
        self.assertIn("can execute commands", self.output())
        self.start("restart", self.latest, "--from", "power-loss-1", "--output", "again", "--yes")
        self.held()
        until(lambda: "JSONDecodeError" in (self.folder / "again/nodes/n1/server.log").read_text())
        self.enter()
        self.ends_with(0)

    def test_a_valid_run_keeps_no_copy(self):
        self.cut_power("none", "--keep-data")
        self.ends_with(0)
        self.assertEqual(self.evidence("start-power-loss")["copy"], "power-loss-1")
        self.assertFalse((data_of(self.latest) / "saved").exists())

    def test_options_that_cannot_work_are_refused(self):
        for options in (["--on-failure", "wait"], ["--on-failure", "hold", "--keep-going"],
                        ["--save-data", "-1"]):
            self.start("test", "raft", *options)
            self.ends_with(254)
            self.assertIn(options[0], self.output())


if subprocess.call(["unshare", "-rn", "true"]) != 0 or not os.access("/dev/fuse", os.W_OK):
    print(f"{__file__}: Skipped\nthis machine lacks user namespaces or FUSE\n[  SKIPPED ]")
else:
    run_and_report()
