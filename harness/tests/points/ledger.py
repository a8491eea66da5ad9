"""ledger.py IP BUG TIMER: a set with a log, snapshots and a header, for the tests of crash points.

BUG is none, rename-before-sync or two-writes. Both bugs are a single misplaced system call.
two-writes-once-read waits until an add has been read back, so that its run has something to judge.
If TIMER is on, a signal arrives every millisecond. Python repeats no rename after an EINTR.
"""
import json
import os
import signal
import socket
import sys

ADDS_PER_SNAPSHOT = 5


class Ledger:
    """The file `head` names a generation twice. It has a snapshot, and a log of later adds."""

    def __init__(self, bug: str) -> None:
        self.bug = bug
        self.folder = os.open(".", os.O_RDONLY)
        self.elements: list[int] = []
        self.has_added = False
        self.generation = 0
        self.head = os.open("head", os.O_RDWR | os.O_CREAT)
        head = os.pread(self.head, 16, 0)
        if head[:8] != head[8:]:
            sys.exit("the header is torn")
        if head:
            self.generation = int(head[:8])
            with open(f"snapshot.{self.generation}") as snapshot:
                self.elements = json.load(snapshot)
            with open(f"log.{self.generation}") as log:
                self.elements += [int(line) for line in log
                                  if line.endswith("\n") and "\0" not in line]
        self.log = -1
        self.save()

    def save(self) -> None:
        """Begins the next generation."""
        old, new = self.generation, self.generation + 1
        snapshot = os.open("snapshot.tmp", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
        os.write(snapshot, json.dumps(self.elements).encode())
        if self.bug != "rename-before-sync":
            os.fsync(snapshot)
        if os.path.exists(f"snapshot.{new}"):
            os.unlink(f"snapshot.{new}")
        os.rename("snapshot.tmp", f"snapshot.{new}")
        log = os.open(f"log.{new}", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
        os.fsync(self.folder)
        if self.bug == "two-writes":
            os.pwrite(self.head, b"%08d" % new, 0)
            os.pwrite(self.head, b"%08d" % new, 8)
        else:
            os.pwrite(self.head, b"%08d" % new * 2, 0)
        os.fsync(self.head)
        if self.bug == "rename-before-sync":
            os.fsync(snapshot)
        os.close(snapshot)
        if old > 0:
            os.unlink(f"snapshot.{old}")
            os.unlink(f"log.{old}")
        if self.log >= 0:
            os.close(self.log)
        self.generation, self.log = new, log

    def add(self, element: int) -> None:
        line = b"%d\n" % element
        while line:
            line = line[os.write(self.log, line):]
        os.fsync(self.log)
        self.elements.append(element)
        self.has_added = True
        if len(self.elements) % ADDS_PER_SNAPSHOT == 0:
            self.save()

    def read(self) -> list[int]:
        if self.has_added:
            self.bug = self.bug.removesuffix("-once-read")
        return self.elements


def main() -> None:
    ledger = Ledger(sys.argv[2])
    listener = socket.create_server((sys.argv[1], 7000))
    if sys.argv[3:] == ["on"]:
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.setitimer(signal.ITIMER_REAL, 0.001, 0.001)
    while True:
        with listener.accept()[0] as client:
            try:
                line = client.makefile().readline()
                if not line:
                    continue
                request = json.loads(line)
                answer = {"id": request["id"], "type": "ok"}
                if request["f"] == "add":
                    ledger.add(request["value"])
                else:
                    answer["value"] = ledger.read()
                client.sendall(json.dumps(answer).encode() + b"\n")
            except ConnectionError:
                continue


main()
