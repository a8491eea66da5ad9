"""Small runs. Each check of a run passes in one of them and, if it can, fails in another."""
from recorder_test import NODES, SECOND, Run


def sound(**options):
    return Run(**options).mark("leader", node="n1").works()


def described(run, **description):
    return run.record(target={"name": "toy", "description": description})


def failover(seconds=0.5, **options):
    run = sound(nemesis=["partition"], **options).works(["n1"], 10).isolate("n1")
    run.fails(seconds, f="write").mark("leader", node="n2")
    return run.works(["n2"]).stop("partition").works()


def locks(token):
    run = Run("lock").mark("leader", node="n1")

    def turns(node, count):
        for _ in range(count):
            acquire(node)
            release(node, run.events[-1]["process"])

    def acquire(node):
        run.op(node, "acquire", "k", None, run.number if token else None)

    def release(node, holder):
        run.op(node, "release", "k", None).wait(0.05)
        run.events[-1]["process"] = run.events[-2]["process"] = holder

    turns("n1", 10)
    run.isolate("n1")
    turns("n2", 5)
    run.stop("partition")
    acquire("n1")
    holder = run.events[-1]["process"]
    run.isolate("n1").fails(14, ["n2"], "conflict", "acquire").stop("partition")
    release("n1", holder)
    return run.end([])


def swaps(error=None):
    run = sound()
    for turn in range(4):
        run.op("n1", "cas", "c", [-1, -2], outcome="fail", error="mismatch")
        run.write("n1", "c", 2 * turn)
        run.op("n1", "cas", "c", [2 * turn, 2 * turn + 1], outcome="fail" if error else "ok",
               **({"error": error} if error else {}))
    return run.end()


def given_up(f, value, later):
    run = sound().write("n1", "g", 1)
    run.op("n1", f, "g", value, outcome="info", error="next-read-decides")
    return run.read("n2", "g", 1).read("n3", "g", later).end()


def ends_with(answers, run=None, wait=6):
    run = (run or sound()).write("n1", "w", 1).end().wait(wait)
    for node, answer in zip(NODES, answers):
        run.read(node, "w", answer)
    return run


def lagging(seconds):
    run = sound(consistency="eventual", max_lag=SECOND).write("n1", "w", 1)
    for _ in range(10):
        run.wait(seconds / 10).read("n2", "w", None)
    return run.read("n2", "w", 1).read("n3", "w", 1).end()


def terms(*leaders):
    run = sound()
    for node, term in leaders:
        run.mark("term", {"from": "facts[0]"}, node=node, term=term, leads=True)
    return run.end()


def positions(*hashes):
    return sound().end().file("facts.jsonl", *(
        {"node": node, "life": 1, "position": {"applied": 7}, "values": {"hash": value}, "time": 5}
        for node, value in zip(NODES, hashes)))


def rule(applied):
    return sound().end().file(
        "facts.jsonl", {"rules-of": "f", "always": [{"rule": "applied <= last"}]},
        {"node": "n1", "source": "f", "life": 1, "state": {"applied": applied, "last": 5}})


def synced_keys():
    run, lines = sound(), []
    for number in range(1_200_000_000, 1_200_000_006):
        lines += [f"{run.time + 2} {step} {number} journal" for step in "ws"]
        run.write("n1", f"k{number}", 1)
    return run.end().file("nodes/n1/keys.txt", *lines).file("nodes/n2/keys.txt", *lines)


def storm(shape, served):
    run = sound(nemesis=[f"storm:{shape}"]).start("storm", NODES, shape=shape).works()
    return run.stop("storm", {"rounds": 5, "served": served}).end()


def scheduled(**keys):
    steps = [{"at": at, "f": f} for at, f in enumerate(["start-kill", "stop-kill", "start-kill"])]
    run = sound(nemesis=["kill"], schedule="faults.json").fault("kill", ["n1"]).works()
    return run.end().file("requested-schedule.json", {"faults": steps, **keys})


def beside(outcome):
    request = {"process": 0, "f": "request", "value": {"scope": "a", "kind": "set", "text": "a"}}
    return sound().end().file("beside.jsonl", request | {"type": "invoke"},
                              request | {"type": outcome})


def only_requests():
    run = Run("api", consistency="")
    for _ in range(12):
        run.op("n1", "request", "a", {"scope": "a", "kind": "set", "text": "set a"})
    return run.end([]).file("workload.json", {"version": 1, "file": "api.py", "check": "requests"})


