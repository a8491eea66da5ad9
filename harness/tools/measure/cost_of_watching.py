"""cost_of_watching.py PROGRAM [ROUNDS]: what it costs pgbench that Cleave watches its exchanges.

Each round runs pgbench twice on one PostgreSQL in a temporary folder: by itself, and as --run with
--connect. Run it as a user that PostgreSQL accepts, which root is not.
"""
import os
import re
import socket
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

LOADS = {"TPC-B, 1 client": "", "TPC-B, 4 clients": "-c 4", "selects, 4 clients": "-S -c 4",
         "a connection for each select": "-S -C"}


def rate_in(output: str) -> float:
    return float(re.findall(r"tps = ([\d.]+)", output)[0])


def measure(program: str, url: str, load: str, rounds: int) -> tuple[float, float]:
    # Both sides use the tables in the schema public.
    line = f"PGOPTIONS= pgbench -n -T 3 {load} {url}"
    alone, watched = [], []
    for _ in range(rounds):
        alone.append(rate_in(subprocess.check_output(line, shell=True, text=True)))
        subprocess.run([program, "test", "postgres", "--connect", url, "--run", line,
                        "--time-limit", "2s", "--yes"], check=True, capture_output=True)
        watched.append(rate_in(Path("store/latest/commands.log").read_text()))
    return statistics.median(alone), statistics.median(watched)


def main() -> None:
    program = str(Path(sys.argv[1]).resolve())
    rounds = int(sys.argv[2]) if len(sys.argv) > 2 else 7
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    url = f"postgresql://me@127.0.0.1:{port}/postgres"
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ["XDG_STATE_HOME"] = folder
        control = [str(programs / "pg_ctl"), "--silent", "-D", "data", "-l", "log"]
        subprocess.run([*control, "init", "-o", "-U me -A trust"], check=True)
        subprocess.run([*control, "start", "-o", f"-p {port} -h 127.0.0.1 -k {folder}"], check=True)
        try:
            subprocess.run(["pgbench", "-qi", "-s", "4", url], check=True, capture_output=True)
            for name, load in LOADS.items():
                alone, watched = measure(program, url, load, rounds)
                print(f"{name}: {alone:.0f} a second alone, {watched:.0f} watched, "
                      f"{watched / alone:.0%}", flush=True)
        finally:
            subprocess.run([*control, "stop", "-m", "immediate"], check=True)


if __name__ == "__main__":
    main()
