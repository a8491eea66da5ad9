"""schemas_test.py CLEAVE: the JSON Schemas know the same words as the program, and its files."""
import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from jsonschema import Draft7Validator

from scripted_test import run_and_report

ROOT = Path(__file__).resolve().parents[2]
CLEAVE = sys.argv.pop(1)
COMMANDS = {"description": ["test"], "suite": ["suite", "--list"],
            "schedule": ["test", "raft", "--schedule"], "cluster": ["test", "raft", "--cluster"]}
SCHEMAS = {kind: json.loads((ROOT / f"targets/schemas/{kind}.schema.json").read_text())
           for kind in COMMANDS}
WRONG = {"zzzzzzzz": 1}
STORE = {"name": "s", "offers": {"set": ["add", "read"]}, "client": ["true"], "start": ["true"],
         "ready": ["true"]}
ROW = {"name": "a", "args": "raft", "expect": "lost"}
STEP = {"at": 1, "f": "start-kill"}

# A file with an unknown word, and the place of the schema that lists the known ones.
PLACES = [
    ("description", STORE | WRONG, "store"),
    ("description", STORE | {"offers": WRONG}, "store/properties/offers"),
    ("description", STORE | {"peers": WRONG}, "store/properties/peers"),
    ("description", STORE | {"actions": {"a": {"do": ["true"]} | WRONG}}, "action"),
    ("description", STORE | {"audit": WRONG}, "audit"),
    ("description", STORE | {"exits": [WRONG]}, "store/properties/exits/items"),
    ("description", {"name": "m", "source": "a", "destination": "b"} | WRONG, "migration"),
    *(("description", STORE | {"offers": {name: [*WRONG]}},
       f"store/properties/offers/properties/{name}/items")
      for name in SCHEMAS["description"]["definitions"]["store"]["properties"]["offers"]
      ["properties"]),
    ("schedule", {"faults": []} | WRONG, ""),
    ("schedule", {"faults": [STEP | WRONG]}, "step"),
    ("schedule", {"faults": [{"after": WRONG, "f": "start-kill"}]}, "event"),
    ("schedule", {"faults": [STEP | {"f": "zzzzzzzz"}]}, "function"),
    ("suite", {"tests": [ROW]} | WRONG, ""),
    ("suite", {"tests": [ROW | WRONG]}, "row"),
    ("suite", {"tests": [ROW | {"versions": {"affected": "1"} | WRONG}]}, "versions"),
    ("suite", {"tests": [ROW], "known": {"anomaly": "a", "ticket": "t"} | WRONG}, "failure"),
    ("cluster", {"nodes": [{"exec": ["false"]}]} | WRONG, ""),
    ("cluster", {"nodes": [{"exec": ["false"]} | WRONG]}, "node"),
    ("cluster", {"nodes": [{"exec": ["false"]}], "running": WRONG}, "store"),
]


def words_of_schema(kind, place):
    schema = SCHEMAS[kind]
    for key in f"definitions/{place}".split("/") if place else []:
        schema = schema[key]
    if "enum" in schema:
        return set(schema["enum"])
    return {key for key, value in schema["properties"].items()
            if key != "$schema" and "deprecated" not in value}


def refusal(kind, content):
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "f.json").write_text(json.dumps({"$schema": "any"} | content))
        return subprocess.run([CLEAVE, *COMMANDS[kind], "f.json"], cwd=folder, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True).stderr


def read(file):
    return json.loads(re.sub(r'("(?:\\.|[^"\\])*")|//.*', r"\1", file.read_text()))


class Schemas(unittest.TestCase):
    def test_they_list_the_words_that_the_program_lists(self):
        for kind, content, place in PLACES:
            with self.subTest(kind=kind, place=place):
                self.assertFalse(Draft7Validator(SCHEMAS[kind]).is_valid(content))
                message = refusal(kind, content)
                self.assertIn("zzzzzzzz", message)
                listed = re.search(r"(?:  known:|there are|one of) (.*?)(, not .*)?$", message,
                                   re.MULTILINE)
                self.assertTrue(listed, message)
                self.assertEqual(set(listed[1].split(", ")), words_of_schema(kind, place))

    def test_they_accept_the_shipped_files(self):
        kinds = {"offers": "description", "destination": "description", "faults": "schedule",
                 "tests": "suite"}
        seen = set()
        others = subprocess.run(["git", "ls-files", "-z", "--others", "targets", "docs"], cwd=ROOT,
                                capture_output=True, text=True).stdout.split("\0")
        users = {ROOT / name for name in others}
        for file in {*ROOT.glob("targets/**/*.json"), *ROOT.glob("docs/**/*.json")} - users:
            if {"node_modules", "template"} & {*file.relative_to(ROOT).parts}:
                continue
            for key in kinds.keys() & {*map(str, read(file))}:
                with self.subTest(file=file):
                    Draft7Validator(SCHEMAS[kinds[key]]).validate(read(file))
                    seen.add(key)
        self.assertEqual(seen, set(kinds))

    def test_they_accept_the_cluster_files_of_the_manual(self):
        block = (ROOT / "docs/reference/cluster-files.md").read_text().split("```")[1]
        examples = re.split(r"\n(?=\{)", block)[1:]
        self.assertGreaterEqual(len(examples), 4)
        for example in examples:
            Draft7Validator(SCHEMAS["cluster"]).validate(json.loads(example))

    def test_the_files_of_init_name_schemas_that_accept_them(self):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([CLEAVE, "init", "s"], cwd=folder, check=True, capture_output=True)
            for name in "s.json", "suite.json":
                content = read(Path(folder, "s", name))
                schema = read(Path(folder, "s", content["$schema"]))
                self.assertIn(schema, SCHEMAS.values())
                Draft7Validator(schema).validate(content)

    def test_they_are_schemas(self):
        for schema in SCHEMAS.values():
            Draft7Validator.check_schema(schema)


run_and_report()
