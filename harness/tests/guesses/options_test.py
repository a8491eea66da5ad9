"""options_test.py CLEAVE: `cleave check` uses what the user gave, or says that it did not."""
import gzip
import json
import re
import subprocess
from typing import Any

from guesses_test import CLEAVE, Case, edn, events, flat, table

from scripted_test import run_and_report

Operation = tuple[str, Any, Any]  # the function, the argument and the answer


def wrapped(beside: dict[str, Any], *records: dict[str, Any]) -> str:
    return json.dumps(beside | {"operations": [json.loads(r) for r in flat(*records).splitlines()]})


def by_turns(*operations: Operation) -> str:
    """Each operation has a process of its own."""
    return "".join(events(op).replace('"process": 0', f'"process": {i}')
                   for i, op in enumerate(operations))


def reads(f: str = "r", **seen: Any) -> Operation:
    return "txn", [[f, key, None] for key in seen], [[f, key, v] for key, v in seen.items()]


def writes(f: str = "w", **stored: Any) -> Operation:
    micro = [[f, key, value] for key, value in stored.items()]
    return "txn", micro, micro


def register_histories(first: Any) -> dict[str, str]:
    """By model: a correct history of registers that begin with `first`."""
    plain = events(("read", None, first), ("write", 3, 3), ("read", None, 3))
    micro = events(reads(a=first, b=first), writes(a=3), reads(a=3, b=first))
    levels = ["sequential-consistency", "causal-consistency", "pram-consistency",
              "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"]
    return dict.fromkeys(["linearizable", "eventual-register", *levels], plain) | {
        "rw-register": micro,
        "multi-register": micro,
        "long-fork -c strict-serializable": micro,
        "versioned-register": events(("read", [None, None], [0, first]),
                                     ("write", [None, 3], [1, 3]))}


