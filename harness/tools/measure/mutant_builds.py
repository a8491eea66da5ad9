"""The libraries that mutants.py measures on, their mutants, and how a store is built with one."""
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Iterator

TARGETS = Path(__file__).resolve().parents[3] / "targets"
GO_PATH = Path("/usr/share/gocode")
TOOK_EFFECT = "the mutant took effect"  # in the log of a server in Go


@dataclass(frozen=True)
class Library:
    target: str
    folder: Path
    functions: dict[str, str]  # of each file
    storing: str  # a pattern for a call
    boring: str  # a pattern for lines that only handle errors or options
    program: str = ""  # of a library in Go
    definition: str = r"func (?:\(.*?\) )?(\w+)"  # the line that begins a function
    condition: str = r".*\bif (?:.*; )?(.*) \{$"
    settings: tuple[str, ...] = ()
    avoid: tuple[str, ...] = ()  # options of the search, for the library's own bugs


HASHICORP = Library(
    "hashicorp-raft", GO_PATH / "src/github.com/hashicorp/raft",
    {"raft.go": "runCandidate checkLeaderLease dispatchLogs processLogs appendEntries requestVote "
                "installSnapshot electSelf persistVote setCurrentTerm",
     "replication.go": "replicateTo sendLatestSnapshot pipelineDecode setPreviousLog "
                       "updateLastAppended",
     "commitment.go": "match recalculate",
     "snapshot.go": "takeSnapshot compactLogs",
     "file_snapshot.go": "Close finalize writeMeta"},
    storing=r"[\w.]+\.(Sync|persistVote|SetUint64|StoreLogs|DeleteRange)\(.*?\)(?=;|$)",
    boring=r"[eE]rr [!=]= |[pP]rotocolVersion|runtime\.GOOS",
    program="hashicorp-raft-store")
ETCD = Library(
    "etcd", GO_PATH / "src/go.etcd.io/etcd",
    {"raft/raft.go": "maybeSendAppend advance reset campaign Step stepLeader stepCandidate "
                     "handleAppendEntries handleSnapshot restore",
     "raft/log.go": "maybeAppend findConflict nextEnts commitTo maybeCommit",
     "raft/log_unstable.go": "maybeTerm stableTo stableSnapTo",
     "raft/node.go": "newReady",
     "raft/tracker/progress.go": "BecomeProbe MaybeUpdate MaybeDecrTo",
     "wal/wal.go": "ReadAll ValidSnapshotEntries sync saveState Save SaveSnapshot",
     "wal/decoder.go": "decodeRecord isTornEntry",
     "etcdserver/raft.go": "start restartNode",
     "etcdserver/storage.go": "SaveSnap readWAL",
     "etcdserver/backend.go": "recoverSnapshotBackend",
     "etcdserver/api/snap/db.go": "SaveDBFrom",
     "etcdserver/server.go": "applySnapshot applyEntries apply applyEntryNormal snapshot",
     "mvcc/kvstore.go": "updateCompactRev restore restoreIntoIndex restoreChunk saveIndex"},
    storing=r"(?:\w+(?:\(\))?\.)+(Fsync|Fdatasync|[sS]ync|flush|Save|SaveSnap|SaveSnapshot"
            r"|saveState|ApplySnapshot|SetHardState|Append|Commit|ForceCommit|UnsafePut|Restore"
            r"|setConsistentIndex)\(.*?\)(?=;|$)",
    boring=r"[eE]rr\w? [!=]= nil|lg [!=]= nil|[pP]reVote|PreCandidate|PreElection|[lL]earner|took",
    program="etcd")
PYSYNCOBJ = Library(
    "pysyncobj", Path("/usr/lib/python3/dist-packages/pysyncobj"),
    {"syncobj.py": "_onTick __applyLogEntries __onMessageReceived __onBecomeLeader "
                   "__sendAppendEntries"},
    definition=r"    def (\w+)", condition=r"\s*(?:el)?if (.*):$",
    storing=r"self\.(__raftLog\.(add|clear)|__deleteEntries\w+)\(.*\)$",
    boring=r"__conf\.|[cC]lusterChange|transmission|[sS]erializ|Dump|message\['type'\] == '\w+':",
    # The library neither syncs its log nor stores its votes, and its snapshots lose writes.
    avoid=("--avoid", "kill,disk"),
    settings=("--set", "snapshot_every=100000000", "--set", "reconnect=0.5"))
LIBRARIES = {library.target: library for library in (HASHICORP, PYSYNCOBJ, ETCD)}

