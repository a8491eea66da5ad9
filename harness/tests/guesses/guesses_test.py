"""guesses_test.py CLEAVE: no verdict of `cleave check` rests on what a reader had to guess."""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from random import Random

from dresses import as_events, changed, changed_events, operations, written

from scripted_test import run_and_report

CLEAVE = os.path.abspath(sys.argv.pop(1))
NIGHTLY = os.environ.get("CLEAVE_NIGHTLY") == "1"


def table(header, *rows):
    """One operation after the other."""
    lines = [f"{row},{i % 2},{10 * i + 1},{10 * i + 2}\n" for i, row in enumerate(rows)]
    return f"{header},client,start,end\n" + "".join(lines)


def flat(*records):
    return "".join(json.dumps(r | {"client": 0, "start": 10 * i + 1, "end": 10 * i + 2}) + "\n"
                   for i, r in enumerate(records))


def events(*operations):
    """Each operation is (f, argument, answer)."""
    return "".join(json.dumps({"process": 0, "type": kind, "f": f, "value": value}) + "\n"
                   for f, *values in operations for kind, value in zip(["invoke", "ok"], values))


def edn(*operations):
    return "".join(f"{{:process 0 :type :{kind} :f :{f} :value {value}}}\n"
                   for f, *values in operations for kind, value in zip(["invoke", "ok"], values))


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def check(self, *arguments, text=""):
        # The system's Python starts sooner than a version manager's.
        environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}
        return subprocess.run([CLEAVE, "check", *arguments], cwd=self.folder, env=environment,
                              input=text, capture_output=True, text=True, timeout=1200)

    def expect(self, text, verdict, options=""):
        """Reads from a pipe, so that no reading can open the file again."""
        done = self.check(*shlex.split(options), "-", text=text)
        self.assertEqual((done.stdout, done.returncode),
                         (f"-\t{verdict}\n", ["true", "false", "unknown"].index(verdict)),
                         f"{options}\n{text}{done.stderr}")
        return done.stderr

    def doubt(self, text, settled, options=""):
        """The verdict is unknown, names the first option, and each option settles it."""
        reason = self.expect(text, "unknown", options).replace("'", "")
        self.assertIn(next(iter(settled)).replace("'", ""), reason)
        for option, verdict in settled.items():
            self.expect(text, verdict, f"{options} {option}")


class Fields(Case):
    def test_a_delete_says_whether_it_found_its_key(self):
        rows = ["put,x,a,", "delete,x,,true"]
        self.expect(table("op,key,value,found", *rows, "delete,x,,true"), "false")
        self.expect(table("op,key,value,found", *rows, "delete,x,,false"), "true")
        self.expect(table("op,key,value,result", *rows, *rows[1:], "delete,x,,false"), "false")
        self.doubt(table("op,key,value,result", *rows, *rows[1:], "put,x,b,", "get,x,,b"),
                   {"--trust invocation": "true"})

    def test_the_answer_of_an_update_is_not_dropped(self):
        header, settled = "op,value,result", {"--trust invocation": "true"}
        self.doubt(table(header, "put,a,", "put,b,a", "put,c,a", "get,,c"), settled)
        self.assertIn('"result" of a put',
                      self.expect(table(header, "put,a,", "put,b,a", "put,c,b", "get,,c"), "true"))
        self.expect(table(header, "put,a,", "put,b,a", "put,c,a", "get,,b"), "false")
        self.doubt(table(header, "append,a,", "append,b,b!", "get,,ab"), settled)
        self.doubt(table(header, "add,2,2", "add,3,4", "read,,5"), settled,
                   "-m linearizable-counter")
        cas = ["put,1,,", "put,2,,", "get,,2,"]
        self.doubt(table(header + ",ok", *cas, "cas,5->6,1,false"), settled)
        self.expect(table(header + ",ok", *cas, "cas,5->6,2,false"), "true")

    def test_a_completion_may_repeat_its_invocation(self):
        rows = [f"0,{kind},{call}\n" for call in ("write,1", "cas,1->2")
                for kind in ("invoke", "ok")]
        self.expect("process,type,f,value\n" + "".join(rows), "true")

    def test_a_column_may_be_the_sum_of_a_counter(self):
        rows = [f"add,1,{total}" for total in (1, 2, 3, 3, 5, 6, 7, 8)]
        self.doubt(table("op,value,after", *rows, "read,8,8"), {"--columns ignore=after": "true"})

    def test_the_condition_of_a_put_is_not_dropped(self):
        self.doubt(table("op,value,expected", "put,1,7", "get,1,"),
                   {"--functions put=cas": "false", "--trust invocation": "true"})

    def test_a_column_that_may_be_the_key_is_asked_for(self):
        for name in ("path", "id"):
            self.doubt(table(f"op,{name},value", "put,/a,1", "put,/b,2", "get,/a,1"),
                       {f"--columns key={name}": "true", f"--columns ignore={name}": "false"})
        self.doubt(table("op,bucket,key,value", "put,a,x,1", "get,b,x,1"),
                   {"--columns key=bucket,key=key": "false", "--columns ignore=bucket": "true"})

    def test_a_column_that_changes_nothing_costs_no_verdict(self):
        header = "op,value,run,latency_ms,id,zone"
        rows = ["put,1,r7,0.5,1,a", "put,2,r7,2,2,a"]
        self.assertIn('left out "run", "zone"',
                      self.expect(table(header, *rows, "get,2,r7,1,3,a"), "true"))
        self.expect(table(header, *rows, "get,1,r7,1,3,b"), "false")

    def test_a_column_that_may_be_the_outcome_is_asked_for(self):
        self.doubt(table("op,value,good", "put,1,true", "put,2,false", "get,1,true"),
                   {"--columns ignore=good": "false", "--columns ok=good": "true"})

    def test_a_map_may_only_wrap_the_value(self):
        text = flat({"op": "put", "key": "k", "args": {"value": "a"}, "response": {}},
                    {"op": "get", "key": "j", "args": {}, "response": {"value": None}})
        self.assertIn("output=response.FIELD", self.expect(text, "unknown"))
        self.expect(text, "true", "--columns value=args.value,output=response.value")
        self.expect(text, "false", "--columns output=response")
        tagged = flat({"op": "put", "value": 1}, {"op": "get", "result": {"Read": {"n": 1}}})
        self.expect(tagged, "unknown", "-m linearizable")
        self.expect(tagged, "true", "--columns output=result.Read.n")


