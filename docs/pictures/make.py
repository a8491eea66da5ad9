"""make.py PROGRAM [NAME…]: makes the manual's pictures again from real runs. It needs Chromium."""
import json
import math
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from itertools import combinations
from pathlib import Path

HERE = Path(__file__).resolve().parent
SHAPES = ["halves", "one", "majorities-ring", "bridge", "single-link"]
NODES = ["n1", "n2", "n3", "n4", "n5"]
WHOLE = 'stroke="#222" stroke-width="2"'
CUT = 'stroke="#d55e00" stroke-dasharray="2 5"'


def cleave(program: Path, words: str) -> None:
    environment = {**os.environ, "CLEAVE_COMMAND": "cleave"}
    status = subprocess.call([program, *shlex.split(words)], env=environment)
    if status not in (0, 1):
        sys.exit(f"cleave {words} ended with {status}")


def photograph(page: str, name: str, height: int, only: str = "") -> None:
    """`only` is a pattern for the ids of the sections that stay in the page."""
    if only:
        others = f'<section (?=id="(?!{only}))'
        Path(page).write_text(re.sub(others, "<section hidden ", Path(page).read_text()))
    as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
    subprocess.run(["chromium", "--headless", "--disable-gpu", "--disable-background-networking",
                    "--disable-component-update", "--hide-scrollbars", "--user-data-dir=profile",
                    *as_root, f"--window-size=1000,{height}", f"--screenshot={HERE / name}",
                    Path(page).resolve().as_uri()], check=True, capture_output=True)


def report(program: Path) -> None:
    """The README's search. The picture's commands leave out the temporary folder."""
    shutil.copy(HERE.parents[1] / "targets/example-raft/kv.py", ".")
    cleave(program, "init kv --ports 9001,9002,9003 --start 'python3 kv.py {port} 9001,9002,9003' "
                    "--write 'curl -X PUT localhost:9001/kv/{key} -d {value}' "
                    "--read 'curl localhost:9001/kv/{key}'")
    cleave(program, "explore kv.json --first --output found")
    page = next(Path("found/runs/kv").glob("*/report.html"))
    page.write_text(page.read_text().replace(f"{Path.cwd()}/", ""))
    photograph(str(page), "report.png", 1000, "first")


def storm(program: Path) -> None:
    """The failing run of docs/storms.md."""
    cleave(program, "test raft --bug stale-read --nodes 3 --nemesis storm:leaders")
    photograph("store/latest/report.html", "storm.png", 1460)


def cycle(program: Path) -> None:
    """The picture of the gallery. It shows a race, so the run may have to be repeated."""
    cleave(program, "test postgres --workload read-only-anomaly --max-txn-length 3 --nemesis none "
                    "--slow-commits 10000")
    photograph("store/latest/report.html", "../../reports/serializable.png", 740, "first")


def latency(program: Path) -> None:
    cleave(program, "test raft --nemesis partition:leader,kill:leader --nemesis-overlap none "
                    "--time-limit 20s --rate 200")
    photograph("store/latest/report.html", "latency.png", 935, "charts")


def application(program: Path) -> None:
    """The first run of docs/applications.md."""
    page = (HERE.parent / "applications.md").read_text()
    subprocess.check_call(page.split("```console\n$ ")[1].splitlines()[0], shell=True)
    for name in ("tasks.py", "client.py", "mail.json"):
        Path(name).write_text(page.split(f"$ cat {name}\n")[1].split("\n$ ")[0])
    cleave(program, page.split("$ cleave install mail.json\n$ cleave ")[1].split("#")[0])
    report = Path("store/latest/report.html")
    report.write_text(report.read_text().replace(f"{Path.cwd()}/", ""))
    photograph(str(report), "application.png", 1400, "first|timeline")


def own_test(program: Path) -> None:
    """The first run of docs/your-own-test.md."""
    page = (HERE.parent / "your-own-test.md").read_text()
    Path("payments.sh").write_text(page.split("$ cat payments.sh\n")[1].split("$ cleave")[0])
    cleave(program, page.split("$ cleave install postgres\n$ cleave ")[1].split("#")[0])
    report = Path("store/latest/report.html")
    report.write_text(report.read_text().replace(f"{Path.cwd()}/", ""))
    photograph(str(report), "own-test.png", 810)


def crashes(program: Path) -> None:
    """The run of save.sh in docs/crashes.md."""
    page = (HERE.parent / "crashes.md").read_text().split("## Is the new file really saved?")[1]
    for script in ("save.sh", "check.sh"):
        Path(script).write_text(page.split(f"$ cat {script}\n")[1].split("\n$ ")[0] + "\n")
    cleave(program, page.split("$ cleave ")[1].split("#")[0])
    report = Path("store/latest/report.html")
    data = Path("store/latest/data-folder.txt").read_text().strip()
    report.write_text(report.read_text().replace(data, "~/.local/state/cleave/data/…"))
    photograph(str(report), "crashes.png", 650)


