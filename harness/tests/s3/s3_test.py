"""s3_test.py CLEAVE PART: the target s3, on a bucket in memory whose switches break promises."""
import json
import os
import re
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

from scripted_test import main, run
from testing.bucket import Bucket

CLEAVE = os.path.abspath(sys.argv.pop(1))
KEYS = {"AWS_ACCESS_KEY_ID": "AKID", "AWS_SECRET_ACCESS_KEY": "s3cr3t-of-variable"}
# Without faults, the order of one client's requests follows from the seed alone.
ALONE = ["--concurrency", 1, "--ops", 160, "--rate", 0, "--op-timeout", "60s", "--seed", 1]
RACING = ["--concurrency", 5, "--ops", 300, "--rate", 0, "--op-timeout", "60s", "--seed", 1]
ONE_RUN = ["--workload", "register", "--ops", 60, "--rate", 0, "--concurrency", 2,
           "--op-timeout", "60s", "--seed", 1]
NAMES = ["read-after-write", "listing-after-write", "if-none-match", "if-match", "durability"]


class Case(unittest.TestCase):
    def cleave(self, code, bucket, *words, variables=KEYS, url=None, leaves=0):
        """No variable or file of the caller may add a login."""
        before = bucket.contents()
        done = run(CLEAVE, *(words if words[0] == "suite" else
                             ["test", "s3", "--connect", url or bucket.url(), *words]), "--yes",
                   env={"PATH": os.environ["PATH"], "HOME": os.getcwd(), **variables})
        self.said = " ".join((done.stdout + done.stderr).split())
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertNotRegex(self.said, "s3cr3t|Traceback|S3-compatible")
        self.assertEqual(len(bucket.contents()[0]) - len(before[0]), leaves)
        if not leaves:
            self.assertEqual(bucket.contents(), before)
        return done.stdout

    def table(self, code, *switches, words=RACING):
        """Returns the promises that were not kept."""
        with Bucket(*switches) as self.bucket:
            self.result = json.loads(self.cleave(code, self.bucket, *words, "--json"))
        self.rows = {row["test"]: row for row in self.result["promises"]}
        self.assertEqual(list(self.rows), NAMES)
        return {name: row["state"] for name, row in self.rows.items() if row["state"] != "kept"}


class Races(Case):
    def test_a_bucket_that_throttles_keeps_its_promises_and_is_left_as_it_was(self):
        # Few writes are uploads, and many of those are throttled, so a race takes a long run.
        long = [*RACING[:3], 1200, *RACING[4:]]
        self.assertEqual(self.table(0, "throttles", "versions", words=long),
                         {"durability": "not tried"})
        self.assertRegex(self.rows["if-match"]["evidence"],
                         r"on 1 gateway .* accepted \d+ and refused \d+ .* uploads in parts with")
        foreseen = re.search(r"about ([\d,]+) requests in all", self.said)[1]
        self.assertLessEqual(self.bucket.requests, int(foreseen.replace(",", "")))

    def test_the_table_says_why_it_has_not_tried_uploads_in_parts(self):
        for switches, words, why in [(["denies-abort"], [], "because the store answered .*403"),
                                     ([], ["--set", "upload=put"], "see --set upload=multipart")]:
            self.assertEqual(self.table(0, *switches, words=[*RACING, *words]),
                             {"durability": "not tried"})
            self.assertRegex(self.rows["if-match"]["evidence"], f"parts were not tried.*{why}")


class Table(Case):
    def test_a_condition_without_a_race_is_not_kept(self):
        self.assertEqual(self.table(2, words=ALONE), dict.fromkeys(NAMES[2:], "not tried"))
        self.assertIn("decided no race", self.rows["if-match"]["evidence"])

    def test_each_output_has_the_table(self):
        self.assertEqual(self.table(1, "ignores-if-none-match", "no-if-match"), {
            "if-none-match": "broken", "if-match": "refused by the store",
            "durability": "not tried"})
        self.assertRegex(self.rows["if-none-match"]["evidence"],
                         r"(n1 accepted a \w+ of \d+ to k\d+ with If-None-Match: \*\..*){2}")
        self.assertRegex(self.rows["if-match"]["evidence"], "no PUT with If-Match .*501")
        night = Path(self.result["directory"])
        pages = "".join(page.read_text() for page in night.rglob("report.html"))
        self.assertRegex(pages, r"<code>\w+ k\d+ \d+, If-None-Match</code>")
        self.assertEqual(json.loads((night / "summary.json").read_text())["promises"],
                         self.result["promises"])
        cases = {case.get("name"): case
                 for case in ElementTree.parse(night / "junit.xml").iter("testcase")}
        self.assertEqual([cases[name][0].tag for name in NAMES],
                         ["system-out", "system-out", "failure", "error", "skipped"])
        for name, row in self.rows.items():
            self.assertIn(f"{name}: {row['state']} {row['words']}", self.said)
            self.assertTrue(cases[name].findtext("system-out").startswith(row["state"]))
            self.assertIn(f"{row['state']}</span> <b>{name}</b>",
                          (night / "index.html").read_text())
            self.assertRegex((night / "summary.md").read_text(), f"{name} .* {row['state']} ")


