"""shared_leaders_store.py PORT FOLDER GROUPS [loses]: replica groups on the same three nodes.

The nodes share FOLDER, which stands in for consensus, and has the values. If a leader falls silent,
the next node takes all its groups. With `loses`, the last node has no data of the first group.
"""
import json
import sys
import threading
import time
import zlib
from pathlib import Path

from testdata.toy_http import listen

PORT, SHARED, GROUPS = int(sys.argv[1]), Path(sys.argv[2]), int(sys.argv[3])
PORTS = [9001, 9002, 9003]


def save(name: str, text: str) -> None:
    draft = SHARED / f"draft-{PORT}-{threading.get_ident()}"
    draft.write_text(text)
    draft.rename(SHARED / name)


def leader(group: int) -> int:
    file = SHARED / f"leader-{group}"
    return int(file.read_text()) if file.exists() else PORTS[group % len(PORTS)]


def take_over() -> None:
    before = PORTS[PORTS.index(PORT) - 1]
    beat = SHARED / f"beat-{before}"
    while True:
        (SHARED / f"beat-{PORT}").touch()
        if beat.exists() and time.time() - beat.stat().st_mtime > 1.5:
            for group in range(GROUPS):
                if leader(group) == before:
                    save(f"leader-{group}", str(PORT))
        time.sleep(0.05)


def answer(method: str, path: str, body: str) -> tuple[int, str]:
    key = Path(path).name
    if method == "PUT":
        save(key, body)
        return 200, ""
    if key == "status":
        groups = [{"name": f"g{group}", "members": PORTS, "leader": leader(group)}
                  for group in range(GROUPS)]
        return 200, json.dumps({"groups": groups})
    lost = "loses" in sys.argv and zlib.crc32(key.encode()) % GROUPS == 0
    if lost and leader(0) == PORTS[-1] or not (SHARED / key).exists():
        return 404, ""
    return 200, (SHARED / key).read_text()


threading.Thread(target=take_over, daemon=True).start()
listen(("127.0.0.1", PORT), answer, "GET PUT").serve_forever()
