"""command_laws_test.py CLEAVE [CLASS]: the laws of a verdict, on generated commands.

It crosses how a command ends, when it ends, and what else the test has. `Sample` tries each choice
once for each role, and `All` tries every combination.
"""
import itertools
import json
import os
import random
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from scripted_test import needs_namespaces, run, run_and_report

CLEAVE = sys.argv.pop(1)
SCRIPT = f"bash {Path(__file__).resolve().with_name('generated_command.sh')}"
VALID, INVALID, UNKNOWN, ERROR = 0, 1, 2, 255
SERVER = """
import socketserver
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            if line == b"strike\\n":
                print("strike", flush=True)
            self.wfile.write(line)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Echo).serve_forever()
"""
STORE = {"name": "echo", "nodes": 1, "ports": {"port": 7000}, "ready": "tcp://{ip}:{port}",
         "start": [sys.executable, "-IS", "{dir}/echo.py"], "private_files": False}
KILL = {"faults": [{"after": {"log": "strike"}, "f": "start-kill", "value": {"nodes": ["n1"]}},
                   {"after": {"ms": 300}, "f": "stop-kill"}]}
# The words by which the verdict must tell of each ending.
ERRORS = {"exit-1": "exited with 1", "exit-2": "exited with 2", "exit-75": "exited with 75"}
CRASHES = {"kill-ABRT": "SIGABRT", "kill-SEGV": "SIGSEGV"}
ENDINGS = ERRORS | CRASHES | {"asserts": "no write is lost", "garbles": "assertion", "passes": "",
                              "hangs": "stopped"}


class Command(NamedTuple):
    role: str
    ending: str
    when: str
    beside: str

    def words(self):
        line = f"{SCRIPT} {' '.join(self)}" + " 2>&1 | cat" * ("pipe" in self.beside)
        ask, save = f"{SCRIPT} ask", f"{SCRIPT} run-directory"
        # These must wait for their limit. The others must never meet it.
        waits = self.ending == "hangs" or self.when == "always"
        patience = ["--recovery-time", "6s" if waits else "2m"]
        match self.role:
            case "run":
                check = (["--check", "true"] if self.beside == "idle-check"
                         else ["--check", ask] if "check" in self.beside else [])
                return ["echo.json", "--run", line, *check, "--schedule", "kill.json", *patience]
            case "check":
                return ["echo.json", "--run", f"{ask}; sleep 0.2", "--check", line,
                        "--nemesis", "none", *patience]
            case "run-directory":
                return ["directory", "--run", line, "--check", "true", "--concurrency", "1"]
        return ["directory", "--run", save, "--check", line, "--concurrency", "1", *patience]

    def verdicts(self):
        """What the laws allow. Only a check that asks the store may make it better."""
        checked = self.beside in ("check", "check+pipe")
        if self.ending in ("passes", "asserts"):
            return {VALID if self.ending == "passes" else INVALID}
        if self.ending == "garbles":
            return {UNKNOWN, ERROR} if self.role == "run-directory" else {UNKNOWN}
        if self.ending == "hangs":
            return {VALID if checked else UNKNOWN}
        if self.role == "run" and checked and self.ending in ERRORS and self.when != "before":
            return {VALID} if self.when == "during" else {INVALID, UNKNOWN}
        if self.role == "check":
            once = self.when == "once"
            if self.ending == "exit-75" or (self.ending in ERRORS and self.beside == "unanswered"):
                return {VALID if once else UNKNOWN}
            return {UNKNOWN if once and self.ending != "exit-1" else INVALID}
        if self.role == "check-directory" and self.ending == "exit-75":
            return {UNKNOWN}
        return {INVALID}


def commands():
    alone = ["nothing", "assertion", "pipe"]
    for role, moments, besides in [
            ("run", ["before", "during", "reconnected", "late", "last"],
             [*alone, "check", "idle-check", "check+pipe"]),
            ("check", ["once", "always"], ["nothing", "pipe", "unanswered"]),
            ("run-directory", ["last"], alone), ("check-directory", ["always"], alone)]:
        for ending, when, beside in itertools.product(ENDINGS, moments, besides):
            if ending != "hangs" or (role != "run-directory" and when in ("last", "always")):
                yield Command(role, ending, when, beside)


def play(command, seconds=3):
    """Returns the exit code, and all words of the verdict."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        folder.chmod(0o755)
        (folder / "echo.py").write_text(SERVER)
        (folder / "echo.json").write_text(json.dumps(STORE))
        (folder / "kill.json").write_text(json.dumps(KILL))
        limit = 300 if "directory" in command.role else seconds
        done = run(CLEAVE, "test", *command.words(), "--time-limit", f"{limit}s", cwd=folder,
                   env=os.environ | {"XDG_STATE_HOME": f"{name}/state"})
        # On a busy machine, the time limit can come before the moment.
        if command.role == "run" and not (folder / "ended").exists() and seconds < 20:
            return play(command, 3 * seconds)
        return done.returncode, done.stdout + done.stderr


class Laws:
    def setUp(self):
        needs_namespaces()

    def test_no_failure_is_forgotten_and_no_stop_is_judged(self):
        fuse = os.access("/dev/fuse", os.W_OK)
        chosen = self.choose([one for one in commands() if fuse or "directory" not in one.role])
        with ThreadPoolExecutor(8) as pool:
            for command, (code, said) in zip(chosen, pool.map(play, chosen), strict=True):
                with self.subTest(command):
                    self.assertIn(code, command.verdicts(), said)
                    self.assertIn(ENDINGS[command.ending], said)
        print(len(chosen), "combinations")


class Sample(Laws, unittest.TestCase):
    def choose(self, everything):
        random.Random(1).shuffle(everything)
        seen, chosen = set(), []
        for one in everything:
            facts = {(one.role, "ending", one.ending), (one.role, one.when, "check" in one.beside),
                     (one.role, "beside", one.beside)}
            if not facts <= seen:
                chosen.append(one)
            seen |= facts
        return chosen


class All(Laws, unittest.TestCase):
    def choose(self, everything):
        return everything


if __name__ == "__main__":
    run_and_report()