class Breaches(Case):
    def test_each_bug_breaks_only_its_own_promise(self):
        for switch, name, words in [
                ("stale-reads", "read-after-write", "answered a GET of k"),
                ("late-listing", "listing-after-write", "answered a ListObjectsV2 of k.*/ without"),
                ("ignores-if-match", "if-match", "accepted a .* with If-Match and the ETag"),
                ("refuses-if-match", "if-match", "accepted a .* refused a .* as if that")]:
            with self.subTest(switch):
                self.assertEqual(self.table(1, switch),
                                 {name: "broken", "durability": "not tried"})
                self.assertRegex(self.rows[name]["evidence"], words)
                if name.endswith("after-write"):
                    report = Path(self.result["directory"], self.rows[name]["report"])
                    results = json.loads((report.parent / "results.json").read_text())
                    # The evidence may come from another promise's run, whose own check is first.
                    self.assertTrue(any("story" in anomaly["detail"]
                                        for check in results["checkers"]
                                        for anomaly in check["anomalies"]))

    def test_a_run_can_break_another_promise_than_its_own(self):
        self.assertEqual(self.table(1, "stale-after-conditions"),
                         {"read-after-write": "broken", "durability": "not tried"})
        cases = ElementTree.parse(Path(self.result["directory"], "junit.xml")).iter("testcase")
        self.assertEqual([case.get("name") for case in cases if case[0].tag == "failure"],
                         ["read-after-write"])

    def test_durability_is_tried_under_the_named_faults(self):
        delay = {"nodes": ["n1"], "percent": 100, "ms": 5}
        Path("delay.json").write_text(json.dumps({"faults": [
            {"after": {"ok": 10}, "f": "start-request-delayed", "value": delay},
            {"after": {"ok": 20}, "f": "stop-request-delayed"}]}))
        words = [*RACING, "--schedule", "delay.json", "--recovery-time"]
        self.assertEqual(self.table(0, words=[*words, "60s"]), {})
        self.assertIn("under request-delayed", self.rows["durability"]["evidence"])
        states = self.table(1, "loses-k0", words=[*words, "60s", "--ops-per-key", 5])
        self.assertEqual(states["durability"], "broken")
        for bug, durability in [("loses-overwrites", "broken"), ("damages-reads", "not tried")]:
            states = self.table(1, bug, words=[*words, "5s"])
            self.assertEqual(states["durability"], durability)

    def test_a_row_of_a_suite_has_the_same_table(self):
        with Bucket("ignores-if-match") as bucket:
            args = ["s3", "--connect", bucket.url(), *map(str, RACING[:-2])]
            Path("night.json").write_text(json.dumps({"tests": [
                {"name": "mine", "args": args, "seeds": [1],
                 "known": [{"anomaly": "*", "ticket": "S-1"}]}]}))
            self.cleave(0, bucket, "suite", "night.json")
        self.assertRegex(self.said, "mine/if-none-match: kept .* mine/if-match: broken")

    def test_a_value_may_be_written_again_and_get_another_etag(self):
        Path("few.py").write_text("""from cleave_workload import Workload, op
class Few(Workload):
    check = "linearizable"
    def ops(self, t):
        while True:
            yield t.choice([op("read"), op("write", t.randint(1, 2)),
                            op("cas", [t.randint(1, 2), t.randint(1, 2)])])
""")
        with Bucket("changing-etags") as bucket:
            self.cleave(0, bucket, "--workload", "few.py", *RACING)