class FieldsOfEvents(Case):
    def forms(self, *operations):
        """Each operation is (f, the fields of its invocation, those of its completion)."""
        rows = [{"process": 0, "type": kind, "f": f} | fields for f, *both in operations
                for kind, fields in zip(["invoke", "ok"], both)]
        maps = (" ".join(f":{name} {json.dumps(v)}" for name, v in row.items()) for row in rows)
        return ["".join(json.dumps(row) + "\n" for row in rows), json.dumps(rows),
                re.sub(r'(:type|:f) "(\w+)"', r"\1 :\2", "".join(f"{{{m}}}\n" for m in maps))]

    def test_a_field_may_be_the_key(self):
        a, b = {"path": "/a", "value": 1}, {"path": "/b", "value": 2}
        for text in self.forms(("write", a, a), ("write", b, b), ("read", {"path": "/a"}, a)):
            self.doubt(text, {"--columns key=path": "true", "--columns ignore=path": "false"})

    def test_a_field_may_be_the_result(self):
        one = {"value": 1}
        for text in self.forms(("write", one, one), ("read", one, one | {"got_back": 2})):
            self.doubt(text, {"--value-field got_back": "false",
                              "--columns ignore=got_back": "true"})
        cas = {"value": [1, 2]}
        for text in self.forms(("write", one, one), ("cas", cas, cas | {"result": False})):
            self.doubt(text, {"--columns ignore=result": "true"})

    def test_other_fields_are_named_and_cost_no_verdict(self):
        for seen, verdict in ((1, "true"), (2, "false")):
            for text in self.forms(("write", {"value": 1}, {"value": 1, "rev": 7, "debug": 1}),
                                   ("read", {}, {"value": seen, "rev": 8, "latency": 3})):
                self.assertIn('left out "rev";', self.expect(text, verdict))