class Options(Case):
    def test_the_initial_value_takes_effect(self) -> None:
        counted = events(("add", 2, 2), ("read", None, 12))
        histories = register_histories(10) | dict.fromkeys(
            ["counter", "eventual-counter", "linearizable-counter"], counted)
        histories["causal"] = histories["linearizable"]
        for model, text in histories.items():
            self.assertNotIn("no effect", self.expect(text, "true", f"-m {model} --initial 10"))
            self.expect(text, "false", f"-m {model} --initial 11")
        appended = events(("append", "b", "b"), ("get", None, "ab"))
        self.expect(appended, "true", "-m kv-append --initial '\"a\"'")
        self.expect(appended, "false", "-m kv-append --initial '\"c\"'")

    def test_a_witness_begins_with_the_initial_value(self) -> None:
        counted = wrapped({"initial": 10}, {"op": "add", "value": 2}, {"op": "read", "output": 12})
        appended = wrapped({"initial": "a"}, {"op": "append", "value": "b"},
                           {"op": "get", "output": "ab"})
        for model, text in (("linearizable-counter", counted), ("kv-append", appended)):
            (self.folder / "h").write_text(text)
            self.assertEqual(self.check("-m", model, "--witness", "order", "h").returncode, 0)
            for options, code in (([], 0), (["--initial", "9"], 1)):
                done = subprocess.run([CLEAVE, "verify", *options, "h", "order"], cwd=self.folder,
                                      capture_output=True, text=True)
                self.assertEqual(done.returncode, code, done.stdout + done.stderr)

    def test_every_model_uses_each_option_or_names_it(self) -> None:
        transactions = {"append", "rw-register"}
        counters = {"counter", "eventual-counter", "linearizable-counter"}
        registers = {model.split()[0] for model in register_histories(0)} | {"causal"}
        users = {"--initial=7": registers | counters, "--permits=2": {"semaphore"},
                 "--bank-total=9": {"bank"}, "--negative-balances": {"bank"},
                 "--group-size=2": {"long-fork"}, "--anomalies=G1a": transactions,
                 "--wfr-keys": transactions, "--sequential-keys": transactions,
                 "--linearizable-keys": transactions}
        listed = subprocess.check_output([CLEAVE, "list", "checkers"], text=True)
        models = set(re.findall(r"^ {0,2}([a-z][\w-]+)  ", listed, re.MULTILINE))
        self.assertLessEqual(set().union(*users.values()), models)
        for model in models:
            notes = self.check("-m", model, *users, "-", text=events(("read", None, 1))).stderr
            for option, using in users.items():
                note = f"{option.split('=')[0]} has no effect on the model {model}\n"
                self.assertEqual(note in notes, model not in using, note)

    def test_a_collection_may_not_have_been_empty(self) -> None:
        more = events(("add", 2, 2), ("read", None, [1, 2]))
        self.assertIn("--initial has no effect", self.expect(more, "unknown", "--initial [1]"))
        self.expect(more, "unknown", "--initial 1")
        for unrelated in ("[]", "[9]", "2"):
            self.expect(more, "false", f"--initial {unrelated}")
        exact = events(("add", 2, 2), ("read", None, [2]))
        self.expect(exact, "unknown", "--initial [9]")
        self.expect(exact, "true", "--initial []")

    def test_permits_may_explain_two_holders(self) -> None:
        acquire = ("acquire", None, None)
        self.doubt(by_turns(acquire, acquire), {"--model semaphore": "true"}, "--permits 2")
        self.expect(by_turns(acquire, acquire, acquire), "false", "--permits 2")

    def test_an_assumption_about_keys_may_rule_out_a_stale_read(self) -> None:
        options = "-c sequential --linearizable-keys"
        self.expect(by_turns(("write", 1, 1), ("read", None, None)), "unknown", options)
        self.expect(by_turns(("write", 1, 1), ("read", None, 1)), "true", options)

    def test_options_of_another_format_are_not_dropped(self) -> None:
        text = edn(("write", 1, 1), ("read", "nil", -1))
        for option in ("--outcomes -1=absent", "--columns key=shard", "--columns output=got"):
            self.assertIn("has no effect", self.expect(text, "unknown", option))
        self.expect(table("op,value", "put,1", "get,1"), "unknown", "--value-field got")

    def test_events_may_have_their_own_names_for_functions(self) -> None:
        for write, nil in ((events, None), (edn, "nil")):
            for second, verdict in ((12, "true"), (11, "false")):
                text = write(("next-stamp", nil, 11), ("next-stamp", nil, second))
                self.expect(text, verdict, "-m unique-ids --functions next-stamp=generate")
            swapped = write(("read", 1, 1), ("write", nil, 1), ("read", 2, 2), ("write", nil, 1))
            self.expect(swapped, "false", "-m cas-register --functions read=write,write=read")

    def test_an_info_without_invocation_is_left_out_only_if_the_model_lacks_it(self) -> None:
        def lone(f: str) -> str:
            return f"{{:type :info, :f :{f}, :process 7}}\n"

        for seen, verdict in ((1, "true"), (2, "false")):
            text = lone("capture") + edn(("write", 1, 1), ("read", "nil", seen)) + lone("capture")
            self.assertIn("no process invokes capture", self.expect(text, verdict))
        text = lone("increment") + edn(("add", 1, 1), ("read", "nil", 2))
        self.assertIn("increment have no invocations",
                      self.expect(text, "unknown", "-m linearizable-counter"))

    def test_a_model_of_the_user_has_its_own_initial_state(self) -> None:
        text = events(("read", None, 5))
        self.expect(text, "false", "-m register_model.py")
        self.assertIn("--initial has no effect",
                      self.expect(text, "unknown", "-m register_model.py --initial 5"))


