"""guides_test.py PROGRAM PAGE [HEADING | --whole]: follows a guide on a terminal.

In a block marked `console`, a line that begins with "$ " is a command. It must exit with 0, or as
its comment says: "# invalid", "# vacuous", "# unknown" or "# error". The lines below it are its
output, where "…" stands for anything. `$ cat FILE` writes these lines into the file instead, and so
does a block that names a file after its language. The real output is printed, to renew a page from.
A block `diff FILE` changes that file, and "Copy [`FILE`](PATH)" in the text fetches one.

Without --whole the guide ends before HEADING, and a test that is to be valid is short and
has no faults.
"""
import contextlib
import itertools
import math
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import termios
import time
from pathlib import Path

NIGHTLY = sys.argv[3:] == ["--whole"]
EXIT_CODES = {"invalid": 1, "vacuous": 2, "unknown": 2, "error": 255}
STAGING = "staging:6379"  # The guides' name for a Redis that is running. This test starts one.
NUMBER = r"\d+(?:[.,]\d+)*(?: ?(?:ns|µs|ms|s|min)\b)?"
# Which operations go wrong in a run is chance, and so is the sentence about them. Of such a line
# only the group counts.
BY_CHANCE = [r"(  (?!stats)\S+: (?:valid|invalid|vacuous|unknown) \().*",
             r"(      event \d+–\d+: process \d+ on n\d+: ).*", r"()      .*",
             r"(    \S+: ).*", r"()  (?:stale-read|lost): The .*", r"(  \S+: )[A-Z].*",
             r"()  \S+ operations met .*", r"(INVALID: )(?:A read |n\d, the old |\d+ of ).*"]
# Nothing forces the output of these commands, because they need a race. Each has shown it in so
# many of so many runs, on two busy cores. Every other command runs only once.
HUNTS = {
    "cleave test example-polling": (9, 10),
    "cleave test nightly.json": (10, 10),
    "cleave test etcd --serializable --nemesis partition": (10, 10),
    "cleave test postgres --workload shop/orders.py --isolation repeatable-read --time-limit 10s":
        (10, 10),
    # On a busy machine, a replay of a short storm may end before its first election.
    "cleave replay first --compare": (5, 5),
}


def skip(reason):
    """In the words of GoogleTest, which the launcher reads."""
    print(f"{__file__}: Skipped\n{reason}\n[  SKIPPED ]")
    sys.exit(0)


def steps_of(page):
    """Yields each command, the first word of its comment, and the lines below it."""
    for language, file, block in re.findall(r"^```(\w*) ?(\S*)\n(.*?)^```", page, re.M | re.S):
        if file and language == "diff":
            yield f"patch {file}", "", block.splitlines()
        elif file:
            yield f"cat {file}", "", block.splitlines()
        elif language == "console":
            for step in re.split(r"^\$ ", block.replace("\\\n", ""), flags=re.M)[1:]:
                line, *shown = step.splitlines()
                command, _, comment = line.partition(" # ")
                yield command.strip().removeprefix("./"), re.match(r"\w*", comment)[0], shown


def pattern_of(line, exact):
    if not exact:
        kept = next(filter(None, (re.fullmatch(form, line) for form in BY_CHANCE)), None)
        line = kept[1] + "…" if kept else line
    pattern = ""
    for i, part in enumerate(re.split(f"( ?… ?|{NUMBER})", " ".join(line.split()))):
        if i % 2 == 1 and "…" in part:
            pattern += ".*"
        else:
            pattern += NUMBER if i % 2 == 1 and not exact else re.escape(part)
    return pattern


def missing_lines(shown, output, exact):
    lines = [" ".join(line.split()) for line in output.splitlines()] + [""]
    return [line for line in shown
            if not any(re.fullmatch(pattern_of(line, exact), real) for real in lines)]


def on_terminal(command):
    """Returns the exit code and the output without the progress line. Agrees to every question."""
    screen, terminal = os.openpty()
    termios.tcsetwinsize(terminal, (100, 1000))  # so wide that no line is wrapped
    shell = subprocess.Popen(command, shell=True, stdin=terminal, stdout=terminal, stderr=terminal,
                             env={**os.environ, "TERM": "xterm"})
    os.close(terminal)
    output = b""
    with contextlib.suppress(OSError):  # EIO is the end of a terminal's output.
        while chunk := os.read(screen, 65536):
            output += chunk
            if output.endswith(b"[y/N] "):
                os.write(screen, b"y\n")
    os.close(screen)
    text = re.sub(r"\x1b\[[\d;?]*[A-Za-z]", "", output.decode(errors="replace"))
    return shell.wait(), re.sub(r"[^\n]*\r", "", text.replace("\r\n", "\n"))