class Guesses(Case):
    def test_registers_may_begin_with_zero(self):
        settled = {"--initial 0": "true", "--initial null": "false"}
        self.doubt(flat({"op": "read", "value": 0}, {"op": "write", "value": 1}), settled)
        self.doubt(edn(("cas", "[0 1]", "[0 1]"), ("read", "nil", 1)), settled)
        write = ["w", 1, 1]
        self.doubt(events(("txn", [["r", 1, None], write], [["r", 1, 0], write])), settled)
        self.doubt(table("op,value", "put,1", "delete,", "get,0"), settled)
        self.expect(table("op,value", "read,0", "write,1", "read,0"), "false")

    def test_an_unknown_error_may_say_that_the_key_is_absent(self):
        for word in ("NoSuchKey", "redis: nil", "ErrKeyNotFound", "key-does-not-exist", "E17"):
            self.doubt(table("op,value,error", "put,a,", "get,a,", f"get,,{word}"),
                       {f"--outcomes '{word}=absent'": "false",
                        f"--outcomes '{word}=info'": "true"})
        self.expect(table("op,value,error", "get,,NoSuchKey", "put,a,", "get,a,"), "true")
        self.expect(table("op,value,error", "put,a,", "get,a,", "get,,i/o timeout"), "true")

    def test_a_read_that_is_not_ok_may_have_found_no_key(self):
        self.doubt(table("op,value,ok", "put,a,true", "get,a,true", "get,,false"),
                   {"--outcomes false=absent": "false", "--outcomes false=info": "true"})

    def test_a_failure_with_a_broken_connection_may_have_happened(self):
        self.doubt(table("op,value,status,error", "put,a,failed,EOF", "get,a,ok,"),
                   {"--outcomes EOF=fail": "false", "--outcomes EOF=info": "true"})

    def test_a_word_for_an_absent_key_is_no_value(self):
        header = "op,value,status"
        self.expect(table(header, "get,NOT_FOUND,ok", "put,a,ok", "get,a,ok"), "true")
        self.expect(table(header, "put,a,ok", "get,NOT_FOUND,ok"), "false")
        self.doubt(table(header, "get,-1,ok", "put,1,ok"),
                   {"--outcomes -1=absent": "true", "--outcomes -1=value": "false"})

    def test_a_missing_flag_may_be_false(self):
        cas = {"op": "cas", "expected": "a"}
        text = flat({"op": "put", "value": "a"}, cas | {"value": "b", "applied": True},
                    cas | {"value": "c"}, {"op": "get", "output": "b"})
        self.doubt(text, {"--omitted zero": "true", "--omitted ok": "false"})

    def test_two_guesses_may_be_wrong_at_once(self):
        text = table("op,path,value", "get,/a,0", "put,/a,51", "put,/b,52", "get,/a,51")
        self.expect(text, "unknown")
        self.expect(text, "true", "--columns key=path --initial 0")

    def test_nil_may_be_a_value_where_keys_are_deleted(self):
        start = [("delete", "nil", "nil"), ("write", 2, 2), ("read", "nil", 2)]
        self.doubt(edn(*start, ("read", "nil", "nil")),
                   {"--nil-is-value": "false", "--omitted unknown": "true"})
        self.expect(edn(("read", "nil", "nil"), *start), "true")

    def test_revisions_suggest_mvcc(self):
        puts = [("put", {"key": "a", "value": n}, {"revision": n + 1}) for n in (1, 2)]
        stale = {"revision": 3, "kvs": [{"key": "a", "value": 1, "mod": 2}]}
        text = events(*puts, ("get", {"key": "a"}, stale))
        self.assertIn("--model mvcc", self.expect(text, "false"))


class Maps(Case):
    def test_the_order_of_a_map_means_nothing(self):
        one, other = {"name": "x", "n": 1}, {"n": 1, "name": "x"}
        self.expect(events(("write", one, one), ("read", None, other)), "true")
        self.expect(events(("add", one, one), ("read", None, [other])), "true")
        self.expect(events(("get", None, one)), "true", f"--initial '{json.dumps(other)}'")
        self.expect(edn(("generate", "nil", "{:a 1 :b #{1 2}}"),
                        ("generate", "nil", "{:b #{2 1} :a 1}")), "false")
        keys = ['"' + json.dumps(key).replace('"', '""') + '"' for key in (one, other)]
        self.expect(table("op,key,value", f"put,{keys[0]},1", f"get,{keys[1]},"), "false")


