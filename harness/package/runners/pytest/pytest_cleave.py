"""The fixture `cleave`, which runs Cleave as a part of a test.

Put this file beside your top conftest.py, and write there: pytest_plugins = ["pytest_cleave"]

    def test_survives_kills(cleave, server):
        cleave("test", "kv.json", "--bin", server, "--nemesis", "kill")

CLEAVE_PROGRAM names the program, and CLEAVE_STORE the folder for the runs. A test that cannot run
is skipped, and fails in CI. Each run gets a new seed, unless --seed or CLEAVE_SEED has one.
"""
from __future__ import annotations

import json
import os
import secrets
import shutil
import subprocess
import tempfile
import warnings
from typing import Any, Iterator

import pytest

# The option that keeps the files of each command apart from those of other tests.
_FOLDER_OPTIONS = {"test": "--store", "explore": "--store", "replay": "--output",
                   "check": "--directory", "suite": "--output"}
_CLEAN_UP_SECONDS = 30
# Jenkins and TeamCity set BUILD_NUMBER, and Azure Pipelines TF_BUILD.
_SIGNS_OF_CI = ("CI", "BUILD_NUMBER", "TF_BUILD")


def _skip(reason: str) -> None:
    __tracebackhide__ = True
    if any(os.environ.get(name, "") not in ("", "0", "false") for name in _SIGNS_OF_CI):
        pytest.fail(reason, pytrace=False)
    pytest.skip(reason)


def _has(words: list[str], *options: str) -> bool:
    return any(word.partition("=")[0] in options for word in words)


def _seed_for(command: str, words: list[str]) -> str:
    """A suite run that may be resumed or merged chooses its own seed."""
    if command in ("replay", "check") or _has(words, "--seed", "--history", "--output", "--shard"):
        return ""
    return os.environ.get("CLEAVE_SEED") or str(secrets.randbelow(10**9))


def _output_of(words: list[str]) -> tuple[int, list[bytes]]:
    """If pytest is killed, Cleave notices that the pipe is closed, and ends by itself."""
    with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        try:
            output = process.communicate()[0]
        except BaseException:  # a timeout, or Ctrl-C
            process.terminate()
            try:
                process.wait(_CLEAN_UP_SECONDS)
            finally:
                process.kill()
            raise
    return process.returncode, output.splitlines()


class Cleave:
    def __init__(self) -> None:
        self.disposable: list[str] = []

    def __call__(self, command: str, *arguments: object, expect: str = "valid") -> dict[str, Any]:
        """Runs test, explore, suite, replay or check, and returns the result of --json.

        The test fails unless the status is `expect`. A test that fails for any reason keeps the
        files of its runs.
        """
        __tracebackhide__ = True
        program = os.environ.get("CLEAVE_PROGRAM") or shutil.which("cleave")
        if program is None:
            _skip("cleave is not in PATH")
        store = os.environ.get("CLEAVE_STORE") or tempfile.gettempdir()
        os.makedirs(store, exist_ok=True)
        folder = tempfile.mkdtemp(prefix="cleave-", dir=store)
        words = [str(argument) for argument in arguments]
        seed = _seed_for(command, words)
        note = f"\n  seed: CLEAVE_SEED={seed}" if seed else ""
        if seed:
            words = ["--seed", seed, *words]
        if not _has(words, _FOLDER_OPTIONS[command], "--history"):
            words = [_FOLDER_OPTIONS[command], folder, *words]
        code, lines = _output_of([str(program), command, "--json", *words])
        results: list[dict[str, Any]] = [json.loads(line) for line in lines]
        if not results:
            pytest.fail(f"cleave ended with {code} and no result{note}", pytrace=False)
        # `check` has a result for each path.
        result = next((each for each in results if each["status"] != expect), results[0])
        if result["status"] == "unsupported":
            self.disposable.append(folder)
            _skip(result["message"])
        if result["status"] != expect or (expect == "valid" and code != 0):
            pytest.fail(f"cleave exited with {code}: {result['message']}{note}", pytrace=False)
        if result.get("left_out", {}).get("impossible"):
            warnings.warn(result["message"], stacklevel=2)
        self.disposable.append(folder)
        return result


def _fixture(request: pytest.FixtureRequest) -> Iterator[Cleave]:
    runner, failed_before = Cleave(), request.session.testsfailed
    yield runner
    if request.session.testsfailed > failed_before:
        return
    for folder in runner.disposable:
        shutil.rmtree(folder, ignore_errors=True)


cleave = pytest.fixture(name="cleave")(_fixture)
