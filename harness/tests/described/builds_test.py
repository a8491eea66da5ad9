"""builds_test.py CLEAVE [CLASS]: a run knows which build it has tested."""
import fcntl
import hashlib
import json
import os
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path
from unittest import mock

from described_test import CLEAVE, Case

from scripted_test import run_and_report

# The server only says which build it is. The client loses its writes if that is "broken".
SERVER = "#!/bin/sh\necho {} >build; exec sleep 999\n"
CLIENT = """
import sys
from cleave_client import serve
class Client(dict):
    def read(self, key, _): return self.get(key)
    def write(self, key, value):
        if "broken" not in open(sys.argv[1] + "/build").read(): self[key] = value
serve(Client)
"""
CALM = ["--nemesis", "none", "--ops", "40", "--concurrency", "1", "--op-timeout", "30s"]


class BuildCase(Case):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.folder / "cache")))
        # Cleave cannot tell who opens a file of the project. The survey of another test may copy
        # the small folders of /tmp, so this sparse file makes the folder a large one.
        (self.folder / ".large").mkdir()
        os.truncate(self.folder / self.write(".large/file", ""), 1 << 27)
        self.write("client.py", CLIENT)
        self.describe("kvd")

    def describe(self, program, **fields):
        self.write("kv.json", {
            "name": "kv", "nodes": 1, "offers": {"register": ["read", "write"]},
            "start": [program], "ready": ["test", "-s", "{data}/build"],
            "client": [sys.executable, "client.py", "{data}"]} | fields)

    def build(self, folder, kind, name="kvd"):
        program = self.folder / folder / name
        program.parent.mkdir(exist_ok=True)
        program.write_text(SERVER.format(kind))
        program.chmod(0o755)
        return program

    def cancel(self, night):
        """Takes the last run out of a night, as if it had been stopped before."""
        runs = self.folder / night / "runs.jsonl"
        runs.write_text("".join(runs.read_text().splitlines(keepends=True)[:-1]))

    def run_kv(self, code, *arguments):
        return self.cleave(code, "test", "kv.json", *CALM, *arguments)