# Each changed package gets this file. Cleave passes no variables on to servers, so the name of the
# mutant lies in a file beside the program.
GO_SWITCH = """
import ("os"; "sync")

var mutantLogged sync.Once
var mutantName = func() string {
    program, _ := os.Executable()
    name, _ := os.ReadFile(program + ".mutant")
    return string(name)
}()

func mutantActs(name string) bool {
    if name != mutantName { return false }
    mutantLogged.Do(func() { println("%s") })
    return true
}

func mutantCondition(negated, never string, value bool) bool {
    return value != (mutantActs(negated) || value && mutantActs(never))
}
""".replace("%s", TOOK_EFFECT)


class Change(Enum):
    """The values are the forms in Python."""
    NEGATED = "not ({})"
    FALSE = "False and ({})"
    DROPPED = "None"


@dataclass(frozen=True)
class Site:
    """A condition or a call, with the text around it in its line."""
    file: str
    line: int
    before: str
    code: str
    after: str
    changes: tuple[Change, ...]

    def name(self, change: Change) -> str:
        return f"{self.file}:{self.line}:{change.name.lower()}"


@dataclass(frozen=True)
class Mutant:
    site: Site
    change: Change

    def __str__(self) -> str:
        return f"{self.site.name(self.change)} {self.site.code}"


def sites_of(library: Library) -> Iterator[Site]:
    for file, functions in library.functions.items():
        function = ""
        for number, line in enumerate((library.folder / file).read_text().split("\n"), 1):
            if definition := re.match(library.definition, line):
                function = definition[1]
            if function not in functions.split() or line.strip().startswith(("//", "#")):
                continue
            condition = re.match(library.condition, line)
            if call := re.search(library.storing, line):
                yield Site(file, number, line[:call.start()], call[0], line[call.end():],
                           (Change.DROPPED,))
            elif condition and not re.search(library.boring, line):
                yield Site(file, number, line[:condition.start(1)], condition[1],
                           line[condition.end(1):], (Change.NEGATED, Change.FALSE))


def mutants_of(library: Library) -> list[Mutant]:
    return [Mutant(site, change) for site in sites_of(library) for change in site.changes]


def rewrite(copy: Path, site: Site, code: str) -> None:
    lines = (copy / site.file).read_text().split("\n")
    lines[site.line - 1] = site.before + code + site.after
    (copy / site.file).write_text("\n".join(lines))


def behind_switch(site: Site) -> str:
    names = ", ".join(f'"{site.name(change)}"' for change in site.changes)
    if Change.DROPPED not in site.changes:
        return f"mutantCondition({names}, {site.code})"
    if site.before.isspace():
        return f"if !mutantActs({names}) {{ {site.code} }}"
    return f"func() error {{ if mutantActs({names}) {{ return nil }}; return {site.code} }}()"


def build_all_mutants(library: Library, build: Path) -> None:
    """Builds one program with every mutant of a library in Go, unless `build` has it already."""
    if not library.program or (build / "bin" / library.program).exists():
        return
    copy = build / library.folder.relative_to(GO_PATH)
    shutil.copytree(library.folder, copy, dirs_exist_ok=True, ignore_dangling_symlinks=True)
    for site in sites_of(library):
        rewrite(copy, site, behind_switch(site))
    for package in {(copy / file).parent for file in library.functions}:
        (package / "mutant.go").write_text(f"package {package.name}\n{GO_SWITCH}")
    main = "go.etcd.io/etcd" if library is ETCD else str(TARGETS / library.target / "server.go")
    subprocess.run(["go", "build", "-o", str(build / "bin" / library.program), main], check=True,
                   env=os.environ | {"GOPATH": f"{build}:{GO_PATH}", "GO111MODULE": "off",
                                     "CGO_ENABLED": "0"})


def make_store(library: Library, mutant: Mutant | None, build: Path, folder: Path) -> list[str]:
    """Returns the arguments that name the store. Without a mutant, the library is unchanged."""
    folder.mkdir()
    if library.program:
        os.link(build / "bin" / library.program, folder / library.program)
        if mutant:
            (folder / f"{library.program}.mutant").write_text(mutant.site.name(mutant.change))
        return [library.target, "--bin", str(folder)]
    for target in (library.target, HASHICORP.target):  # They share their client.
        shutil.copytree(TARGETS / target, folder / target)
    copy = folder / library.target / library.folder.name
    shutil.copytree(library.folder, copy)
    if mutant:
        rewrite(copy, mutant.site, mutant.change.value.format(mutant.site.code))
    return [str(folder / library.target / f"{library.target}.json"), *library.settings]