class UnknownInitialValue(Case):
    def test_the_doubt_covers_every_model_of_registers(self) -> None:
        for model, text in register_histories(0).items():
            self.doubt(text, {"--initial 0": "true", "--initial null": "false"}, f"-m {model}")

    def test_the_doubt_covers_every_spelling(self) -> None:
        for first in (0, 0.0, "", "0", False, [], {}, -1, "none"):
            option = f"--initial '{json.dumps(first)}'"
            self.doubt(events(("read", None, first), ("write", 3, 3)), {option: "true"},
                       "-m linearizable")
        for text in (events(reads("read", a=0, b=0), writes("write", a=3), reads("read", a=3)),
                     events(("read", None, {"a": 0}), ("write", {"a": 3}, {"a": 3}))):
            self.doubt(text, {"--initial 0": "true"}, "-m multi-register")

    def cited(self, text: str, *options: str) -> set[str]:
        done = self.check("--json", *options, "-", text=text)
        self.assertEqual(done.returncode, 1, done.stdout)
        anomalies = json.loads(done.stdout)["checkers"][0]["anomalies"]
        return {op["text"] for anomaly in anomalies for op in anomaly["operations"]}

    def test_the_evidence_holds_under_every_reading(self) -> None:
        for first in (0, -1):
            rows = [f"read,{first}", "write,1", "write,2"]
            self.assertEqual(self.cited(table("op,value", *rows, "read,1")),
                             {"write 1 [line 3]", "write 2 [line 4]", "read = 1 [line 5]"})
        for late in (0, None):
            cited = self.cited(events(("read", None, 0), ("write", 1, 1), ("read", None, late)))
            self.assertIn(f"read = {json.dumps(late)}", cited)
            self.assertEqual(len([op for op in cited if op.startswith("read")]), 1)
        stale = events(reads(b=0), writes(a=1), writes(a=2), reads(a=1))
        for model in ("rw-register", "multi-register"):
            self.assertIn('txn [["r","a",1]]', self.cited(stale, "-m", model))


class FieldsBeside(Case):
    FIFTY = [{"op": "read", "output": 50}, {"op": "write", "value": 40}]

    def test_the_file_may_name_the_initial_value(self) -> None:
        for beside in ({"initial": 50}, {"InitialValue": 50.0}, {"config": {"init": 50}}):
            self.expect(wrapped(beside, *self.FIFTY), "true")
        self.expect(wrapped({"initial": 51}, *self.FIFTY), "false")
        self.expect(wrapped({"initial": 51}, *self.FIFTY), "true", "--initial 50")

    def test_another_field_may_be_the_initial_value(self) -> None:
        for name, value in (("first", 50), ("initial", {"x": 50})):
            self.doubt(wrapped({name: value}, *self.FIFTY),
                       {f"--columns ignore={name}": "false", "--initial 50": "true"})
        self.doubt(table("op,value,initial", "read,50,50", "write,1,50"), {"--initial 50": "true"})

    def test_a_field_may_be_an_option_or_have_operations(self) -> None:
        acquires = [{"op": "acquire", "client": i, "start": i, "end": 5} for i in (1, 2)]
        self.doubt(json.dumps({"permits": 2, "operations": acquires}),
                   {"--model semaphore --permits 2": "true"})
        stale = [{"op": "write", "value": 1, "client": 1, "start": 1, "end": 2},
                 {"op": "read", "output": None, "client": 2, "start": 3, "end": 4}]
        self.doubt(json.dumps({"consistency": "sequential", "operations": stale}),
                   {"--consistency sequential": "true"})
        self.doubt(json.dumps({"more": [{"op": "delete", "key": "x"}], "operations": stale}),
                   {"--columns ignore=more": "false"})
        balances = {"op": "read", "output": {"a": 4, "b": 6}}
        bank = "-m bank --columns output=output"
        self.doubt(wrapped({"total": 11}, balances), {"--bank-total 11": "false"}, bank)
        self.expect(wrapped({"total": 10}, balances), "true", bank)

    def test_other_fields_are_named_and_cost_no_verdict(self) -> None:
        beside = {"name": "run 7", "clients": 1, "model": "register"}
        for seen, verdict in ((2, "true"), (1, "false")):
            text = wrapped(beside, {"op": "write", "value": 1}, {"op": "write", "value": 2},
                           {"op": "read", "output": seen})
            self.assertIn('left out "clients", "model", "name"', self.expect(text, verdict))