class Builds(BuildCase):
    def recorded(self):
        return json.loads(self.stored("test.json"))["target"]["build"]

    def test_the_record_has_the_script_and_the_program_that_it_became(self):
        program = self.build("a", "fixed")
        self.assertNotIn("does not come from", self.run_kv(0, "--bin", "a"))
        build = self.recorded()
        self.assertEqual(build["files"][str(program)],
                         hashlib.sha256(program.read_bytes()).hexdigest())
        self.assertTrue(any(path.endswith("/sleep") for path in build["files"]), build)
        self.build("a", "broken")
        self.run_kv(1, "--bin", "a")
        self.assertNotEqual(self.recorded()["fingerprint"], build["fingerprint"])

    def test_the_record_has_the_settings_that_the_server_reads_and_no_other_file(self):
        self.write("settings", "fixed")
        self.write("LICENSE", "text")
        self.build(".", '$(cat "${0%/*}/settings")')
        for view in (False, True):
            self.describe("", start=["sh", "-c", "cd {data}; exec {dir}/kvd"], private_files=view)
            self.run_kv(0)
            self.assertEqual({Path(path).name for path in self.recorded()["read"]} - {"kv.json"},
                             {"kvd", "settings", "client.py"})

    def test_a_process_that_changes_its_program_gives_no_file_the_hash_of_another(self):
        shells = [self.folder / f"shell{i}" for i in range(20)]
        for i, shell in enumerate(shells):
            shell.write_bytes(Path("/bin/sh").read_bytes() + bytes(i))
            shell.chmod(0o755)
        self.write("turn.sh", 'exec "${0%/*}/shell$1" "$0" $((($1 + 1) % 20))\n')
        self.write("start.sh", 'for i in 0 5 10 15; do sh "${0%/*}/turn.sh" $i & done\n'
                               'echo fixed >build; wait\n')
        self.describe("", start=["sh", "{dir}/start.sh"])
        seen = []
        for _ in range(3):
            self.run_kv(0)
            seen += self.recorded()["files"].items()
        self.assertTrue(any(Path(path) in shells for path, _ in seen), seen)
        for path, digest in seen:
            self.assertEqual(digest, hashlib.sha256(Path(path).read_bytes()).hexdigest(), path)

    def test_a_slow_launcher_does_not_change_the_fingerprint(self):
        # Only in the first run is the shell still there when the client starts.
        began = self.folder / "began"
        self.write("client.py", f"open({str(began)!r}, 'w').close()\n{CLIENT}")
        self.build("bin", "").write_text(
            f"#!/bin/sh\necho fixed >build; until [ -e {began} ]; do :; done; exec sleep 999\n")
        self.run_kv(0, "--bin", "bin")
        slow = self.recorded()
        self.assertIn(str(Path("/bin/sh").resolve()), slow["files"])
        self.run_kv(0, "--bin", "bin")
        self.assertEqual(self.recorded()["fingerprint"], slow["fingerprint"])

    def test_the_modules_beside_a_launcher_belong_to_the_build(self):
        module = self.build("lib", "fixed", "store.sh")
        self.build("bin", "").write_text('#!/bin/sh\n. "${0%/*}/../lib/store.sh"\n')
        self.run_kv(0, "--bin", "bin")
        self.assertIn(str(module), self.recorded()["files"])

    def test_a_folder_that_the_server_does_not_come_from(self):
        self.build(".", "fixed")
        self.build("bin", "broken")
        self.describe("./kvd")
        self.assertIn("uses nothing from --bin", self.run_kv(255, "--bin", "bin"))
        (self.folder / "bin/python").symlink_to(sys.executable)
        self.describe("./kvd", client=["python", "client.py", "{data}"])
        self.assertIn("the server does not come from --bin", self.run_kv(0, "--bin", "bin"))
        self.describe("./kvd", actions={"never": ["kvd"]})
        (self.folder / "bin/python").unlink()
        self.assertIn("uses nothing from --bin", self.run_kv(255, "--bin", "bin"))

    def test_bin_takes_the_file_that_start_names_by_its_path(self):
        self.build("out", "fixed", "kv.sh").chmod(0o644)
        self.build("other", "fixed", "kv.sh")
        self.describe("", start=["sh", "{dir}/out/kv.sh"])
        self.run_kv(0, "--bin", "out/kv.sh")
        self.run_kv(254, "--bin", "other/kv.sh")

    def test_a_file_of_any_kind_counts_as_a_use_of_the_folder(self):
        self.build("bin", "fixed", "server.pack").chmod(0o644)
        self.build(".", "").write_text('#!/bin/sh\nexec sh "$CLEAVE_BIN/server.pack"\n')
        self.describe("./kvd")
        self.assertNotIn("uses nothing", self.run_kv(0, "--bin", "bin"))

    def test_a_comparison_needs_two_builds(self):
        for folder, kind in [("old", "broken"), ("copy", "broken"), ("new", "fixed")]:
            self.build(folder, kind)
        self.run_kv(1, "--bin", "old")
        compare = ["replay", (self.folder / "store/latest").resolve(), "--compare", "--runs", "1"]
        self.assertIn("needs a new build", self.cleave(254, *compare, "--", "--key-count", "2"))
        self.assertIn("the same programs", self.cleave(254, *compare, "--", "--bin", "copy"))
        self.assertIn("cannot tell", self.cleave(2, *compare, "--", "--bin", "new"))
        self.build("old", "fixed")
        self.assertIn("old build: failed 1 of 1", self.cleave(2, *compare, "--", "--bin", "new"))
        shutil.rmtree(self.folder / "cache/cleave/builds")
        self.assertIn("was overwritten", self.cleave(254, *compare, "--", "--bin", "new"))


