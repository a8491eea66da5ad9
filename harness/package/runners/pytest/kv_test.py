"""An example: one test passes, one fails, and one is skipped."""
import subprocess
from pathlib import Path

import pytest

KV = Path(__file__).parent.parent / "kv"


@pytest.fixture(scope="session")
def server(tmp_path_factory):
    program = tmp_path_factory.mktemp("build") / "kv-server"
    subprocess.check_call(["cc", "-o", program, KV / "server.c"])
    return program


def test_is_linearizable(cleave, server):
    cleave("test", KV / "kv.json", "--bin", server, "--nemesis", "none", "--ops", 200,
           "--concurrency", 2)


def test_survives_kills(cleave, server):
    """This fails, because kv keeps nothing on disk."""
    cleave("test", KV / "kv.json", "--bin", server, "--nemesis", "kill", "--nemesis-interval",
           "500ms", "--concurrency", 2)


def test_an_old_etcd_for_comparison(cleave):
    """This is skipped until somebody runs `cleave install etcd --release 3.4.16`."""
    cleave("test", "etcd", "--release", "3.4.16", "--time-limit", "10s")
