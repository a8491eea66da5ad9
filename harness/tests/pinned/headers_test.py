"""headers_test.py COMPILER OPTION…: each released header is found, and none is an empty file."""
import subprocess
import sys
from pathlib import Path

# Their code was deleted: see harness/cmake/moved_headers.cmake.
DELETED = ("harness/run/interim_verdict.h", "reports/story.h", "targets/common/user/tcp_probe.h")

released = Path(__file__).with_name("headers.txt")
done = subprocess.run([*sys.argv[1:], "-std=c++20", "-w", "-M", "-H", "-x", "c++", released],
                      capture_output=True, text=True)
assert done.returncode == 0, done.stderr[-2000:]
included = [line.lstrip(". ") for line in done.stderr.splitlines() if line.startswith(".")]
empty = {path.split("/moved/")[-1] for path in included
         if "/moved/" in path and not Path(path).read_text().strip()}
assert empty == set(DELETED), empty