class Fixes(BuildCase):
    def failed_run(self):
        self.run_kv(1)
        return ["replay", (self.folder / "store/latest").resolve(), "--compare"]

    def test_a_module_that_was_mended_in_place_is_fixed(self):
        self.write("server.py", "import sys, time, kind\n"
                                "print(kind.KIND, file=open(sys.argv[1], 'w'), flush=True)\n"
                                "time.sleep(999)\n")
        for view in (False, True):
            self.write("kind.py", "KIND = 'broken'\n")
            self.describe("", start=[sys.executable, "{dir}/server.py", "{data}/build"],
                          private_files=view)
            compare = self.failed_run()
            self.write("kind.py", "KIND = 'mended'  # now\n")
            self.assertIn("old build: failed 5 of 5\nnew build: failed 0 of 5\nfixed: ",
                          self.cleave(0, *compare))
            self.assertIn("mended", (self.folder / "kind.py").read_text())

    def test_only_a_change_of_the_server_earns_a_fix(self):
        self.write("client.py", "import helper" + CLIENT.replace(
            '"broken" not', 'helper.MASKS or sys.argv[2:] == ["mask"] or "broken" not'))
        row = {"name": "kv", "args": ["kv.json", *CALM, "--rate", "0"], "seeds": 3}
        self.write("suite.json", {"tests": [row]})
        client = [sys.executable, "-B", "client.py", "{data}", "{mode}"]
        for view in False, True:
            def night(code, kind="broken", masks=False, mode="plain", **keys):
                self.build(".", kind)
                self.write("helper.py", f"MASKS = {masks}\n")
                self.describe("", start=["sh", "-c", "cd {data}; exec {dir}/kvd"], client=client,
                              private_files=view, settings={"mode": mode}, **keys)
                return self.cleave(code, "suite", "suite.json", "--history", f"nights-{view}")

            night(1)
            compare = ["replay", next(self.folder.glob(f"nights-{view}/latest/runs/*/*")).resolve()]
            self.assertIn("the same content of helper.py", night(0, "broken again", masks=True))
            self.build(".", "broken")
            self.assertIn("that a server", self.cleave(254, *compare, "--compare"))
            self.assertIn('the same content of "client"', night(0, mode="mask"))
            self.assertIn("a key that judges", night(0, "fixed", exits=[{"signal": "SIGABRT"}]))
            self.assertIn("  fixed: kv", night(0, "fixed"))

    def test_a_search_stands_for_its_finding(self):
        self.build(".", "broken")
        self.describe("./kvd")
        search = ["explore", "kv.json", *CALM, "--no-shrink", "--workload", "register", "--output"]
        self.cleave(1, *search, "found", "--first")
        self.assertIn("anomaly of this search",
                      self.cleave(254, "shrink", "found", "--anomaly", "crashed"))
        self.build(".", "fixed")
        said = self.cleave(0, "replay", "found", "--compare", "--runs", "3")
        self.assertRegex(said, r"note: taking .*finding.*, from found/runs/kv/\d+\n")
        self.assertIn("old build: failed 3 of 3\nnew build: failed 0 of 3\nfixed: ", said)
        self.cleave((0, 2), *search, "clean", "--budget", "1s")
        self.assertIn("has no finding", self.cleave(254, "replay", "clean"))

    def test_a_downloaded_night_is_replayed_and_compared_in_another_checkout(self):
        runner = self.folder / "runner"
        self.build("runner", "broken")
        self.describe("{dir}/kvd")
        self.write("suite.json", {"tests": [
            {"name": "kv", "args": " ".join(["kv.json", *CALM]), "seeds": [1]}]})
        for name in "kv.json", "client.py", "suite.json":
            (self.folder / name).rename(runner / name)
        self.cleave(1, "suite", runner / "suite.json", "--output", runner / "night")
        shutil.rmtree(self.folder / "cache")
        laptop = runner.rename(self.folder / "laptop")
        replay = [CLEAVE, "replay", "night/runs/kv/1", "--runs"]
        said = subprocess.run([*replay, "1"], cwd=laptop, capture_output=True, text=True)
        self.assertIn("failed 1 of 1", said.stdout, said.stderr)
        self.assertIn(f"using {laptop} in place of the run's {runner}\n", said.stderr)
        self.build("laptop", "fixed")
        said = subprocess.run([*replay, "3", "--compare"], cwd=laptop, capture_output=True,
                              text=True)
        self.assertIn("\nfixed: ", said.stdout, said.stderr)

    def test_a_replay_goes_to_the_store_of_its_run(self):
        self.build(".", "broken")
        self.describe("./kvd")
        self.run_kv(1, "--store", "runs")
        self.assertIn("runs: runs/replay/", self.cleave(1, "replay", "runs/latest", "--runs", "1"))
        self.cleave(1, "replay", "runs/replay/latest/runs/1", "--runs", "1")
        self.assertFalse((self.folder / "store").exists())

    def test_bin_replaces_a_program_that_the_file_names_by_its_path(self):
        self.build(".", "broken")
        self.describe("./kvd")
        compare = self.failed_run()
        self.build("new", "fixed")
        self.assertIn("fixed: ", self.cleave(0, *compare, "--runs", "3", "--", "--bin", "new"))

    def test_another_failure_is_named_first(self):
        program = self.build(".", "broken")
        self.describe("./kvd")
        compare = self.failed_run()
        program.write_text(SERVER.format("fixed").replace("exec sleep 999", (
            "until [ -e asked ]; do sleep 0.01; done; rm asked; kill -SEGV $$")))
        self.write("client.py", "import sys; open(sys.argv[1] + '/asked', 'w')" + CLIENT)
        said = self.cleave(1, *compare, "--quiet", "--jobs", "1", "--", "--recovery-time", "1s")
        self.assertRegex(said, r"^The new build fails in another way:\n    crashed: ")

    def test_a_store_that_does_not_recover_beside_other_runs_is_repeated_alone(self):
        self.write("client.py", """
            import sys
            from cleave_client import serve
            def build():
                with open(sys.argv[1] + "/calls", "a") as calls:
                    calls.write(".")
                    kind = open(sys.argv[1] + "/build").read()
                    if "tiring" in kind and calls.tell() > 30: raise OSError("no answer")
                    return kind
            class Client(dict):
                def read(self, key, _): return build() and self.get(key)
                def write(self, key, value):
                    if "broken" not in build(): self[key] = value
            serve(Client)""")
        self.build(".", "broken")
        self.describe("./kvd", shared_paths=[".large"])
        compare = [*self.failed_run(), "--runs", "1", "--jobs"]
        self.build(".", "tiring")
        brief = ["--", "--recovery-time", "1s"]
        self.assertRegex(self.cleave(1, *compare, "2", *brief),
                         r"(?s)new/runs/1-alone: invalid.*still fails: ")
        self.assertNotIn("-alone", self.cleave(1, *compare, "1", *brief))
        self.once("tiring")
        self.assertRegex(self.cleave(2, *compare, "2", *brief),
                         r"(?s)alone did not confirm.*new build: failed 0 of 1; 1 undecided\n")

    def once(self, kind):
        """Builds a fixed server, of which only the first start is of this kind.

        Its target file must have .large in "shared_paths".
        """
        self.build(".", f'$(mkdir "{self.folder}/.large/once" && echo {kind} || echo fixed)')

    def test_an_undecided_run_is_repeated(self):
        self.write("client.py", CLIENT.replace("serve(Client)", (
            "class Busy:\n"
            "    def read(self, *_): raise Fail('busy')\n"
            "    write = read\n"
            "serve(Busy if 'busy' in open(sys.argv[1] + '/build').read() else Client)"
        )).replace("import serve", "import Fail, serve"))
        self.build(".", "broken")
        self.describe("./kvd", shared_paths=[".large"])
        compare = self.failed_run()
        self.once("busy")
        said = self.cleave(0, *compare, "--jobs", "2", "--", "--recovery-time", "3s")
        self.assertIn("failed 5 of 5\nnew build: failed 0 of 5; 1 undecided\nfixed: ", said)

    def test_only_code_without_secrets_is_kept(self):
        self.write(".env", "TOKEN=abc\n")
        (self.folder / ".env").chmod(0o755)
        self.write("key.sh", "# -----BEGIN PRIVATE KEY-----\n")
        program = self.build(".", "broken")
        program.write_text(program.read_text().replace(
            "echo", '. "${0%/*}/.env"; . "${0%/*}/key.sh"; echo'))
        self.describe("{dir}/kvd")
        self.run_kv(1)
        kept = {copy.read_text() for copy in (self.folder / "cache/cleave/builds").iterdir()}
        self.assertEqual(kept, {program.read_text(), CLIENT})
        with zipfile.ZipFile(self.folder / "old.zip", "w") as packed:  # It refuses early dates.
            for copy in (self.folder / "cache/cleave/builds").iterdir():
                packed.write(copy)