def asserts(news, **more):
    run = sound().mark("assertion", kind="Reachable", news="declared", id="far", node="n1")
    return run.mark("assertion", kind="Always", news=news, id="rule", node="n2", **more).end()


def cut_final():
    run = sound().end().record(recovery={"waited": 0, "keys": 2, "keys_read": 1})
    return run.file("workload.json", {"version": 1, "file": "own.py", "check": "linearizable"})


def stale_replica(seconds):
    """The recovery time is ten seconds."""
    run = sound(consistency="serializable").write("n1", "w", 1).end().wait(seconds)
    return run.read("n1", "w", 1).read("n2", "w", 1).read("n3", "w", None)


def forming(from_start):
    run = Run(nemesis=["partition"]).isolate("n1").fails(1).stop("partition").works().end()
    run.events[0]["value"]["faults-from-start"] = from_start
    return run


def stuck():
    run = sound(nemesis=["kill", "pause"]).fault("pause", ["n2"]).works().fault("kill", NODES)
    run.fails(2).fault("pause", ["n1"]).fails(2).end([])
    return run.record(recovery={"waited": 10 * SECOND, "missing": dict.fromkeys(NODES, "503")})


def keys_out_of_order():
    run = Run("monotonic", consistency="")
    for value in range(12):
        run.op("n1", "add", None, None, value)
    rows = [{"val": value, "sts": 20 - value, "proc": 0, "node": "n1", "tb": 0}
            for value in reversed(range(12))]
    return described(run.end([]).read("n1", None, rows), unordered_keys="it caches its keys")


def missing_fault(required):
    return sound().end().record(missing_faults=[
        {"fault": "power-loss", "cause": "this machine lacks FUSE", "required": required}])


def faster(unreached):
    run = sound().mark("time-rate", {"rate": 100, "lead-ms": 0}).works()
    return run.mark("time-rate", {"rate": 1, "lead-ms": 99_000}).mark(
        "time-proof", effective=not unreached, unreached=unreached).end()


