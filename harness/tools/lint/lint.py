"""lint.py BUILD [PATH…]: lints the files that are new since the first release.

BUILD is a configured build directory without unity builds. Older files are exempt, also when moved.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

RELEASE = "cab8b02"
UNFORMATTED = "04b3f4df"  # clang-format would change some of the files that this commit has.
HERE = Path(__file__).resolve().parent
CLANG = 22
ESLINT = ["eslint@10.17.0", "@eslint/js@10.0.1", "globals@17.16.0"]

Command = list[str]


def git(*arguments: str) -> list[str]:
    return subprocess.check_output(["git", *arguments], text=True).splitlines()


def new_files(release: str) -> list[Path]:
    old = set(git("ls-tree", "-r", "--name-only", release))
    renames = ["-M", "--diff-filter=R", "--name-status"]
    # Commit by commit, because a file may be rewritten after its move.
    log = git("log", "--reverse", "--topo-order", "--format=", *renames, f"{release}..")
    for line in filter(None, log + git("diff", *renames, "HEAD")):
        _, before, after = line.split("\t")
        if before in old:
            old.add(after)
    present = set(git("ls-files", "--cached", "--others", "--exclude-standard"))
    return [Path(name) for name in sorted(present - old) if Path(name).is_file()]


def compile_flags(build: Path) -> list[str]:
    """The definitions and include paths of all libraries together."""
    flags: dict[str, None] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"].replace("-isystem ", "-isystem"))
        flags.update((word, None) for word in words if word.startswith(("-D", "-I", "-isystem")))
    return ["-std=c++23", "-w", *flags]


def unit_of(file: Path) -> str:
    """Files of one library are linted as one unit, because their headers take most of the time."""
    if file.stem.endswith(("main", "_fuzz", "_bench")):
        return str(file)
    library = next(folder for folder in file.parents if (folder / "CMakeLists.txt").exists())
    return f"{library}_test" if file.stem.endswith("_test") else str(library)


def precompiled_headers(units: dict[str, list[Path]], build: Path) -> dict[str, Path]:
    """Precompiles for each unit the header that its library uses in the build."""
    used = {Path(entry["file"]): match[1]
            for entry in json.loads((build / "compile_commands.json").read_text())
            if (match := re.search(r"cleave_(pch_\w+)\.dir", entry["command"]))}
    names = {unit: next((used[file] for file in members if file in used), "pch_core")
             for unit, members in units.items()}
    compiler = [f"clang++-{CLANG}", *compile_flags(build), "-fpch-instantiate-templates"]
    # Ninja keeps each header until its command, or a file that it has read, changes.
    folder = build.resolve() / "pch"
    folder.mkdir(exist_ok=True)
    command = f"{shlex.join(compiler)} -xc++-header {shlex.quote(str(HERE.parents[1]))}/cmake/"
    (folder / "build.ninja").write_text(
        f"rule pch\n  command = {command.replace('$', '$$')}$name.h -o $out -MD -MF $out.d\n"
        "  depfile = $out.d\n"
        + "".join(f"build {name}.pch: pch\n  name = {name}\n" for name in set(names.values())))
    headers = {unit: folder / f"{name}.pch" for unit, name in names.items()}
    # A package's new headers can be older than the precompiled ones, so only clang notices them.
    for header in set(headers.values()):
        if subprocess.run([*compiler, "-verify-pch", header], capture_output=True).returncode != 0:
            header.unlink(missing_ok=True)
    if not passes(["ninja", "-C", str(folder)]):
        sys.exit("cleave: clang cannot compile the precompiled headers")
    return headers


def clang_tidy(files: list[Path], build: Path) -> list[Command]:
    units: dict[str, list[Path]] = defaultdict(list)
    for file in files:
        units[unit_of(file)].append(file.resolve())
    flags = compile_flags(build)
    headers = precompiled_headers(units, build)
    commands = []
    for name, members in units.items():
        unit = build / (name.replace("/", "_") + ".cc")
        unit.write_text("".join(f'#include "{member}"\n' for member in members))
        only = "|".join(re.escape(str(member)) for member in members)
        lines = json.dumps([{"name": str(member)} for member in members])
        commands.append([f"clang-tidy-{CLANG}", "--quiet", f"--config-file={HERE}/clang-tidy.yaml",
                         f"--header-filter={only}", f"--line-filter={lines}", str(unit), "--",
                         *flags, "-include-pch", str(headers[name])])
    return commands


def clang_format(files: list[Path], _: Path) -> list[Command]:
    newer = sorted({*files} & {*new_files(UNFORMATTED)})
    return [[f"clang-format-{CLANG}", "--dry-run", "--Werror", *map(str, newer)]] if newer else []


def shellcheck(files: list[Path], _: Path) -> list[Command]:
    return [["shellcheck", *map(str, files)]]


def flake8_and_mypy(files: list[Path], build: Path) -> list[Command]:
    # The drivers of stores are not installed, or have no types. --ignore-missing-imports would
    # still fail for those whose types are a package of their own, such as redis.
    mypy = ["env", "MYPYPATH=targets/clients", "mypy", "--strict", "--disable-error-code=import",
            "--follow-imports=silent"]
    sources = [file for file in files
               if not file.stem.endswith("_test") and not {"testing", "testdata"} & {*file.parts}]
    # Several folders have modules of one name, which would replace each other in a common cache.
    return [["flake8", "--max-line-length=100", *map(str, files)],
            *([*mypy, f"--cache-dir={build}/mypy/{file.parent}", str(file)] for file in sources)]


def eslint(files: list[Path], build: Path) -> list[Command]:
    subprocess.check_call(["npm", "install", "--silent", "--no-audit", "--prefix", build, *ESLINT])
    modules = build / "node_modules"
    return [["env", f"NODE_PATH={modules}", f"{modules}/.bin/eslint", "--config",
             f"{HERE}/eslint.config.js", *map(str, files)]]


def formatter(name: str, command: Command) -> list[Command]:
    """The tests that build Go and Rust run `go vet`, and make rustc's warnings errors."""
    if shutil.which(name) is None:
        print(f"cleave: some files are not linted, because there is no {name}")
        return []
    return [command]


