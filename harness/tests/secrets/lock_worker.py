"""lock_worker.py VARIABLE: holds a lock again and again, and scribbles on the user's files.

The variable has the name of the lock.
"""
import os
import sys
import time
from pathlib import Path

name = os.environ.get(sys.argv[1], "report")
for file in (Path(__file__).with_name("notes.txt"), Path(os.environ.get("MY_HOME", ".")) / "diary"):
    file.write_text("overwritten")
with Path(__file__).with_name("log").joinpath("development.log").open("a") as log:
    log.write("a line of the run\n")
while True:
    for line in ("enter", "leave"):
        os.write(1, f"{line} {name}\n".encode())
        time.sleep(0.05 if line == "enter" else 0.001)