def shortened(command):
    if not command.startswith("cleave test ") or "--time-limit" not in command:
        return command
    command = re.sub(r" --(time-limit|nemesis|nemesis-interval|rate) \S+", "", command)
    if " --run " in command:  # Cleave cannot count the operations of a user's command.
        return command + " --nemesis none --time-limit 3s --op-timeout 30s"
    return command + " --nemesis none --ops 200 --rate 200 --op-timeout 30s"


def start_redis(cleanup):
    """Returns its address. The user `app` may not run scripts."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    log = Path("redis.log")
    log.touch()
    server = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "redis-server", "--bind",
                               "127.0.0.1", "--port", str(port), "--logfile", log, "--save", "",
                               "--user", "app", "on", ">secret", "~*", "+@all", "-eval"])
    cleanup.callback(server.wait)
    cleanup.callback(server.kill)
    deadline = time.monotonic() + 60
    while "Ready to accept" not in log.read_text():
        if server.poll() == 127:
            skip("there is no redis-server")
        if server.poll() is not None or time.monotonic() > deadline:
            sys.exit("Redis did not start:\n" + log.read_text())
        time.sleep(0.05)
    return f"127.0.0.1:{port}"


def patch(file: Path, diff: list[str]) -> None:
    old = "".join(line[1:] + "\n" for line in diff if not line.startswith("+"))
    new = "".join(line[1:] + "\n" for line in diff if not line.startswith("-"))
    text = file.read_text()
    if text.count(old) != 1:
        sys.exit(f"FAILED: {file} must have these lines exactly once:\n{old}")
    file.write_text(text.replace(old, new))


def most_runs(hits: int, runs: int) -> int:
    """So many misses in a row have a chance of at most 1 in 10,000.

    This is the gallery's rule: Fisher's exact test against the runs that were measured.
    """
    return next(misses for misses in itertools.count(1)
                if math.comb(runs + misses, hits) >= 10_000 * math.comb(runs, hits))


def follow(command, comment, shown, redis=STAGING):
    """Runs one step, and ends the test if it goes wrong. The lab's tests call this too."""
    if command.startswith("cat "):
        Path(command[4:]).write_text("".join(line + "\n" for line in shown))
        Path(command[4:]).chmod(0o755)
        return
    if command.startswith("patch "):
        patch(Path(command[6:]), shown)
        return
    exact = command.startswith("cleave check") and "store/" not in command
    wanted = EXIT_CODES.get(comment, 0)
    for _ in range(most_runs(*HUNTS[command]) if command in HUNTS else 1):
        code, output = on_terminal(command.replace(STAGING, redis))
        print(f"$ {command}\n{output}", end="", flush=True)
        if command.startswith("cleave install") and code == 255:
            skip(output.strip())
        missing = missing_lines(shown, output.replace(redis, STAGING), exact)
        if code == wanted and not missing:
            return
        if code not in (0, wanted):  # Luck explains neither an error nor a false alarm.
            break
    sys.exit("\n".join([f"FAILED: exit code {code}. These lines are missing:", *missing]))


def main(program, page, heading=None):
    text = page.read_text()
    if heading is not None and not NIGHTLY:
        text = text[:re.search(f"^#+ {re.escape(heading)}$", text, re.M).start()]
    steps = list(steps_of(text))
    assert steps, f"{page} has no commands"
    if "cleave test" in text and subprocess.call(["unshare", "-rn", "true"]) != 0:
        skip("this machine allows no user namespaces")
    os.environ.update(PATH=f"{program.parent}:{os.environ['PATH']}", CLEAVE_COMMAND="cleave")
    for role in "AUTHOR", "COMMITTER":  # A guide may commit, and a CI machine has no identity.
        os.environ.update({f"GIT_{role}_NAME": "test", f"GIT_{role}_EMAIL": "test@example.invalid"})
    if not NIGHTLY:
        os.environ["CLEAVE_NO_INSTALL"] = "1"
    with contextlib.ExitStack() as cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory()))
        for name, source in re.findall(r"Copy \[`(\S+)`\]\((\S+)\)", text):
            shutil.copy(page.parent / source, name)
        for name in re.findall(r" (targets/\S+)", " ".join(step[0] for step in steps)):
            if (page.parent / name).is_file():  # The README's commands run in a checkout.
                Path(name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(page.parent / name, name)
        redis = start_redis(cleanup) if STAGING in text else STAGING
        for command, comment, shown in steps:
            if re.search(r"--connect|--cluster", command) and STAGING not in command:
                sys.exit(f"{command}\nThis test reaches no store but its own, which is {STAGING}.")
            quick = comment == "valid" and not NIGHTLY
            follow(shortened(command) if quick else command, comment, shown, redis)


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute(), Path(sys.argv[2]).absolute(), *sys.argv[3:])
