#!/usr/bin/env python3
"""Measures whether `cleave test directory` finds published bugs of storage engines.

It installs each release from its package registry, and gives it the workload of `engines`, with
further lives and the default options. Afterwards, the regular expression "signature" recognises a
bug in "NAME: CAUSE: WHAT THE CHECK SAID" of a finding. A row without one must be valid.

Words after -- go to every test. The exit code is 1 if a bug is missed, or such a row is not valid.
"""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import zipfile
from dataclasses import dataclass, field
from pathlib import Path

DRIVERS = Path(__file__).resolve().with_name("engines")
VERDICTS = {0: "valid", 1: "invalid", 2: "undecided"}


@dataclass
class Row:
    name: str
    registry: str
    package: str
    driver: str
    signature: str = ""
    setup: bool = False  # the engine does not promise that its creation is atomic
    variables: dict[str, str] = field(default_factory=dict)


def install(row: Row, folder: Path, python: str) -> str:
    """Returns the line that starts the driver in the folder."""
    def run(*words: str | Path) -> None:
        if not (folder / "installed").exists():
            subprocess.run(words, cwd=folder, check=True, stdout=subprocess.DEVNULL)

    if row.registry == "pypi":
        if row.package:
            run(sys.executable, "-m", "pip", "--python", python, "install", "--quiet",
                "--root-user-action=ignore", "--only-binary=:all:", "--target", ".", row.package)
        return f"{python} -S {shutil.copy(DRIVERS / 'keys.py', folder)} {row.driver}"
    if row.registry == "npm":
        run("npm", "install", "--prefix", ".", "--ignore-scripts", row.package)
        return f"node {shutil.copy(DRIVERS / 'save.mjs', folder)} {row.driver}"
    if row.registry == "go":
        for name in "keys", row.driver:
            shutil.copy(DRIVERS / f"{name}.go", folder)
        (folder / "go.mod").write_text(f"module keys\ngo 1.27\nrequire {row.package}\n")
        run("go", "build", "-mod=mod", "-o", "keys")
        return "./keys"
    if row.registry == "crates":
        (folder / "Cargo.toml").write_text(
            f'package = {{name = "keys", edition = "2024"}}\ndependencies = {{{row.package}}}\n'
            f'bin = [{{name = "keys", path = "{DRIVERS / row.driver}.rs"}}]\n')
        run("cargo", "build", "--quiet", "--release")
        return "target/release/keys"
    run("mvn", "--quiet", "dependency:copy", f"-Dartifact={row.package}", "-DoutputDirectory=.")
    jar = next(folder.glob("*.jar"))
    run("javac", "-nowarn", "-d", ".", "-cp", jar, DRIVERS / "Keys.java",
        DRIVERS / f"{row.driver}.java")
    # Otherwise each start would unpack its native library, and each kill would leave one behind.
    with zipfile.ZipFile(jar) as files:
        files.extractall(folder, [name for name in files.namelist() if name.endswith("linux64.so")])
    return ("java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Djava.library.path=. "
            f"--enable-native-access=ALL-UNNAMED -cp .:{jar.name} Keys {row.driver}")


def measure(row: Row, options: argparse.Namespace) -> bool:
    folder = options.output / re.sub(r"\W+", "-", row.package or row.driver)
    folder.mkdir(parents=True, exist_ok=True)
    line = install(row, folder, options.python)
    (folder / "installed").touch()
    store = folder / re.sub(r"\W+", "-", row.name)
    words = [options.cleave, "test", "directory", "--quiet", "--store", store, "--run",
             f"LIFE={{life}} {line} run {{data}}", "--check", f"{line} check {{data}} {{lines}}",
             *(["--setup", f"{line} setup {{data}}"] if row.setup else []), *options.words]
    began = time.monotonic()
    done = subprocess.run(words, cwd=folder, env=os.environ | row.variables, text=True,
                          capture_output=True)
    if done.returncode not in VERDICTS:
        sys.exit(f"{row.name}: {done.stdout}{done.stderr}")
    states = json.loads((store / "latest/states.json").read_text())
    findings = [f"{one['name']}: {one['cause']}: {' '.join(one['check'].get('said', '').split())}"
                for one in states["findings"]]
    found = [one for one in findings if row.signature and re.search(row.signature, one)]
    result = "found" if found else "missed" if row.signature else VERDICTS[done.returncode]
    print(f"{row.name}: {result} in {time.monotonic() - began:.0f} s, {states['states']} states")
    for one in findings:
        print(f"  {'*' if one in found else ' '} {one[:200]}")
    sys.stdout.flush()
    return result in ("found", "valid")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cleave", type=lambda path: Path(path).resolve(), help="the program")
    parser.add_argument("--only", default="", help="a regular expression for the names of rows")
    parser.add_argument("--python", default="/usr/bin/python3.11", help="the old releases need it")
    parser.add_argument("--output", type=lambda path: Path(path).resolve(),
                        help="for the releases, which it reuses, and for the results")
    end = [*sys.argv, "--"].index("--")
    options = parser.parse_args(sys.argv[1:end])
    options.words = sys.argv[end + 1:]
    options.output = options.output or Path(tempfile.mkdtemp(prefix="engine-bugs-"))
    good = True
    for group, all_rows in json.loads(Path(__file__).with_suffix(".json").read_text()).items():
        rows = [Row(**row) for row in all_rows if re.search(options.only, row["name"])]
        right = sum(measure(row, options) for row in rows)
        good = good and right == len(rows)
        if rows:
            print(f"{group}: {right} of {len(rows)}\n", flush=True)
    print(f"{os.cpu_count()} cores, load {os.getloadavg()[2]:.1f} in the last 15 minutes")
    return int(not good)


if __name__ == "__main__":
    sys.exit(main())