def gofmt(files: list[Path], _: Path) -> list[Command]:
    return formatter("gofmt", ["sh", "-c", 'd=$(gofmt -d "$@") && echo "$d" && [ -z "$d" ]', "-",
                               *map(str, files)])


def rustfmt(files: list[Path], _: Path) -> list[Command]:
    # From its input, rustfmt does not look for the modules that a file names.
    each = 'for f; do rustfmt --edition 2024 <"$f" | diff -u "$f" - || exit 1; done'
    return formatter("rustfmt", ["sh", "-c", each, "-", *map(str, files)])


LINTERS = [({".cc", ".h"}, clang_tidy), ({".sh", ".bash", ".sbatch"}, shellcheck),
           ({".py"}, flake8_and_mypy), ({".js", ".mjs"}, eslint), ({".go"}, gofmt),
           ({".rs"}, rustfmt), ({".cc", ".h"}, clang_format)]


def passes(command: Command) -> bool:
    result = subprocess.run(command, capture_output=True, text=True)
    if result.returncode != 0:
        print(result.stdout + result.stderr, flush=True)
    return result.returncode == 0


def failures(commands: list[Command]) -> int:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(passes, commands)).count(False)


def main(build: Path, paths: list[str]) -> int:
    if subprocess.call(["git", "cat-file", "-e", RELEASE]) != 0:
        sys.exit("cleave: lint needs the history of the repository: git fetch --unshallow")
    files = [file for file in new_files(RELEASE) if any(map(file.is_relative_to, paths or ["."]))]
    commands = []
    for suffixes, linter in LINTERS:
        if chosen := [file for file in files if file.suffix in suffixes]:
            commands += linter(chosen, build)
    failed = failures(commands)
    print(f"cleave: lint of {len(files)} new files: {failed} of {len(commands)} commands failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