class Access(Case):
    def test_keys_and_the_region_come_from_one_usual_place(self):
        Path(".aws").mkdir(exist_ok=True)
        Path(".aws/config").write_text("[profile team]\nregion = eu-north-1\n"
                                       "[profile role]\nrole_arn = arn:aws:iam::1:role/r\n")
        Path(".aws/credentials").write_text(
            "[team]\naws_access_key_id = TEAM\naws_secret_access_key = s3cr3t-of-file\n")
        session = KEYS | {"AWS_SESSION_TOKEN": "s3cr3t-token", "AWS_REGION": "eu-west-3"}
        for login, query, variables, expected in [
                ("", "", session, ("AKID", "eu-west-3", "s3cr3t-token")),
                ("me:s3cr3t-of-url@", "?region=r1", session, ("me", "r1", None)),
                ("", "?profile=team", KEYS, ("TEAM", "eu-north-1", None)),
                ("", "", {"AWS_PROFILE": "team"}, ("TEAM", "eu-north-1", None))]:
            with Bucket() as bucket:
                url = bucket.url().replace("//", "//" + login) + query
                self.cleave(0, bucket, *ONE_RUN, variables=variables, url=url)
                self.assertEqual(bucket.logins, {expected})
        for file in Path("store").rglob("*"):
            self.assertFalse(file.is_file() and b"s3cr3t" in file.read_bytes(), file)
        for profile, words in ("role", "export-credentials"), ("none", "has the profile none"):
            with Bucket() as bucket:
                self.cleave(255, bucket, *ALONE, variables={"AWS_PROFILE": profile})
                self.assertIn(words, self.said)
                self.assertEqual(bucket.requests, 0)

    def test_the_bucket_may_be_in_the_host(self):
        with Bucket("in-host") as bucket:
            self.cleave(0, bucket, *ONE_RUN, url=bucket.url() + "?prefix=team/")

    def test_a_place_that_a_run_could_not_clean_is_refused_before_any_write(self):
        for switches, change, words in [
                (["denies-all"], "/shop", "403 AccessDenied"),
                ([], "", "leads to no bucket"),
                ([], "/other", "NoSuchBucket"),
                ([], "/shop/folder", "more than a bucket"),
                ([], "/shop?prefix=../", "must match"),
                (["hides-absence"], "/shop", "does not say NoSuchKey"),
                (["locks"], "/shop", "Object Lock"),
                (["versions", "denies-versions"], "/shop", "keeps versions"),
                (["denies-versioning", "denies-versions"], "/shop", "may keep versions")]:
            with self.subTest(words), Bucket(*switches) as bucket:
                self.cleave(255, bucket, *ALONE, url=bucket.url().replace("/shop", change))
                self.assertIn(words, self.said)
                self.assertEqual(bucket.before, {})

    def test_a_bucket_that_hides_only_deleted_objects_is_refused(self):
        with Bucket("hides-deleted") as bucket:
            self.cleave(255, bucket, *ONE_RUN)
        self.assertIn("does not say NoSuchKey", self.said)

    def test_a_run_that_may_not_delete_leaves_only_one_object(self):
        with Bucket("denies-DELETE") as bucket:
            self.cleave(255, bucket, *ONE_RUN, leaves=1)
        self.assertIn("DELETE: 403", self.said)

    def test_a_write_that_lands_during_the_clean_up_is_removed(self):
        with Bucket("late-write") as bucket:
            self.cleave(0, bucket, "--workload", "register", *ONE_RUN[2:], "--ops-per-key", 1000)
            self.assertEqual((bucket.late, bucket.switches), (None, set()))

    def test_a_clean_up_that_is_throttled_leaves_nothing(self):
        with Bucket("throttles-deletes") as bucket:
            self.cleave(0, bucket, "--workload", "folder", "--consistency", "read-after-write",
                        *ALONE)

    def test_the_advised_command_removes_what_a_run_had_to_leave(self):
        with Bucket("keeps-objects") as bucket:
            before, variables = bucket.contents(), {"PATH": os.environ["PATH"], **KEYS}
            said = run(CLEAVE, "test", "s3", "--connect", bucket.url(), "--yes", *ONE_RUN,
                       env=variables)
            advice = re.search(r"`cleave (heal .*) URL`", said.stdout + said.stderr)[1]
            self.assertNotEqual(bucket.contents(), before)
            bucket.switches.clear()
            run(CLEAVE, *advice.split(), bucket.url(), "--yes", env=variables).check_returncode()
            self.assertEqual(bucket.contents(), before)

    def test_refused_uploads_and_large_values_leave_nothing(self):
        with Bucket("versions") as bucket:
            self.cleave(0, bucket, *ONE_RUN, "--set", "upload=multipart")
            self.assertEqual(bucket.most_parts, 1)
        with Bucket() as bucket:
            self.cleave(0, bucket, "--workload", "register-create", "--value-size", 6_000_000,
                        "--ops", 24, "--concurrency", 2, "--rate", 0, "--op-timeout", "60s")
            self.assertEqual(bucket.most_parts, 2)


main()