class SuiteBuilds(BuildCase):
    def setUp(self):
        super().setUp()
        self.build("bin", "fixed")
        self.write("nightly.json", {"tests": [
            {"name": "kv", "args": " ".join(["kv.json", "--bin", "bin", *CALM]), "seeds": [1, 2]}]})

    def suite(self, code, *arguments):
        return self.cleave(code, "suite", "nightly.json", *arguments)

    def git(self):
        git = ["git", "-C", str(self.folder), "-c", "user.name=t", "-c", "user.email=t@example.org"]
        subprocess.check_call([*git, "init", "-q"])
        subprocess.check_call([*git, "commit", "--allow-empty", "-qm", "Begin"])
        return git

    def cancelled(self):
        """A night that has recorded only its first run."""
        self.suite(0)
        night = (self.folder / "store/suites/nightly/latest").resolve()
        self.cancel(night)
        return night

    def test_a_night_lends_no_pass_to_another_build(self):
        self.cancelled()
        self.build("bin", "broken")
        self.assertIn("beginning anew", self.suite(1))

    def test_a_second_job_gets_its_own_directory(self):
        night = self.cancelled()
        with (night / ".night.lock").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertNotIn(str(night), self.suite(0))

    def test_an_output_keeps_the_results_of_the_old_build_aside(self):
        self.suite(0, "--output", "out")
        self.cancel("out")
        self.assertIn("resuming", self.suite(0, "--output", "out"))
        self.build("bin", "broken")
        self.assertIn("beginning anew", self.suite(1, "--output", "out"))
        self.assertIn("2 runs passed", (self.folder / "out/earlier/latest/summary.md").read_text())

    def test_a_finished_or_old_night_lends_no_pass_to_a_store_that_broke_unseen(self):
        state = self.folder / ".large/state"
        self.build("bin", f"$(cat {state})")
        for stopped in False, True:
            state.write_text("fixed")
            self.suite(0, "--output", "out")
            if stopped:
                self.cancel("out")
                os.utime(self.folder / "out", (0, 0))
            state.write_text("broken")
            self.assertIn("twelve hours" if stopped else "has finished",
                          self.suite(1, "--output", "out"))

    def test_a_night_on_the_commit_before_the_bug_fixes_nothing(self):
        git = self.git()
        for kind, code in ("fixed", 0), ("broken", 1):
            self.build("bin", kind)
            subprocess.check_call([*git, "add", "bin"])
            subprocess.check_call([*git, "commit", "-qm", f"Make it {kind}"])
            self.suite(code, "--history", "nights")
        subprocess.check_call([*git, "checkout", "-q", "HEAD~1"])
        self.assertRegex(self.suite(0, "--history", "nights"), "(?s)not judged: kv.*older commit")

    def test_another_question_leaves_the_files_of_a_run_alone(self):
        self.build("bin", "broken")
        self.run_kv(1, "--bin", "bin", "--keep-going")
        names = "results.json", "junit.xml", "report.html"
        before = [self.stored(name) for name in names]
        for options in ["--consistency", "eventual"], ["--initial", "7"], ["--max-rto", "1h"]:
            self.cleave((0, 1, 2), "check", *options, "store/latest")
            self.assertTrue([self.stored(name) for name in names] == before, options)
        (self.folder / "store/latest/junit.xml").unlink()
        self.cleave(1, "check", "--timeout", "5m", "store/latest")
        self.assertIn("<failure", self.stored("junit.xml"))

    def test_merged_nights_name_the_commit_that_broke_a_test_and_its_fix(self):
        git = self.git()
        for night, (kind, code) in enumerate([("fixed", 0), ("broken", 1), ("improved", 0)]):
            self.build("bin", kind)
            subprocess.check_call([*git, "add", "bin"])
            subprocess.check_call([*git, "commit", "-qm", f"Make it {kind}"])
            for shard in 1, 2:
                self.suite(code, "--shard", f"{shard}/2", "--seed", 1,
                           "--output", f"{night}-{shard}")
            against = ["--against", night - 1] if night else []
            self.cleave(code, "suite", "merge", f"{night}-1", f"{night}-2", "--output", night,
                        *against)
        self.assertRegex((self.folder / "1/summary.md").read_text(),
                         r"changed the tested files: \w{8} Make it broken \(bin/kvd\)")
        self.assertRegex((self.folder / "2/summary.md").read_text(),
                         r"Not seen in .*2 runs since .*Make it improved")

    def test_a_history_names_the_commit_of_a_setting_and_survives_a_damaged_night(self):
        git = self.git()
        self.build("bin", '$(cat "${0%/*}/../settings")')
        self.write("settings", "fixed")
        self.suite(0, "--history", "nights")
        (self.folder / "nights/9999").mkdir()
        self.write("nights/9999/night.json.new", "")
        for name, text in [("README", "a"), ("settings", "broken"), ("LICENSE", "b")]:
            self.write(name, text)
            subprocess.check_call([*git, "add", name])
            subprocess.check_call([*git, "commit", "-qm", f"Write {name}"])
        subprocess.check_call([*git, "remote", "add", "up", "https://me:hushed@git.example/kv.git"])
        self.assertIn("leaving out a night", self.suite(1, "--history", "nights"))
        self.assertRegex((self.folder / "nights/latest/summary.md").read_text(),
                         r"\(3 commits\).*One commit changed .*: \w+ Write settings")
        for page in "trend.html", "latest/index.html":
            self.assertRegex((self.folder / "nights" / page).read_text(),
                             r'"https://git.example/kv/commit/\w{40}"><code>\w+</code></a> Write s')
        for file in (self.folder / "nights").rglob("*"):
            self.assertFalse(file.is_file() and b"hushed" in file.read_bytes(), file)
        self.assertIn("2 nights", self.cleave(0, "trend", *(self.folder / "nights").iterdir()))
        self.suite(254, "--history", "nights", "--output", "other")

    def test_an_accepted_anomaly_does_not_end_its_run(self):
        self.build("bin", "broken")
        row = {"name": "kv", "args": ["kv.json", "--bin", "bin", *CALM, "--rate", "20"]}
        self.write("nightly.json", {"tests": [row]})
        self.suite(1, "--output", "out")
        self.write("nightly.json", {"tests": [row], "known": [
            {"anomaly": ["stale-read", "lost"], "ticket": "A"}, {"anomaly": "G2", "ticket": "B"}]})
        said = self.suite(0, "--output", "out")
        self.assertIn("no run needed it: B (G2).", said)
        run = json.loads((self.folder / "out/summary.json").read_text())["runs"][0]
        self.assertFalse(run["left_out"]["cut_short"])
        self.assertGreaterEqual(run["ok"], 40)

    def test_a_fault_that_the_machine_lacks_is_named_and_is_no_pass(self):
        self.write("nightly.json", {"tests": [{"name": "kv", "args": [
            "kv.json", "--bin", "bin", "--nemesis", "crash", "--time-limit", "4s", "--rate", "20",
            "--concurrency", "1", "--no-audit"]}]})
        hidden = ["unshare", "-Urm", "sh", "-c", 'mount --bind /dev/null /dev/fuse; exec "$@"', "-"]
        done = subprocess.run([*hidden, CLEAVE, "suite", "nightly.json", "--json"], text=True,
                              cwd=self.folder, capture_output=True)
        result = json.loads(done.stdout)
        self.assertEqual(result["status"], "unknown", done.stderr)
        self.assertIn("Left out: power-loss, because this machine lacks", result["message"])

    def test_changed_settings_or_another_commit_get_no_old_results(self):
        git = self.git()
        self.write("settings", "fixed")
        self.build("bin", '$(cat "${0%/*}/../settings")')
        self.suite(0, "--output", "out")
        subprocess.check_call([*git, "commit", "--allow-empty", "-qm", "Change nothing"])
        self.assertIn("has another commit", self.suite(0, "--output", "out"))
        self.write("settings", "broken")
        self.assertIn("settings has changed", self.suite(1, "--output", "out"))

    def test_a_commit_during_the_night_is_not_that_of_its_runs(self):
        git = self.git()
        first = subprocess.check_output([*git, "rev-parse", "HEAD"], text=True).strip()
        self.write("client.py", f"import subprocess\nsubprocess.run({git!r} + "
                                f"['commit', '--allow-empty', '-qm', 'Later'])\n{CLIENT}")
        file = json.loads((self.folder / "kv.json").read_text())
        self.write("kv.json", file | {"shared_paths": [".git"]})
        self.suite(0, "--output", "out")
        self.assertIn(b"Later", subprocess.check_output([*git, "log"]))
        runs = (self.folder / "out/runs.jsonl").read_text().splitlines()
        self.assertEqual([json.loads(run)["build"]["git"]["commit"] for run in runs], [first] * 2)

    def test_a_missing_release_is_an_error_of_its_own_row(self):
        self.describe("{dir}/bin/kvd", releases={"debian": ["python3-minimal"]})
        self.write("nightly.json", {"tests": [
            {"name": "old", "args": ["kv.json", "--release", "1.2.3", *CALM]},
            {"name": "healthy", "args": ["kv.json", *CALM]}]})
        self.assertIn("1 run ended with an error of the environment, 1 passed", self.suite(255))

    def test_a_merge_names_shards_of_different_builds(self):
        for shard, kind in [(1, "fixed"), (2, "improved")]:
            self.build("bin", kind)
            self.suite(0, "--shard", f"{shard}/2", "--seed", "1", "--output", shard)
        self.assertIn("Shard 2/2 tested another build", self.cleave(255, "suite", "merge", 1, 2))


