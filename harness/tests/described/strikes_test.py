"""strikes_test.py CLEAVE CLASS: faults inside requests, and stores without a leader or a client."""
import json
import sys

from bare_test import HTTP, BareCase

from described_test import HERE, toy

from scripted_test import run_and_report

STORE = str(HERE / "forwarding_store.py")
REFUSED = [{"status": 409, "means": "conflict"}]
TXN = {"url": "http://{ip}:{port}/txn", "body": "{steps}", "answers": REFUSED}
LOAD = ("--concurrency", "6", "--key-count", "6", "--rate", "150")


class ForwardingCase(BareCase):
    def registers(self, *habits):
        return self.bare([STORE, "{port}", *habits],
                         {"method": "PUT", "url": HTTP, "body": "{value}", "answers": REFUSED},
                         {"url": HTTP, "answers": [{"status": 404, "means": "absent"}]})

    def transactions(self, *habits, **keys):
        return self.registers(*habits) | {"client": {"append": {"txn": TXN, **keys}}}

    def repeat(self, code, store, strikes, *arguments):
        storm = {"shape": "strikes", "drawn": [{"between": ["n2", "n1"], **one} for one in strikes]}
        schedule = self.write("strikes.json", {"faults": [
            {"after": {"ok": 30}, "f": "start-storm", "value": storm}]})
        return self.run_store(code, store, "--schedule", schedule, *LOAD, *arguments)

    def evidence(self):
        return self.values("stop-storm")[0]["evidence"]


class Strikes(ForwardingCase):
    def test_a_store_without_a_leader_shows_its_timeout_and_no_leader(self):
        said = self.run_store(0, self.registers(), "--nemesis", "storm:strikes", *LOAD,
                              "--time-limit", "4s")
        self.assertGreaterEqual(self.evidence()["timeouts-ms"][-1], 300)
        self.assertNotIn("leader change", said)
        self.assertEqual(self.values("handover") + self.values("guessed-leader"), [])
        storm = json.loads(self.stored("schedule.json"))["faults"][0]["value"]
        self.assertEqual(len(storm["drawn"]), self.evidence()["rounds"])

    def test_a_held_request_that_is_called_refused_is_found_and_told(self):
        hold = {"strike": "hold-link", "message": 1, "ms": 600}
        said = self.repeat(1, self.transactions("hasty"), [hold], "--time-limit", "2m")
        self.assertIn("G1a", said)
        self.assertRegex(" ".join(said.split()), r"on n2 was refused\. Its append of \d+ to key")
        self.assertIn("the link from n2 to n1 was held for 600 ms", self.stored("report.html"))


class EachStrike(ForwardingCase):
    def test_each_strike_is_felt_and_a_correct_store_survives_it(self):
        for strike, felt in [("hold-all", "holds"), ("lose-answer", "lost-answers"),
                             ("stall", "pauses"), ("crash", "power-losses"),
                             ("crash-all", "power-losses"), ("absence", "absences")]:
            with self.subTest(strike):
                one = {"strike": strike, "message": 1, "ms": 400, "death": "power-loss"}
                self.repeat(0, self.transactions(), [one], "--ops", "500", "--no-audit")
                self.assertGreater(self.evidence()[felt], 0)
                self.assertTrue(self.evidence()["healed"])


class Shrinks(ForwardingCase):
    def test_a_finding_shrinks_to_the_strike_that_it_needs(self):
        idle = [{"strike": "hold-all", "ms": 5}] * 4
        hold = {"strike": "hold-link", "message": 1, "ms": 600}
        self.repeat(1, self.transactions("hasty"), [*idle, hold, *idle], "--time-limit", "2m")
        said = " ".join(self.cleave(1, "shrink", "store/latest", "--budget", "60s").split())
        self.assertRegex(said, r"storm that repeats [1-3] strikes? .*was held for 600 ms")


class Init(ForwardingCase):
    def init(self, code, *options):
        self.write("store.py", toy("../forwarding_store.py"))
        return " ".join(self.cleave(code, "init", "kv", "--ports", "9001,9002,9003", "--start",
                                    "python3 -S store.py {port}", *options).split())

    def client(self, method):
        self.write("client.py", f"""
            import json, sys, urllib.request as web
            from cleave_client import serve
            class Client:
                def {method}(self, _, steps):
                    url = f"http://{{sys.argv[1]}}/txn"
                    return json.load(web.urlopen(url, json.dumps(steps).encode()))
            serve(Client)""")
        return "--client", f"{sys.executable} client.py localhost:9001"

    def file(self):
        lines = (self.folder / "kv.json").read_text().splitlines()
        return json.loads("".join(line for line in lines if "// " not in line))

    def cas(self, query):
        return self.init(0, "--write", "curl -X PUT localhost:9001/kv/{key} -d {value}",
                         "--read", "curl localhost:9001/kv/{key}",
                         "--cas", f"curl -X PUT 'localhost:9001/kv/{{key}}{query}' -d {{new}}"
                         + ("" if query else " -H 'x-old: {old}'"))

    def test_a_cas_gets_the_words_of_its_mismatch(self):
        self.cas("?prev={old}")
        rules = self.file()["client"]["register"]["cas"]["answers"]
        self.assertEqual([(rule["status"], rule["means"], "where" in rule) for rule in rules],
                         [(400, "mismatch", True), (404, "mismatch", True)])
        self.cleave(0, "test", "kv.json", "--nemesis", "none", "--ops", "300")
        outcomes = {event["type"] for event in self.events() if event["f"] == "cas"}
        self.assertLessEqual({"ok", "fail"}, outcomes)

    def test_a_cas_that_does_not_compare_is_left_out(self):
        self.assertIn('the file has no "cas"', self.cas(""))
        self.assertNotIn("cas", self.file()["client"]["register"])

    def test_a_client_with_only_transactions_gets_their_data_types(self):
        self.init(0, *self.client("txn"))
        self.assertEqual(self.file()["offers"], {"append": ["txn"], "wr": ["txn"]})

    def test_a_client_that_always_ends_is_quoted_after_one_start(self):
        said = self.init(255, *self.client("transaction"))
        self.assertIn("AttributeError: 'Client' object has no attribute 'txn'", said)
        self.assertEqual(said.count("Starting "), 1)

    def test_a_dry_run_shows_a_wrong_path_of_results(self):
        self.cleave(0, "doctor", self.write("store.json", self.transactions()))
        wrong = self.transactions(result={"path": "$[3]", "default": None})
        said = self.cleave(255, "doctor", self.write("store.json", wrong))
        self.assertIn('Check "value" and "result"', " ".join(said.split()))


if __name__ == "__main__":
    run_and_report()