def migration(program: Path) -> None:
    cleave(program, "test mariadb-dump --set replicate_from=after-dump")
    photograph("store/latest/report.html", "migration.png", 865, "migration")


def git(*words: str) -> None:
    subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.invalid", *words],
                   check=True, stdout=subprocess.DEVNULL)


def commit(subject: str, file: str, old: str, new: str) -> None:
    Path(file).write_text(Path(file).read_text().replace(old, new))
    git("commit", "-am", subject)


def nights(program: Path) -> None:
    """The nights of docs/ci.md, and four more. They are real, but get the dates of one week."""
    days = iter(range(11, 18))

    def night() -> None:
        cleave(program, "suite nightly.json --jobs 2 --history nights")
        plan = Path("nights/latest/night.json")
        plan.write_text(re.sub(r'("started": ?")[\d-]{10}T\d\d:\d\d',
                               rf"\g<1>2026-12-{next(days)}T01:00", plan.read_text()))

    Path("tiny").mkdir()
    os.chdir("tiny")
    for name in "tiny.py", "tiny.json":
        shutil.copy(HERE.parent / "recipes" / name, ".")
    page = (HERE.parent / "ci.md").read_text()
    Path("nightly.json").write_text(page.split("```json nightly.json\n")[1].split("```")[0])
    git("init", "-q")
    git("add", ".")
    git("commit", "-m", "Add the store")
    night()
    commit("Cache reads", "tiny.py", "CACHE_SECONDS = 0.0", "CACHE_SECONDS = 0.3")
    night()
    photograph("nights/latest/index.html", "night.png", 800)
    git("revert", "--no-edit", "HEAD")
    night()
    commit("Start faster", "tiny.py", "READS_JOURNAL = True", "READS_JOURNAL = False")
    night()
    commit("Pause the node in the nightly test", "nightly.json", "nemesis kill", "nemesis pause")
    night()
    commit("Pad the stored values", "tiny.py", "data[self.path] = value",
           'data[self.path] = f"9{value}9999"')
    night()
    night()
    folders = " ".join(str(folder) for folder in sorted(Path("nights").glob("2*")))
    cleave(program, f"trend {folders} --output trend.html")
    photograph("trend.html", "trend.png", 880)
    os.chdir("..")


def search(program: Path) -> None:
    cleave(program, "explore raft --bug double-apply --rate 200 --budget 3m --first --output out")
    photograph("out/index.html", "search.png", 900)


def cut_links(program: Path, shape: str) -> list[str]:
    cleave(program, f"test raft --nemesis partition:{shape} --time-limit 5s --rate 50")
    for line in Path("store/latest/history.jsonl").read_text().splitlines():
        event = json.loads(line)
        if event["f"] == "start-partition" and "links" in (event.get("value") or {}):
            return list(event["value"]["links"])
    sys.exit(f"the run had no partition of the shape {shape}")


def partitions(program: Path) -> None:
    parts = ['<rect width="100%" height="100%" fill="white"/>']
    for column, shape in enumerate(SHAPES):
        cut, middle = cut_links(program, shape), 85 + 170 * column
        at = {node: (round(middle + 55 * math.sin(i * math.tau / 5)),
                     round(80 - 55 * math.cos(i * math.tau / 5))) for i, node in enumerate(NODES)}
        for a, b in combinations(NODES, 2):
            pen = CUT if f"{a}>{b}" in cut else WHOLE
            parts.append(f'<path d="M{at[a][0]} {at[a][1]}L{at[b][0]} {at[b][1]}" {pen}/>')
        for node, (x, y) in at.items():
            parts.append(f'<circle cx="{x}" cy="{y}" r="14" fill="white" stroke="#222"/>'
                         f'<text x="{x}" y="{y + 5}">{node}</text>')
        parts.append(f'<text x="{middle}" y="165">{shape}</text>')
    (HERE / "partitions.svg").write_text("\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{170 * len(SHAPES)}" height="180" '
        'font-family="sans-serif" font-size="14" text-anchor="middle">', *parts, "</svg>\n"]))


PICTURES: dict[str, Callable[[Path], None]] = {
    "report": report, "cycle": cycle, "latency": latency, "migration": migration,
    "nights": nights, "storm": storm, "search": search, "partitions": partitions,
    "own-test": own_test, "application": application, "crashes": crashes}

if __name__ == "__main__":
    if len(sys.argv) < 2 or not PICTURES.keys() >= set(sys.argv[2:]):
        sys.exit(f"{__doc__} The names are: {', '.join(PICTURES)}")
    chosen = Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for picture in sys.argv[2:] or PICTURES:
            PICTURES[picture](chosen)