class Spellings(Case):
    def test_events_are_read_in_any_spelling(self) -> None:
        spellings = [{'"invoke"': '"INVOKE"', '"ok"': '"OK"', '"write"': '"WRITE"'},
                     {'"process"': '"proc"'}, {'"f"': '"op"'}, {'"write"': '"SET"'},
                     {'"invoke"': '"call"', '"ok"': '"return"'}, {'"ok"': '"success"'}]
        fault = '{"process": "nemesis", "type": "info", "f": "kill"}\n'
        for spelling in spellings:
            for seen, verdict in ((2, "true"), (1, "false")):
                text = fault + events(("write", 1, 1), ("write", 2, 2), ("read", None, seen))
                for usual, other in spelling.items():
                    text = text.replace(usual, other)
                self.expect(text, verdict)
                self.expect(f"[{','.join(text.splitlines())}]", verdict)

    def test_the_first_line_may_describe_the_history(self) -> None:
        for body in (flat({"op": "read", "output": 5}), events(("read", None, 5))):
            self.expect('{"format": 1, "initial": 5}\n' + body, "true")
            self.expect('{"format": 1, "operations": 1}\n' + body, "false")
            done = self.check("-", text=body + '{"elapsed": 3}\n')
            self.assertIn("is no operation", done.stderr)
        listed = [json.loads(line) for line in events(("read", None, 5)).splitlines()]
        self.expect(json.dumps({"initial": 5, "history": listed}), "true")

    def test_a_refusal_names_an_option_that_works(self) -> None:
        overlapping = json.dumps([{"who": i, "type": kind, "f": "read", "value": None}
                                  for kind in ("invoke", "ok") for i in (1, 2)])
        late = events(*[("write", 1, 1)] * 500)
        late += events(("read", None, 1)).replace('"ok"', '"done"')
        for text, option in ((overlapping, "--columns process=NAME"), (late, "--format records")):
            done = self.check("-", text=text)
            self.assertEqual(done.returncode, 255)
            self.assertIn(option, done.stderr)
            self.expect(text, "true", option.replace("NAME", "who"))

    def test_a_tag_on_each_write_is_no_key(self) -> None:
        for on_reads in (", :tag nil", ""):
            text = "".join(f"{{:process 0, :type :{kind}, :f :{f}, :value {i}{tag}}}\n"
                           for i in range(1, 21)
                           for f, tag in (("write", f", :tag {i}017"), ("read", on_reads))
                           for kind in ("invoke", "ok"))
            self.expect(text, "true")

    def test_a_return_must_belong_to_its_call(self) -> None:
        text = ('{"proc": 1, "type": "invoke", "f": "write", "value": 1}\n'
                '{"proc": 1, "type": "ok", "f": "read", "value": 1}\n')
        self.assertIn('the return has "read" where', self.check("-", text=text).stderr)

    def test_an_unread_operation_gets_the_form_that_works(self) -> None:
        start = [("write", "[7 1]", "[7 1]"), ("read", "[7 nil]", "[7 1]")]
        self.assertIn("[key [old new]]",
                      self.expect(edn(*start, ("cas", "[7 1 2]", "[7 1 2]")), "unknown"))
        self.expect(edn(*start, ("cas", "[7 [1 2]]", "[7 [1 2]]")), "true", "--independent")
        clients, fault = events(("write", 1, 1), ("read", None, 1)), events(("kill", "n2", "n2"))
        self.assertIn('the process "nemesis"', self.expect(clients + fault, "unknown"))
        self.expect(clients + fault.replace('"process": 0', '"process": "nemesis"'), "true")

    def test_the_history_of_a_run_of_jepsen_may_be_packed(self) -> None:
        text = edn(("write", 1, 1), ("read", "nil", 2))
        (self.folder / "history.edn.gz").write_bytes(gzip.compress(text.encode()))
        self.assertEqual(self.check(".").stdout, ".\tfalse\n")


if __name__ == "__main__":
    run_and_report()