def small_runs():
    old_files = "nodes/n1/private-files.json", {"beside-old-files": ["log"]}
    response = {"field": "client.register.write", "of-client": True, "grade": "ok", "count": 6}
    agreement = {"passed": ["the replicas agree"], "judged_data": True}
    difference = {"name": "diverged", "explanation": "The data of n2 differs.", "nodes": ["n2"]}
    no_dump = {"ending": "unfinished", "subject": "the data of n3", "cause": "its dump failed"}
    point = {"point": "sync", "place": "n1 was killed before `sync`"}
    return {
        "sound": sound().end(),
        "stale-read": sound().stale_read("n2").end(),
        "slow-stale-read": sound().stale_read("n2", takes=3.6).end(),
        "found-only-online": sound().end().record(violation="stale-read at event 3"),
        "cached-keys": keys_out_of_order(),
        "no-time-to-converge": ends_with([1, 1, None], sound(consistency="eventual")),
        "never-converged": ends_with([1, 1, None], sound(consistency="eventual"), 11),
        "stuck": stuck(),
        "stood-still": sound().fault("kill", NODES).fails(14).fault("kill", NODES).works().end(),
        "out-of-reach": sound(running=True).fails(14).works().end(),
        "may-stay-down": sound().fails(14).mark("may-stay-down").works().end(),
        "not-healed": sound().end().record(recovery={
            "waited": SECOND, "missing": {"n2": "503"}, "excuses": ["pause was not healed"]}),
        "environment-failed": sound().end().record(error="no space", error_cause="environment"),
        "interrupted": sound().end().record(interrupted=True),
        "torn-value": sound().read("n1", "k", {"torn-value": "parts of 1 and 3"}).end(),
        "lost-key": ends_with([None] * 3),
        "one-replica-lacks": ends_with([1, None, 1], wait=11),
        "one-replica-may-lag": ends_with([1, None, 1], wait=1),
        "given-up-write": given_up("write", 2, 1),
        "revived-write": given_up("write", 2, 2),
        "revived-cas": given_up("cas", [1, 2], 2),
        "exit-by-design": sound().crash("n2", "design").works().end(),
        "crash": sound().crash("n2").end(),
        "assertion-held": asserts("held"),
        "assertion-failed": asserts("failed"),
        "assertion-excused": asserts("failed", excuse="damage"),
        "killed-from-outside": sound().crash("n2", "outside").end(),
        "unclean-stop": sound().end().mark("unclean-stop", {"limit-ms": 2000}, node="n1"),
        "slow-join": sound().mark("action", {"timed-out": True}, step="join", members=NODES).end(),
        "never-joined": sound().start("storm", NODES).works().stop(
            "storm", {"never-joined": "n3", "last-answer": "no"}).end(),
        "groups": Run().mark("group", name="a", members=NODES, leader="n1").mark(
            "group", name="b", members=NODES, leader="n2").works().fault("kill", ["n1"]).end(),
        "storm": storm("leaders", 5),
        "storm-without-service": storm("leaders", 0),
        "storm-without-snapshots": storm("snapshots", 5),
        "failover": failover().end(),
        "slow-failover": failover(3, max_rto=SECOND).end(),
        "stalled-failover": failover().isolate("n1").fails(14, f="write").stop(
            "partition").works().end(),
        "fixed-primary": sound().isolate("n1").fails(14, f="write").stop("partition").works().end(),
        "held-lock": locks(True),
        "lock-without-tokens": locks(False),
        "cas": swaps(),
        "cas-never-ok": swaps("status-501"),
        "terms": terms(("n1", 1), ("n2", 2)),
        "two-leaders": terms(("n1", 1), ("n2", 1)),
        "same-states": positions(1, 1, 1),
        "different-states": positions(1, 1, 2),
        "rule-kept": rule(5),
        "rule-broken": rule(6),
        "crash-point": sound().fault("crash-point", ["n1"], point).works().end(),
        "synced-keys": synced_keys(),
        "power-loss": sound(nemesis=["power-loss"]).fault("power-loss", NODES).works().end(),
        "log-stall": sound().mark("log-stall", node="n1", line="elected", ms=5).end(),
        "audit": sound().end().record(audit=agreement),
        "audit-differs": sound().end().record(audit={"findings": [difference]}),
        "audit-unfinished": sound().end().record(audit={"unchecked": [no_dump]}),
        "repair": sound().end().mark("repaired", before={}, after={}),
        "repair-failed": sound().end().mark("repaired", failure="it exited with 1", tried=True),
        "damaged-node": sound().start("damage", ["n2"]).works().stop(
            "damage", {"lasting": ["n2"]}).end(),
        "short-lag": lagging(0.1),
        "long-lag": lagging(3),
        "idle-wait": sound().mark("schedule", waited="no snapshot came").end(),
        "needed-wait": sound().mark("schedule", waited="no snapshot came", needed=True).end(),
        "recorded-step-missing": scheduled(nodes=3),
        "written-step-missing": scheduled(),
        "cut-while-forming": forming(True),
        "cut-too-early": forming(False),
        "refused-sequence": sound().mark("sequence", played="crash-in-action").end(),
        "requests-beside": beside("ok"),
        "requests-beside-fail": beside("fail"),
        "refused-function": described(sound().end(), refused_by_server={"functions": ["cas"]}),
        "unsent-function": sound(workload="register-delete").end(),
        "responses": sound().end().file("responses.json", {"kinds": [response]}),
        "responses-damaged": sound().end().file("responses.json", "{"),
        "impossible-fault": missing_fault(False),
        "required-fault": missing_fault(True),
        "leader-missed": sound().fault("kill", ["n2"], **{"instead-of": "leader"}).works().end(),
        "cut-final": cut_final(),
        "replica-may-still-lag": stale_replica(7),
        "replica-has-stopped": stale_replica(11),
        "nothing-judges-data": only_requests(),
        "unread-nodes": sound().end(["n1"]),
        "inseparable-servers": described(sound().end(), inseparable_ports=[7001, 7002]),
        "old-files": sound().end().file(*old_files),
        "old-data": Run().read("n1", "old", 777).works().end().file(*old_files),
        "changed-build": sound().stale_read("n2").end().record(
            target={"build": {"changed": "kv.py has changed"}}),
        "faster-time": faster([]),
        "unreached-program": faster(["cron on n2"]),
        "harmless-call": sound().end().unmodelled_call("n1"),
        "doubted-node": sound().stale_read("n2").end().unmodelled_call("n2"),
        "doubted-leader": sound().stale_read("n2").end().unmodelled_call("n1"),
    }
