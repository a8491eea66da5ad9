"""throughput.py CLEAVE [ROUNDS [SECONDS]]: what the watch of system calls costs etcd.

Runs without faults alternate with runs in which a trap waits for a call that never comes.
"""
import json
import pathlib
import statistics
import subprocess
import sys
import tempfile

NEVER = {"faults": [{"after": {"call": "write", "file": "no-such-file"}, "f": "start-kill"}]}


def throughput(cleave: str, store: pathlib.Path, seconds: int, faults: list[str]) -> float:
    """Operations a second that were ok."""
    command = [cleave, "test", "etcd", "--nodes", "3", "--rate", "0", "--no-online", "--quiet",
               "--op-timeout", "10s", "--time-limit", f"{seconds}s", "--store", str(store)]
    run = subprocess.run(command + faults, capture_output=True, text=True, check=False)
    if run.returncode not in (0, 2):  # a fault that never starts makes the run vacuous
        sys.exit(run.stdout + run.stderr)
    with open(store / "latest" / "history.jsonl") as history:
        return sum(1 for line in history if json.loads(line)["type"] == "ok") / seconds


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    rounds, seconds = [int(word) for word in sys.argv[2:]] + [5, 10][len(sys.argv) - 2:]
    shares = []
    with tempfile.TemporaryDirectory() as folder:
        store = pathlib.Path(folder)
        (store / "never.json").write_text(json.dumps(NEVER))
        for _ in range(rounds):
            plain = throughput(sys.argv[1], store, seconds, ["--nemesis", "none"])
            watched = throughput(sys.argv[1], store, seconds, ["--schedule", f"{store}/never.json"])
            shares.append(watched / plain)
            print(f"{plain:.0f} a second, and {watched:.0f} while watched", flush=True)
    print(f"etcd keeps {statistics.median(shares):.0%} of its throughput")


main()
