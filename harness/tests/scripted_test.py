"""What the tests in Python share. They find this file through their parent folder."""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def needs_namespaces():
    if subprocess.call(["unshare", "-rn", "true"]) != 0:
        raise unittest.SkipTest("this machine allows no user namespaces")


def needs_compose(cleave: str) -> None:
    """Installs Compose as the programs of a store, and puts it into PATH."""
    if shutil.which("docker-compose"):
        return
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "compose.json")
        file.write_text(json.dumps({"name": "compose", "conda": ["docker-compose"],
                                    "check": ["docker-compose", "version"],
                                    "start": ["false"], "ready": ["false"]}))
        installed = run(cleave, "install", file)
    if installed.returncode != 0:
        raise unittest.SkipTest("Compose cannot be installed: " + installed.stderr)
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    os.environ["PATH"] += f":{cache}/cleave/programs/compose/bin"


def go_cache(cleave):
    """Compiling Go's own library takes far longer than the tests, so the build keeps it."""
    return str(Path(cleave).absolute().with_name("go-cache"))


def run(*words, **options):
    return subprocess.run([str(word) for word in words], capture_output=True, text=True,
                          stdin=subprocess.DEVNULL, timeout=500, **options)


def as_one_file(program):
    """Puts the module toy_http in the place of its import, so that the program runs anywhere."""
    module = (ROOT / "harness/tests/described/testdata/toy_http.py").read_text()
    return re.sub(r"from (testdata\.)?toy_http import .*", lambda _: module, program)


def data_of(run):
    """The folder with the data directories, saved copies and core files of a run."""
    return Path((Path(run) / "data-folder.txt").read_text().rstrip("\n"))


def run_and_report():
    """Runs the tests. unittest calls a skip a pass, so the launcher must be told."""
    result = unittest.main(exit=False).result
    if not result.wasSuccessful():
        sys.exit(1)
    if result.skipped:
        print(f"{sys.argv[0]}: Skipped\n{result.skipped[0][1]}\n[  SKIPPED ]")


def main():
    """Runs the tests in a folder of their own."""
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        os.environ["XDG_CACHE_HOME"] = f"{folder}/cache"
        run_and_report()
