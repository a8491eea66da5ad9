"""fault_rows_test.py CLEAVE CLASS: faults keep their meaning in every spelling and company."""
import json
import re
import sys

from described_test import HERE, Case

from scripted_test import run_and_report

URL = "http://{ip}:{port}"
LOAD = ["--workload", "set", "--concurrency", "3", "--rate", "100", "--seed", "1"]
UPGRADE = ["--upgrade", "--set unused=2"]
PROBE = {"leader": {"url": URL + "/status", "expect": {"$.leads": True}, "term": "$.term"},
         "consensus_terms": True}
MEMBERS = {"join": ["true"], "leave": ["true"]}


def store(habit="plain", **keys):
    return {"name": "terms", "nodes": 3, "ports": {"port": 7000}, "ready": URL + "/status",
            "start": [sys.executable, "-S", str(HERE / "term_store.py"), "{ip}", "{node}", habit,
                      "{others}", "{unused}"],
            "settings": {"unused": ["1", "2"]}, "replace": True, "leader_only": True,
            "http": {"answers": [{"status": 503, "means": "temporarily-unavailable"}]},
            "client": {"set": {"add": {"url": URL + "/add/{value}", "method": "GET"},
                               "read": {"url": URL, "value": "$[*]"}}}} | keys


def step(f, ok=5, **value):
    return {"after": {"ok": ok} if ok else {"ms": 0}, "f": f, "value": value or None}


class Scheduled(Case):
    def play(self, code, target, steps, *options, ops=300, **keys):
        schedule = self.write("s.json", {"faults": steps} | keys)
        return self.run_store(code, target, *LOAD, "--ops", ops, "--schedule", schedule, *options)


class Rows(Scheduled):
    def test_an_upgrade_of_an_unused_setting_has_the_verdicts_of_a_shutdown(self):
        verdicts = []
        for fault, options in [("shutdown", []), ("upgrade", UPGRADE)]:
            steps = [step("start-" + fault, 50, nodes=["n2"])]
            said = self.play(0, store(**PROBE), steps, *options)
            verdicts.append(dict(re.findall(r"(?m)^ *([a-z-]+): (valid|invalid|unknown)", said)))
            terms = [event["value"] for event in self.events() if event["f"] == "term"]
            self.assertIn({"node": "n2", "restarted": True}, terms)
        self.assertEqual(verdicts[0], verdicts[1])
        self.assertEqual(verdicts[1]["terms"], "valid")

    def test_a_label_does_not_hide_a_lost_disk(self):
        facts = [{"ask": URL + "/status", "one_moment": True, "durable": ["term"]}]
        steps = [step("start-replace#2", 50, nodes=["n2"]), step("stop-replace#2")]
        self.play(0, store("durable", facts=facts), steps)
        self.assertIn('"lost-disk":true', self.stored("facts.jsonl"))

    def test_a_change_of_members_is_refused_beside_faults_that_need_all(self):
        target = store(**PROBE, **MEMBERS)
        for fault in ["upgrade", "replace", "damage", "disk-lies", "storm"]:
            said = self.run_store(254, target, "--nemesis", f"membership,{fault}")
            self.assertIn(f"membership cannot be combined with {fault}", said)
        steps = [step("start-upgrade#2"), step("start-membership")]
        self.assertIn("membership cannot be combined", self.play(254, target, steps))

    def test_a_server_that_exits_by_design_starts_again_while_a_fault_lasts(self):
        target = store(exits=[{"code": 7}], actions={"leave": {"do": ["touch", "{data}/leave"]}})
        target["start"][:0] = ["sh", "-c", """test -e leave && echo second start && exec "$@"
            "$@" & until test -e leave; do sleep 0.05; done; kill $!; exit 7""", "sh"]
        hold = {"strike": "hold-pair", "between": ["n2", "n3"], "ms": 100}
        for fault in [step("start-storm", shape="strikes", drawn=[hold]),
                      step("start-cpu", nodes=["n2"], percent=50)]:
            steps = [fault, step("start-leave", 50, nodes=["n2"]),
                     {"after": {"log": "second start"}, "f": "stop-leave"}]
            self.run_store(0, target, *LOAD, "--schedule", self.write("s.json", {"faults": steps}),
                           "--time-limit", "3s", "--no-audit")
            self.assertNotIn("early", json.loads(self.stored("schedule.json"))["faults"][2])

    def test_a_stalled_line_proves_no_order(self):
        facts = [{"log": "in term (?P<term>[0-9]+)", "durable": ["term"], "committed": ["term"]}]
        steps = [step("start-stall-point", lines=["now in term"], nodes=["n2"], ms=900)]
        self.play(0, store("logs", facts=facts), steps)
        self.assertIn('"delayed":true', self.stored("history.jsonl"))
        self.assertIn("term-went-back", self.play(1, store("forgets", facts=facts), steps))


class Steps(Scheduled):
    KILL = step("start-kill", nodes=["n2"])

    def test_a_step_that_fails_is_no_pass(self):
        steps = [self.KILL, step("start-kill#2", nodes=["n2"])]
        said = self.play(2, store(), steps, ops=150, nodes=3)
        self.assertIn("start-kill#2 in faults[1] failed: another kill has n2 already", said)
        self.assertNotIn("every requested fault", said)
        self.cleave(2, "check", "store/latest")

    def test_only_a_recorded_schedule_may_have_steps_that_miss(self):
        steps = [self.KILL, step("start-shutdown", nodes=["n3"]),
                 step("start-kill#2", nodes=["n3"]), step("stop-kill#3"), step("start-kill", 10**6)]
        for code, keys in [(2, {}), (0, {"nodes": 3})]:
            self.play(code, store(), steps, ops=200, **keys)
            for words in ["faults[2] showed no effect", "faults[3] failed: kill is not active",
                          "faults[4] never started"]:
                self.assertIn(words, self.stored("results.json"))

    def test_one_good_round_is_enough(self):
        self.assertNotIn("schedule-steps", self.play(0, store(), [self.KILL], ops=150, repeat=True))
        self.assertIn("is active already", self.stored("history.jsonl"))


if __name__ == "__main__":
    run_and_report()