class EarnedNights(BuildCase):
    def night(self, code, *rows, options=(), **keys):
        self.write("nightly.json", {"tests": rows, **keys})
        return self.cleave(code, "suite", "nightly.json", "--history", "nights", *options)

    def row(self, *words, **keys):
        return {"name": "kv", "args": ["kv.json", "--bin", "bin", *CALM, *words], **keys}

    def latest(self, name):
        return (self.folder / "nights/latest" / name).read_text()

    def test_a_finding_stays_open_until_it_is_dismissed(self):
        self.build("bin", "broken")
        self.night(1, self.row())
        self.build("bin", "fixed")
        self.assertIn("lacked so strong a consistency model",
                      self.night(0, self.row("--consistency", "sequential")))
        other = self.row(name="other")
        self.assertIn("not judged: kv", self.night(0, self.row(), other, options=["--only", "o*"]))
        self.night(0, other)
        entries = [json.loads(one["history"].split('"dismissed": ')[1])
                   for one in json.loads(self.latest("summary.json"))["changes"]]
        self.assertIn("dismissed: kv", self.night(0, other, dismissed=entries))

    def test_latest_shows_a_resumed_night_and_commands_that_cannot_start(self):
        self.build("bin", "fixed")
        self.night(0, self.row(seeds=2))
        self.write("nights/latest/runs.jsonl", self.latest("runs.jsonl").splitlines(True)[0])
        self.assertIn("1 run finished, 1 left", self.night(0, self.row(seeds=2)))
        self.night(254, self.row("--wrokload", "set"))
        self.assertRegex(self.latest("junit.xml"), '(?s)errors="1".*--wrokload')
        self.night(254, self.row(), options=["--jbos"])
        self.assertIn("--jbos", (self.folder / "nights/trend.html").read_text())

    def test_no_ticket_and_no_expectation_excuses_an_idle_fault(self):
        self.build("bin", "broken")
        idle = ["kv.json", "--bin", "bin", *CALM[2:], "--nemesis", "pause", "--nemesis-interval",
                "100h"]
        self.assertIn("2 runs stayed undecided", self.night(
            2, self.row(args=idle, known={"anomaly": "*", "ticket": "A"}),
            self.row(args=idle, name="canary", expect="invalid", never="crashed")))

    def test_a_commit_that_does_not_compile_is_named_once(self):
        self.write("kv.py", "def broken(:\n")
        self.write("kv.json", {
            "name": "kv", "nodes": 1, "localhost": True, "ports": {"port": [7000]},
            "private_files": True, "script": {"run": f"{sys.executable} -m py_compile kv.py"},
            "ready": "tcp://{ip}:{port}", "offers": {"register": ["read", "write"]},
            "client": ["cat"]})
        SuiteBuilds.git(self)
        said = self.night(255, *({"name": name, "args": ["kv.json", *CALM]} for name in "ab"))
        self.assertRegex(said, r"Commit \w{8} \(Begin\) does not build")
        self.assertNotRegex(said, "environment|internet")
        self.assertEqual(said.count("SyntaxError"), 1)


if __name__ == "__main__":
    run_and_report()
