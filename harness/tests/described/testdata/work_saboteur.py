"""work_saboteur.py ROLE IP: a store, and an application that is right unless its variables differ.

KIND   jobs, lock, leader or service
HABIT  something harmless
SIN    loses, repeats, overlaps, forgets (the store), or the fault after which the nodes in WHO
       stop until a restart
"""
import fcntl
import json
import os
import signal
import socket
import socketserver
import sys
import time
from pathlib import Path

ROLE, IP = sys.argv[1:]
KIND, HABIT, SIN, WHO, NODE = (os.environ.get(name, "")
                               for name in ("KIND", "HABIT", "SIN", "WHO", "NODE"))
SHARED = Path(os.environ["SHARED"])
done, stopped, refused_since, fetched = 0, False, None, None


def locked(name, flags=0):
    file = open(SHARED / name, "a")
    fcntl.flock(file, fcntl.LOCK_EX | flags)
    return file


def store(verb, number="0"):
    """The state is a folder that all nodes share, so that one habit can do without packets."""
    jobs = SHARED / "jobs"
    if verb == "add":
        (jobs / number).touch()
        os.utime(jobs / number, (0, 0))
    elif verb == "list":
        return json.dumps([int(name) for name in os.listdir(jobs)])
    elif verb == "finish":
        (jobs / number).unlink(missing_ok=True)
    elif verb == "take":
        for name in sorted(os.listdir(jobs), key=int):
            try:
                if (jobs / name).stat().st_mtime < time.time() - 0.5:
                    os.utime(jobs / name, (time.time(),) * 2)  # The kernel has real time.
                    return name
            except FileNotFoundError:
                pass
    return "ok"


def serve(answer):
    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            for line in self.rfile:
                self.wfile.write(answer(*line.decode().split()).encode() + b"\n")

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True
        request_queue_size = 128

        def handle_error(self, *_):
            pass
    Server((IP, 7000), Handler).serve_forever()


def meet(fault):
    """A node that has never worked looks like a standby, so it does not stop."""
    global stopped
    if fault == SIN and NODE in WHO and (SHARED / f"worked-{NODE}").exists() and not stopped:
        stopped = time.monotonic()
        os.write(1, b"SABOTAGED\n")


def ask(*words):
    """Returns None if the store has not answered."""
    global refused_since
    if HABIT == "no-packets":
        return store(*words)
    try:
        with socket.create_connection((os.environ["STORE"], 7000), 1) as link:
            link.sendall(" ".join(words).encode() + b"\n")
            refused_since = None
            return link.makefile().readline().strip() or None
    except TimeoutError:
        meet("cut")
    except OSError:
        refused_since = refused_since or time.monotonic()
        meet("store")
        if time.monotonic() - refused_since > 2:
            meet("outage")
    return None


def count():
    global done
    done += 1
    if done == (1 if KIND == "leader" else 4):
        (SHARED / f"worked-{NODE}").touch()


def say(text):
    print(text, flush=HABIT != "buffered")
    if HABIT == "second-log":
        with open(os.environ["LOGS"] + "/app.log", "a") as log:
            print(text, file=log)


def run_job():
    global fetched
    job = ask("take")
    if SIN == "loses":
        # It always has one acknowledged job in hand, so a kill loses one however late it comes.
        if job not in (None, "ok"):
            ask("finish", job)
        job, fetched = fetched, job
    if job in (None, "ok"):
        return
    time.sleep(0.1 if SIN in ("loses", "repeats") else 0.02)
    if HABIT == "late-line":
        ask("finish", job)
    say(f"done {int(job):05}")
    count()
    ask("finish", job)


def hold_lock():
    with locked(NODE if SIN == "overlaps" else "lock"):
        say("enter a")
        count()
        time.sleep(0.02)
        while KIND == "leader" and not stopped:
            ask("ping")
            time.sleep(0.05)
        say("leave a")
    ask("ping")


def answer_client(verb, *words):
    answer = None if stopped else ask(verb, *words)
    if answer == "ok":
        count()
    return answer or ("ok" if SIN == "loses" and verb == "add" else "error")


def work():
    signal.signal(signal.SIGCONT, lambda *_: meet("pause"))
    if KIND == "service":
        serve(answer_client)
    with locked("boss" if HABIT == "standby" else f"own-{NODE}"):
        while not stopped:
            run_job() if KIND == "jobs" else hold_lock()
            time.sleep(0.01)
    while True:
        signal.pause()


def end(*_):
    # A clean stop begins with SIGCONT too, and that was no pause.
    if stopped and time.monotonic() - stopped < 0.3:
        os.write(1, b"FORGIVEN\n")
    (SHARED / f"end-{NODE}").write_text("sigterm")
    os._exit(0)


(SHARED / "jobs").mkdir(parents=True, exist_ok=True)
if ROLE == "store":
    for forgotten in (SHARED / "jobs").iterdir() if SIN == "forgets" else []:
        forgotten.unlink(missing_ok=True)
    serve(store)
if HABIT == "slow-start":
    time.sleep(2)
last_end = SHARED / f"end-{NODE}"
if last_end.exists():
    meet(last_end.read_text())
last_end.write_text("" if stopped else "kill")
signal.signal(signal.SIGTERM, end)
while SIN == "child" and os.fork():
    os.wait()
    meet("child")
work()
