"""secrets_test.py CLEAVE: a folder of results can be published as it is."""
import base64
import contextlib
import gzip
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
import zlib
from pathlib import Path
from unittest import mock

from scripted_test import data_of, run_and_report

sys.path.insert(0, str(Path(__file__).parents[1] / "described"))
from described_test import CLEAVE, Case  # noqa: E402

SOURCES = ("from", "env_file", "variable", "setting", "option", "url", "assignment", "bearer",
           "basic", "setup", "fault", "connect")
SECRET = {source: f"Zq{number}x{source[::-1]}7Kp" for number, source in enumerate(SOURCES)}
SHORT = ["--set", f"api_token={SECRET['setting']}", "--rate", "100", "--op-timeout", "30s"]


def readings_of(content):
    """The content as it is, unpacked, and with each stretch of base64 decoded at each offset."""
    if content.startswith(b"\x1f\x8b"):
        content = gzip.decompress(content)
    yield content
    for digits in re.findall(rb"[A-Za-z0-9+/]{12,}", content):
        for skipped in range(4):
            rest = digits[skipped:]
            decoded = base64.b64decode(rest + b"A" * (-len(rest) % 4))
            yield decoded
            with contextlib.suppress(zlib.error):  # The report's page has its data packed.
                yield zlib.decompressobj(wbits=zlib.MAX_WBITS | 32).decompress(decoded)


class Secrets(Case):
    def setUp(self):
        super().setUp()
        self.state = self.folder / ".state"
        self.enterContext(mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.state),
                                          STAGING=SECRET["from"]))
        shutil.copy(Path(__file__).with_name("talkative_store.py"), self.folder)
        (self.folder / ".env").write_text(f"PAYMENT_SK={SECRET['env_file']}\n", "utf-16")
        self.write(".made", f"made={SECRET['setup']}\n")
        url = "http://{ip}:{port}/{key}"
        self.write("talk.json", {
            "name": "talk", "nodes": 1, "ports": {"port": 7000}, "env_file": ".env",
            "settings": {"api_token": "none"},
            "environment": {"PLAIN": {"from": "STAGING"}, "DB_PASSWORD": SECRET["variable"],
                            "UPSTREAM": f"pg://me:{SECRET['url']}@db"},
            "files": {"config": ["requirepass {api_token}"]},
            "start": [sys.executable, "{dir}/talkative_store.py", "{ip}", "{port}", "{data}",
                      "{logs}", "{config}", "--api-key", SECRET["option"],
                      f"password={SECRET['assignment']}"],
            "ready": "tcp://{ip}:{port}",
            "setup": ["cat", "{dir}/.made"], "from_setup": {"made": "secret"},
            "client": {"register": {
                "read": {"url": url, "headers": {"Authorization": f"Bearer {SECRET['bearer']}",
                                                 "X-Made": "{made}"}},
                "write": {"method": "PUT", "body": "{value}",
                          "url": url.replace("//", f"//me:{SECRET['basic']}@")}}}})

    def found_in(self, folder):
        files = [file for file in (self.folder / folder).rglob("*") if file.is_file()]
        self.assertTrue(any(file.name in ("report.html", "server.log") for file in files))
        return {(source, str(file.relative_to(self.folder))) for file in files
                for text in readings_of(file.read_bytes())
                for source, secret in SECRET.items() if secret.encode() in text}

    def test_a_run_publishes_none_and_its_data_is_private(self):
        command = f"echo --token {SECRET['fault']}"
        said = self.cleave(1, "test", "talk.json", *SHORT, "--time-limit", "2s", "--keep-going",
                           "--capture", "--nemesis", "command", "--nemesis-interval", "200ms",
                           "--fault-inject", command, "--fault-heal", command,
                           "--fault-prove", command)
        self.assertEqual([source for source in SOURCES if SECRET[source] in said], [])
        self.assertEqual(self.found_in("store"), set())
        self.assertIn("PAYMENT_SK", self.stored("nodes/n1/debug/trace"))
        self.assertIn("n1/data/queries.log", self.stored("report.html"))

        data = data_of(self.folder / "store/latest")
        self.assertEqual(data.stat().st_mode & 0o777, 0o700)
        table = (data / "nodes/n1/data/table").read_bytes()
        stored = {source for text in readings_of(table)
                  for source in SOURCES if SECRET[source].encode() in text}
        self.assertEqual(stored, set(SOURCES) - {"fault", "connect"})

    def test_a_suite_and_a_search_publish_none(self):
        self.write("suite.json", {"tests": [{"name": "calm", "args": [
            "talk.json", *SHORT, "--nemesis", "none", "--ops", "200"]}]})
        self.cleave(1, "suite", "suite.json", "--history", "nights")
        self.assertEqual(self.found_in("nights"), set())
        (run,) = self.folder.glob("nights/latest/runs/calm/*")
        self.assertTrue((data_of(run) / "nodes/n1/data/table").exists())
        self.cleave(1, "explore", "talk.json", *SHORT, "--first", "--shrink-budget", "0",
                    "--budget", "5m", "--output", "found")
        self.assertEqual(self.found_in("found"), set())

    def test_a_run_on_a_running_store_publishes_none(self):
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        own = self.folder / ".server"
        own.mkdir()
        server = self.enterContext(subprocess.Popen(
            [sys.executable, "talkative_store.py", "127.0.0.1", str(port), own, own, os.devnull],
            cwd=self.folder, stdout=subprocess.DEVNULL))
        self.addCleanup(server.kill)
        while subprocess.call(["bash", "-c", f"exec 2>&-; : </dev/tcp/127.0.0.1/{port}"]) != 0:
            self.assertRaises(subprocess.TimeoutExpired, server.wait, 0.05)
        url = "http://{ip}:{port}/{prefix}{key}"
        requests = {"read": {"url": url}, "write": {"method": "PUT", "body": "{value}", "url": url}}
        self.write("running.json",
                   {"name": "talk", "ports": {"port": port}, "client": {"register": requests}})
        self.cleave(1, "test", "running.json", "--yes", "--ops", "200", "--keep-going",
                    "--connect", f"http://me:{SECRET['connect']}@127.0.0.1:{port}")
        self.assertIn(SECRET["connect"].encode(),
                      b"".join(readings_of((own / "table").read_bytes())))
        self.assertEqual(self.found_in("store"), set())
        self.assertEqual(list(self.state.glob("cleave/data/*")), [])

    def test_a_killed_run_leaves_clean_logs(self):
        log = self.folder / "store/latest/nodes/n1/server.log"
        with subprocess.Popen([CLEAVE, "test", "talk.json", *SHORT, "--nemesis", "none",
                               "--time-limit", "1h", "--keep-going"], cwd=self.folder,
                              stderr=subprocess.DEVNULL, start_new_session=True) as cleave:
            while cleave.poll() is None and not (log.exists() and "Basic" in log.read_text()):
                time.sleep(0.05)
            os.killpg(cleave.pid, signal.SIGKILL)
        self.assertEqual(self.found_in("store"), set())
        subprocess.run([CLEAVE, "check", "store/latest"], cwd=self.folder, capture_output=True)
        self.assertIn("queries.log", os.listdir(data_of(log.parents[2]) / "nodes/n1/data"))
        self.assertEqual(self.found_in("store"), set())


if __name__ == "__main__":
    run_and_report()