class OwnModels(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "bag.py").write_text("""from cleave_workload import ILLEGAL
initial, reads = frozenset(), ["has", "read", "sum"]
def step(bag, op):
    answer = {"has": op.value in bag, "read": bag, "sum": sum(bag), "all": {"of": [bag]}}
    if op.f in answer:
        return bag if op.returned(answer[op.f]) else ILLEGAL
    after = bag - {op.value} if op.f == "delete" else bag | {op.value}
    return after if op.returned(after != bag) else ILLEGAL
""")
        (self.folder / "bag.js").write_text("""const {ILLEGAL} = require('cleave_workload');
module.exports = {initial: new Set(), reads: ['has', 'read', 'sum'], step(bag, op) {
  JSON.stringify(op.value);
  const sum = [...bag].reduce((a, b) => a + BigInt(b), 0n);
  const answer = {has: bag.has(op.value), read: bag, sum, all: {of: [bag]}};
  if (op.f in answer) return op.returned(answer[op.f]) ? bag : ILLEGAL;
  const size = bag.size;
  op.f === 'delete' ? bag.delete(op.value) : bag.add(op.value);
  return op.returned(bag.size !== size) ? bag : ILLEGAL;
}};""")

    def test_a_model_gets_results_as_they_were_recorded(self):
        rows = ["sum,,0", "add,5,true", "add,5,false", "has,2,false", "delete,5,true",
                "has,5,false"]
        large = 2 ** 53
        texts = {
            "true": [table("op,value,result", *rows),
                     table("op,value,result", f"add,{2 ** 64 - 1},true", f"sum,,{2 ** 64 - 1}"),
                     flat(*({"Input": {"Op": "append", "Value": 5}, "Output": fresh}
                            for fresh in (True, False))),
                     edn(("add", 10, "true"), ("add", 9, "true"), ("read", "nil", "#{9 10}")),
                     events(("add", 1, True), ("add", 2, True), ("all", None, {"of": [[2, 1]]})),
                     events(("add", large, True), ("add", large + 1, True),
                            ("sum", None, 2 * large + 1))],
            "false": [table("op,value,result", "add,5,false"),
                      table("op,value,result", "add,5,true", "sum,,0"),
                      events(("add", 1, True), ("add", 2, True), ("read", None, [1, 1])),
                      events(("add", large, True), ("read", None, [large + 1]))]}
        expected = {f"{verdict}{i}": verdict for verdict in texts
                    for i in range(len(texts[verdict]))}
        for name in expected:
            (self.folder / name).write_text(texts[expected[name]][int(name[-1])])
        for model in ("./bag.py", "./bag.js"):
            done = self.check("-m", model, *expected)
            self.assertEqual(dict(re.findall(r"(.*)\t(.*)", done.stdout)), expected, done.stderr)

    def test_a_result_that_go_left_out_may_be_false(self):
        text = flat({"op": "add", "value": 5, "result": True}, {"op": "add", "value": 5})
        self.doubt(text, {"--omitted zero": "true"}, "-m ./bag.py")

    def test_a_model_that_takes_mismatches_still_gets_them(self):
        rows = ["write,1,", "cas,2->3,false", "read,,1"]
        self.expect(table("op,value,result", *rows), "true", "-m register_model.py")
        self.expect(table("op,value,result", *rows, "cas,1->3,false"), "false",
                    "-m register_model.py")


class AnyDress(Case):
    def test_the_verdict_is_the_right_one_or_unknown(self):
        count = 2000 if NIGHTLY else 300
        for seed in range(count):
            random = Random(seed)
            records, form = operations(random), ["csv", "flat", "structs"][seed % 3]
            (self.folder / f"{seed}.events").write_text(as_events(records))
            (self.folder / f"{seed}.plain").write_text(written(random, records, form))
            for i in range(3):
                text = written(random, changed(random, records, form), form)
                (self.folder / f"{seed}.changed{i}").write_text(text)
            (self.folder / f"{seed}.moved").write_text(changed_events(random, as_events(records)))
        verdicts = dict(re.findall(r"(.*)\t(.*)", self.check("-m", "linearizable", "*").stdout))
        self.assertEqual(len(verdicts), 6 * count)
        seen, wrong = Counter(), []
        for name, verdict in verdicts.items():
            seed, dress = name.split(".")
            right = verdicts[f"{seed}.events"]
            seen[dress.rstrip("012"), verdict] += 1
            # A history in which nothing was read has no verdict of its own.
            if verdict != right != "unknown" and (verdict != "unknown" or dress == "plain"):
                wrong.append(f"{name} is {verdict}:\n{(self.folder / name).read_text()}")
        print(sorted(seen.items()))
        self.assertFalse(wrong, f"{len(wrong)} are wrong\n" + "\n".join(sorted(wrong, key=len)[:4]))
        for verdict in ("true", "false"):
            self.assertGreater(seen["plain", verdict], count // 5)
            self.assertGreater(seen["changed", verdict], count // 4)
            self.assertGreater(seen["moved", verdict], count // 20)


if __name__ == "__main__":
    run_and_report()
