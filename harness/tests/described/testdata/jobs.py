"""jobs.py ROLE HOST [MISTAKE]: a broker, its workers and a payment service, for a stack.

The broker keeps its jobs in memory, and gives a job out again half a second after it was taken. A
"patient" one does so after an hour.
"""
import fcntl
import json
import os
import sys
import threading
import time

from toy_http import listen, request

ROLE, HOST, MISTAKE = (sys.argv[1:] + [""])[:3]
LEASE = 3600 if MISTAKE == "patient" else 0.5
jobs, charges, guard = {}, [], threading.Lock()


def ask(path):
    # In faster time, a worker with the short timeout exits.
    timeout = 3600 if MISTAKE == "no-commit" else 1
    host, port = os.environ["BROKER"].removeprefix("http://").split(":")
    return json.loads(request((host, int(port)), "GET", path, timeout=timeout)[1])


def broker(verb, number):
    if verb == "put":
        jobs[number] = 0
    elif verb == "done":
        jobs.pop(number, None)
    elif verb == "take":
        free = [job for job, until in jobs.items() if until < time.monotonic()]
        if free:
            jobs[free[0]] = time.monotonic() + LEASE
        return free[:1]
    elif verb == "count":
        return len(charges)
    elif verb == "charge" or (verb == "once" and number not in charges):
        charges.append(number)
    return charges


def service(verb, number):
    if verb == "pay":
        ask(f"/{'charge' if MISTAKE == 'no-key' else 'once'}/{number}")
        # The first instance dies between the charge and its answer.
        if number >= 10 and HOST == os.environ["SERVICES"].split(",")[0]:
            os._exit(1)
    return ask("/charges")


def answer(_method, path, _body):
    verb, _, number = path[1:].partition("/")
    with guard:
        return 200, json.dumps({"broker": broker, "service": service}[ROLE](verb, int(number or 0)))


def work():
    for job in ask("/take"):
        if MISTAKE == "skips" and job == 3:
            ask(f"/done/{job}")
            continue
        time.sleep(0.1)
        if MISTAKE == "forgets" and job == 1 and ask("/charge/1").count(1) == 1:
            continue
        print("done job", job)
        if MISTAKE == "no-commit" and job == 1 and ask("/charge/1").count(1) == 1:
            continue
        if MISTAKE == "repeats-late" and job == 0:
            threading.Timer(3, print, ["done job 0"]).start()
        ask(f"/done/{job}")
    time.sleep(0.01)


def hold():
    """All nodes share the machine's files, so this lock is right, and changes hands at once."""
    with open(os.environ["LOCK"], "a") as file:
        if MISTAKE != "no-lock":
            fcntl.flock(file, fcntl.LOCK_EX)
        print("enter a")
        time.sleep(0.1 if MISTAKE else int.from_bytes(os.urandom(1), "big") % 4 / 1000)
        print("leave a")


if ROLE in ("broker", "service"):
    listen((HOST, 8000), answer).serve_forever()
if "UP" in os.environ:
    open(os.environ["UP"], "w").close()
while True:
    {"worker": work, "holder": hold}[ROLE]()
