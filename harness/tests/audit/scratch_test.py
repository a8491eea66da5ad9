"""scratch_test.py CLEAVE: the audit's copies of the data are closed to others, and do not stay."""
import json
import os
import re
import shutil
import stat
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from scripted_test import ROOT, main, needs_namespaces, run  # noqa: E402

CLEAVE = Path(sys.argv.pop(1)).absolute()
STORE = [sys.executable, "-S", str(Path(__file__).resolve().parent / "store.py")]
CALM = ["--nemesis", "none", "--ops", "10", "--concurrency", "1", "--op-timeout", "30s"]
DUMP = [*STORE, "dump", "plain", "{data}"]
SECRET = "made-up-password"


def setUpModule() -> None:
    needs_namespaces()


def describe(name: str, **more: object) -> str:
    store = {"name": name, "nodes": 1, "offers": {"set": ["add", "read"]},
             "start": [*STORE, "serve", "plain", "{data}"],
             "ready": ["sh", "-c", "flock -n {data}/up true; test $? = 1"],
             "client": [*STORE, "client", "plain", "{data}"]}
    Path(f"{name}.json").write_text(json.dumps(store | more))
    return f"{name}.json"


class Scratch(unittest.TestCase):
    def stop_in_backup(self, name: str) -> tuple[subprocess.Popen[bytes], Path]:
        """Starts a run whose backup opens its folder to everybody, and then never ends."""
        backup = f'chmod 777 $CLEAVE_SCRATCH; ln -s $CLEAVE_SCRATCH {name}; exec sleep 999'
        store = describe(name, private_files=False,
                         audit={"dump": DUMP, "local": "*.seen", "timeout": "9m",
                                "backups": {"endless": ["sh", "-c", backup]}})
        cleave = subprocess.Popen([CLEAVE, "test", store, *CALM],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(cleave.wait)
        self.addCleanup(cleave.terminate)
        while not Path(name).is_symlink():
            self.assertIsNone(cleave.poll())
            time.sleep(0.02)
        return cleave, Path(name).readlink()

    def test_the_folder_is_private_and_only_that_of_a_dead_run_is_removed(self) -> None:
        _, living = self.stop_in_backup("living")
        self.assertEqual(stat.S_IMODE(living.parent.stat().st_mode), 0o700)
        killed, dead = self.stop_in_backup("killed")
        stranger = tempfile.mkdtemp(prefix="cleave-audit-", dir="/tmp")
        self.addCleanup(os.rmdir, stranger)
        killed.kill()
        killed.wait()
        run("flock", dead.parent, "true")  # The run's other processes end a moment later.
        done = run(CLEAVE, "test", describe("next"), *CALM, "--no-audit")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertFalse(dead.parent.exists())
        self.assertTrue(living.exists())
        self.assertTrue(os.path.exists(stranger))

    def test_the_copy_of_etcd_listens_on_no_port(self) -> None:
        etcd = shutil.which("etcd")
        if not etcd or not shutil.which("etcdctl"):
            self.skipTest("etcd or etcdctl is not installed")
        Path("bin").mkdir()
        Path("bin/etcdctl").symlink_to(str(shutil.which("etcdctl")))
        Path("bin/etcd").write_text(f'#!/bin/sh\necho "$*" >>{Path.cwd()}/starts\n'
                                    f'exec {etcd} "$@"\n')
        Path("bin/etcd").chmod(0o755)
        done = run(CLEAVE, "test", "etcd", "--nodes", 1, "--bin", "bin", "--audit", *CALM)
        self.assertIn('the backup "snapshot" of n1 restores its data', done.stdout, done.stderr)
        starts = Path("starts").read_text().splitlines()
        copy = next(line for line in starts if "--name=copy" in line)
        self.assertEqual(re.findall(r"--listen-\w+-urls=(\w+)", copy), ["unix", "unix"])

    def test_no_secret_is_in_what_the_recipe_uploads(self) -> None:
        """The server keeps its password in its data, and the audit finds a difference in that."""
        line = '{"name": "login", "value": "%s {node}"}'
        store = describe(
            "secret", nodes=2, environment={"DB_PASSWORD": {"from": "STAGING_PASSWORD"}},
            start=["sh", "-c", 'echo $DB_PASSWORD >login; exec "$@"', "sh",
                   *STORE, "serve", "plain", "{data}"],
            audit={"dump": ["sh", "-c", f"printf '{line}' $DB_PASSWORD"], "patience": "100ms"})
        done = run(CLEAVE, "test", store, *CALM, "--store", "shards",
                   env=os.environ | {"STAGING_PASSWORD": SECRET})
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("login", Path("shards/latest/nodes/n2/audit/dump.jsonl").read_text())
        recipe = (ROOT / "docs/recipes/github-actions.yml").read_text()
        (pack,) = re.findall(r"tar -cf (?:.*\\\n)*.*", recipe)
        self.assertEqual(run("sh", "-c", f"SHARD=1; {pack}").returncode, 0)
        packed = Path("shard-1.tar").read_bytes()
        self.assertIn(b"report.html", packed)
        self.assertFalse(SECRET.encode() in packed)


main()
