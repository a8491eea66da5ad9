"""private_files_test.py CLEAVE [CLASS]: nodes with their own view of the user's files."""
import glob
import json
import os
import shutil
import signal
import socket
import sqlite3
import subprocess
import sys
import time
import textwrap
import unittest

from described_test import CALM, CLEAVE, HERE, Case, example, toy

from scripted_test import data_of, run_and_report

URL = "http://{ip}:{port}/{key}"
FEW = [*CALM, "--ops", "40", "--rate", "0"]
HAS_FUSE = os.access("/dev/fuse", os.W_OK)


def store(before=":", file="data/journal", **fields):
    line = f"{before}\nexec {sys.executable} journal_store.py {{port}} {file}"
    return {"name": "kv", "nodes": 1, "private_files": True, "data_paths": ["data"],
            "ports": {"port": 9001}, "ready": "tcp://{ip}:{port}", "start": ["sh", "-ec", line],
            "client": {"register": {
                "read": {"url": URL, "answers": [{"status": 404, "means": "absent"}]},
                "write": {"method": "POST", "url": URL, "body": "{value}"}}}} | fields


class Project(Case):
    """A scratch project in a scratch home, with old data that no test may change."""

    def setUp(self):
        super().setUp()
        self.top, self.prefix, self.program = self.folder, [], CLEAVE
        self.folder = self.top / "home/kv"
        for name in "home/kv/data/journal", "home/kv/old/file", "home/.kv/file", "tmp/file":
            (self.top / name).parent.mkdir(parents=True, exist_ok=True)
            (self.top / name).write_text("".join(f"k{n} 987654 .\n" for n in range(50)))
        self.write("journal_store.py", toy("journal_store.py"))
        self.variables = os.environ | {"HOME": f"{self.top}/home", "TMPDIR": f"{self.top}/tmp"}
        self.variables.pop("XDG_STATE_HOME", None)

    def tree(self):
        own = ("store", "store.json", "kv.json", ".cache", ".local", "layers")
        return {path: path.is_file() and path.read_bytes() for path in self.top.rglob("*")
                if not any(part in own or part.startswith("cleave") for part in
                           path.relative_to(self.top).parts)}

    def start(self, *arguments):
        process = subprocess.Popen(
            [*self.prefix, self.program, *map(str, arguments)], cwd=self.folder, text=True,
            env=self.variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        for step in process.stdout.close, process.wait, process.kill:
            self.addCleanup(step)
        return process

    def cleave(self, code, *arguments):
        before, process = self.tree(), self.start(*arguments)
        said = process.communicate(timeout=240)[0]
        self.assertIn(process.returncode, code if isinstance(code, tuple) else (code,), said)
        self.assertEqual(self.tree(), before)
        return " ".join(said.split())

    def await_file(self, process, pattern):
        end = time.monotonic() + 120
        while not glob.glob(pattern, root_dir=self.top, recursive=True):
            if process.poll() is not None:
                self.fail(process.stdout.read())
            self.assertLess(time.monotonic(), end)
            time.sleep(0.02)

    def listen(self, name):
        """Returns a command that fails if it can connect to this new socket."""
        server = socket.socket(socket.AF_UNIX)
        self.addCleanup(server.close)
        server.bind(str(self.top / name))
        server.listen()
        return (f"{sys.executable} -c 'import socket; "
                f"exit(not socket.socket(socket.AF_UNIX).connect_ex(\"{self.top / name}\"))'")

    def strike(self, code, file, *faults):
        """Makes a run for each fault."""
        for fault, value in faults:
            steps = [{"after": {"ok": 40}, "f": f"start-{fault}",
                      "value": {"nodes": ["n1"]} | value},
                     {"after": {"ms": 500}, "f": f"stop-{fault}"}]
            more = ["--ops-per-key", "10"]  # No later write hides the loss of a retired key.
            said = self.run_store(code, file, "--seed", "1", "--rate", "200", "--ops", "300", *more,
                                  "--schedule", self.write("faults.json", {"faults": steps}))
        return said


class Views(Project):
    def test_no_command_changes_the_users_files_or_reaches_their_sockets(self):
        harm = "\n".join([self.listen("tmp/a.sock"), self.listen("home/b.sock"),
                          f"rm -rf old store ~/.kv {self.top}/tmp/file", "touch new ~/new",
                          "[ ! -w /usr ]", "[ -z \"$(find /run -type s)\" ]"])
        file = store(harm, setup=["sh", "-ec", harm], check=["sh", "-ec", harm])
        file["client"]["register"]["write"] = {
            "command": ["sh", "-ec", f"rm -rf old; touch ~/client; curl -fs {URL} -d {{value}}"]}
        self.run_store(0, file, *FEW)
        self.cleave(0, "doctor", "store.json")

    def test_nodes_share_only_what_the_file_names(self):
        (self.folder / "layers").mkdir()
        self.run_store(1, store("touch layers/{node}", nodes=2, shared_paths=["layers"]), *CALM)
        self.assertEqual(sorted(os.listdir(self.folder / "layers")), ["n1", "n2"])

    def test_data_may_lie_in_any_folder_that_the_file_names(self):
        for folder in f"/usr/local/{self.top.name}", f"/{self.top.name}":
            self.run_store(0, store("[ ! -w /usr/bin ]", f"{folder}/j", data_paths=[folder]), *FEW)
            self.assertFalse(os.path.exists(folder))

    def test_old_data_is_not_blamed_on_the_store(self):
        said = self.run_store(2, store(data_paths=[]), *FEW)
        self.assertIn("wrote to data/journal, where they saw your old files", said)
        self.cleave(2, "check", "store/latest")

    def test_an_old_log_excuses_no_bug(self):
        self.run_store(1, store("echo started >>old/file", nodes=2), *CALM)

    def test_a_rename_between_the_mounts_of_a_node_is_no_fault_of_the_store(self):
        other = "/tmp" if self.top.is_relative_to("/var/tmp") else "/var/tmp"
        for source, code in ("old/made", 1), (f"{other}/made", 2):
            rename = f"{sys.executable} -c 'import os; os.rename(\"{source}\", \"new\")' || true"
            said = self.run_store(code, store(f"touch {source}; {rename}", nodes=2), *CALM,
                                  "--ops", 300)
            self.assertEqual("separate mounts" in said, code == 2, said)

    def test_a_client_sees_the_files_of_its_node_only_on_request(self):
        for asked in False, True:
            file = store("touch token", clients_see_node_files=asked,
                         audit={"integrity": ["sh", "-c", "cp token $CLEAVE_SCRATCH/"]})
            line = f"[ {'' if asked else '!'} -e token ] && curl -fs {URL} -d {{value}}"
            file["client"]["register"]["write"] = {"command": ["sh", "-c", line]}
            self.assertIn("integrity", self.run_store(0, file, *FEW))

    def test_a_kill_of_cleave_changes_nothing(self):
        before = self.tree()
        run = self.start("test", self.write("store.json", store("rm -r old; touch {logs}/up")))
        self.await_file(run, "home/kv/store/*/nodes/n1/up")
        run.kill()
        run.communicate()
        self.assertEqual(self.tree(), before)

    def test_the_files_and_runs_of_the_release_before_views_keep_their_verdicts(self):
        subprocess.run(["tar", "xzf", HERE.parent / "released/87015f4.tgz", "--strip-components=1",
                        "--one-top-level=layers"], cwd=self.folder, check=True)
        for run in "grpc-valid", "localhost-valid", "stalls-valid", "rules-invalid":
            self.cleave(int(run.endswith("invalid")), "check", f"layers/{run}")
        self.cleave(0, "list", "targets", "layers/grpc/kv.json")
        self.cleave(0, "test", "layers/kv/kv.json", *CALM, "--ops", "100")

    @unittest.skipUnless(os.uname().machine == "x86_64", "clocks need x86-64")
    def test_a_clock_fault_takes_effect(self):
        self.strike(0, store(), ("clock", {"change": "jump", "ms": 5000}))

    def test_mistakes_are_named(self):
        for code, fields, words in [(254, {"private_files": False}, 'needs "private_files"'),
                                    (254, {"data_paths": ["d/{id}"]}, "without placeholders"),
                                    (255, {"data_paths": ["."]}, "holds the target file"),
                                    (255, {"data_paths": ["store"]}, "give --store another"),
                                    (255, {"shared_paths": ["none"]}, "none does not exist")]:
            self.assertIn(words, self.run_store(code, store(**fields), *FEW))


RESTART = [{"after": {"log": "edited"}, "f": "start-kill", "value": {"shape": "all"}},
           {"after": {"ms": 50}, "f": "stop-kill"}]


class Edits(Project):
    """The user saves half of a file while the clients work, and then the server restarts."""

    def edit(self, code, file, name, *command):
        faults = self.write("faults.json", {"faults": RESTART})
        process = self.start(*(command or ["test", self.write("store.json", file)]), "--schedule",
                             faults, "--time-limit", "8s", "--rate", "50", "--recovery-time", "3s")
        self.await_file(process, "home/kv/store/*/*/history.jsonl")
        history = next(self.folder.glob("store/*/*/history.jsonl"))
        while '"ok","f":"write"' not in history.read_text() and process.poll() is None:
            time.sleep(0.02)
        (self.folder / name).write_text("def half(")
        with (data_of(history.parent) / "nodes/n1/server.log").open("a") as log:
            log.write("edited\n")
        said = process.communicate(timeout=240)[0]
        self.assertEqual(process.returncode, code, said)
        self.assertIn("start-kill", history.read_text())
        return said

    def test_a_restarted_server_has_the_source_of_the_beginning(self):
        self.assertNotIn("changed", self.edit(0, store(), "journal_store.py"))

    def test_a_package_is_not_frozen_so_its_change_is_no_fault_of_the_store(self):
        (self.folder / "node_modules").mkdir()
        self.write("node_modules/part.py", "")
        file = store(f"PYTHONPATH=node_modules {sys.executable} -Bm part")
        self.assertIn("part.py has changed during", self.edit(2, file, "node_modules/part.py"))
        self.cleave(2, "check", "store/latest")

    def test_without_private_files_nothing_is_frozen_and_the_store_is_not_blamed(self):
        file = store("cd {dir}", "{data}/journal", private_files=False)
        del file["data_paths"]
        self.assertIn("journal_store.py has changed", self.edit(2, file, "journal_store.py"))

    def test_all_runs_of_a_suite_test_one_build(self):
        self.write("store.json", store())
        self.write("suite.json", {"seeds": 3, "tests": [
            {"name": "kv", "args": "store.json --nemesis none --ops 40 --op-timeout 30s"}]})
        process = self.start("suite", "suite.json", "--output", "layers")
        self.await_file(process, "home/kv/layers/night.json")
        self.write("journal_store.py", "def half(")
        self.assertIn("3 runs passed", process.communicate(timeout=240)[0])


class Drafts(Project):
    def words(self, before, file, more=""):
        self.write("start.sh",
                   f"set -e\n{before}\nexec {sys.executable} journal_store.py 9001 {file}")
        return ["init", "kv", "--ports", "9001", "--start", f"sh start.sh {more}", "--read",
                "curl localhost:9001/{key}", "--write", "curl localhost:9001/{key} -d {value}"]

    def data_paths(self, *words):
        self.cleave(0, *self.words(*words))
        lines = (self.folder / "kv.json").read_text().splitlines()
        return json.loads("".join(one for one in lines if "// " not in one))["data_paths"]

    def test_old_data_is_hidden_and_a_rewritten_configuration_is_not(self):
        self.assertEqual(self.data_paths("echo >>old/file", "data/journal"), ["data/"])
        self.cleave(0, "test", "kv.json", *FEW)

    def test_a_file_that_only_the_script_reads_stays_and_a_backup_keeps_no_data_visible(self):
        self.write("data/settings", "needed")
        self.assertEqual(self.data_paths("cat data/settings", "data/journal"), ["data/journal"])
        (self.folder / "kv.json").unlink()
        self.assertEqual(self.data_paths("cp -r data backup", "data/journal"), ["data/"])

    def test_a_folder_that_the_server_needs_loses_only_its_data(self):
        self.write("data/settings", "needed")
        server = (self.folder / "journal_store.py").read_text()
        self.write("journal_store.py", "open('data/settings').close()\n" + server)
        self.assertEqual(self.data_paths("", "data/journal"), ["data/journal"])

    def test_a_server_that_refuses_old_data_gets_none(self):
        self.assertEqual(self.data_paths("[ ! -e $1/journal ] || [ -e $1/j ]", "$1/j", "data"),
                         ["data/"])

    def test_a_named_database_is_hidden_although_only_its_log_grows(self):
        old = sqlite3.connect(self.folder / "kv.db")
        old.executescript("create table kv(k primary key, v); insert into kv values ('k0', '7')")
        old.close()
        self.assertIn("kv.db", self.data_paths("", "$1", "kv.db"))

    def test_data_from_after_init_is_hidden_in_any_folder(self):
        outside = f"/var/lib/{self.top.name}"
        self.assertEqual(self.data_paths(f"mkdir -p {outside}", "wal-7"), ["wal-#"])
        self.assertFalse(os.path.exists(outside))
        shutil.copy(self.folder / "data/journal", self.folder / "wal-7")
        self.cleave(0, "test", "kv.json", *FEW)

    def test_the_file_has_no_secret_and_no_home(self):
        self.variables["OPENER"] = "made-up-words"
        paths = self.data_paths('[ "$2" = made-up-words ]', "$1",
                                f"~/.kv/file $OPENER {self.folder}")
        self.assertEqual(paths, ["~/.kv/"])
        self.assertNotRegex((self.folder / "kv.json").read_text(), f"made-up|{self.top}")

    def test_only_an_unedited_failed_draft_is_replaced(self):
        for _ in range(2):
            self.cleave(255, *self.words("rm -r data; false", ""))
        self.write("kv.json", (self.folder / "kv.json").read_text().replace("40s", "50s"))
        self.assertIn("exists already", self.cleave(254, *self.words("", "j")))

    def test_an_interruption_keeps_the_draft_for_the_next_init(self):
        init = self.start(*self.words("", "journal"))
        self.await_file(init, "tmp/cleave-*/start-2/nodes/n1/server.log")
        init.send_signal(signal.SIGINT)
        self.assertNotIn("killed", init.communicate()[0])
        self.assertIn("replaces this draft", (self.folder / "kv.json").read_text())
        self.assertIn('"journal"', (self.folder / "kv.json").read_text())

    def test_the_counters_of_a_jvm_are_no_data(self):
        counters = "mkdir -p /tmp/hsperfdata_made-up; echo 1 >/tmp/hsperfdata_made-up/7"
        self.assertEqual(self.data_paths(counters, "wal"), ["wal"])

    def test_an_interruption_leaves_nothing(self):
        init = self.start(*self.words("sleep 1000", ""))
        self.await_file(init, "tmp/cleave-*/*/nodes/n1/server.log")
        init.send_signal(signal.SIGINT)
        init.communicate()
        self.assertEqual([*self.top.glob("tmp/cleave-*"), *self.folder.glob("kv.json*")], [])


LOSS = ("power-loss", {"unsynced": "lost"})
POINT = ("crash-point", {"how": "power-loss", "unsynced": "lost", "call": "write"})


@unittest.skipUnless(HAS_FUSE, "this user cannot open /dev/fuse")
class Disks(Project):
    def test_damage_waits_for_a_slow_start_and_hits_only_data(self):
        server = (self.folder / "journal_store.py").read_text()
        self.write("journal_store.py", textwrap.dedent("""
            import os, sys, time
            os.makedirs("/tmp/hsperfdata_made-up", exist_ok=True)
            open("/tmp/hsperfdata_made-up/7", "w").write("1" * 10**7)
            if not os.path.exists("table"): open("table", "w").write("x" * 10**6)
            if set(open("table", "rb").read()) != set(b"x"): time.sleep(7), sys.exit("corrupt")
            """) + server)
        for file in {}, {"file": "t*e"}:
            self.strike(0, store(nodes=3, roles={"a": 1, "b": 2}, serves="a"),
                        ("damage", {"kind": "flip"} | file))
            self.assertIn('"refused"', self.stored("history.jsonl"))

    def test_a_loss_is_named_by_the_servers_path_and_its_copy_starts(self):
        first = "if [ -e old ]; then rm -r old; else touch {logs}/again; fi"
        self.strike(1, store(first, "data/journal lazy"), LOSS)
        self.assertIn('"file":"data/journal"', self.stored("history.jsonl"))
        run = (self.folder / "store/latest").resolve()
        (run / "nodes/n1/again").unlink(missing_ok=True)
        self.await_file(self.start("restart", run, "--from", "power-loss-1", "--yes"), "**/again")

    def test_damage_strikes_only_what_the_server_has_written(self):
        file = store("echo x >~/.kv/j", nodes=3, roles={"spare": 2, "main": 1}, serves="main")
        self.strike(0, file, ("damage", {"kind": "flip"}))
        self.assertRegex(self.stored("history.jsonl"),
                         r'"file":"~/.kv/j","size":\d+,"differs-at":\d')

    def test_a_replaced_node_begins_without_data(self):
        file = store("ls >>{logs}/seen; rm -r old", nodes=2, replace=True,
                     roles={"spare": 1, "main": 1}, serves="main")
        self.strike(0, file, ("replace", {}))
        seen = self.stored("nodes/n1/seen").split()
        self.assertEqual((seen.count("old"), seen.count("data")), (2, 0))

    def test_a_server_may_have_unnamed_files(self):
        unnamed = f"{sys.executable} -c 'import os; os.open(\".\", os.O_TMPFILE | os.O_WRONLY)'"
        if tuple(map(int, os.uname().release.split(".")[:2])) < (6, 10):
            unnamed = ":"  # No overlay has them.
        self.strike(0, store(unnamed), LOSS)

    def test_a_power_loss_of_an_unused_disk_has_no_effect(self):
        file = store(file="{logs}/journal lazy", private_files=False, copy=["journal_store.py"])
        del file["data_paths"]
        self.assertIn("had written nothing to its disk", self.strike(2, file, LOSS))


class Machines(Project):
    def inside(self, mounts):
        self.prefix = ["unshare", "-Urm", "sh", "-ec", f'{mounts}; cd "$PWD"; exec "$@"', "-"]

    def works(self, before="rm -rf old/file; touch ~/new"):
        return self.run_store(0, store(self.listen("home/.kv/s") + "\n" + before), *FEW)

    def test_an_ordinary_user(self):
        if os.getuid() == 0:
            self.program = shutil.copy(CLEAVE, self.top / "cleave")
            subprocess.run(["chown", "-R", "65534:65534", self.top], check=True)
            self.prefix = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
        self.works()
        subprocess.run([*self.prefix, "rm", "-r", self.folder / "store"], check=True)

    def test_no_fuse_and_a_mount_in_the_home(self):
        (self.top / "home/drive").mkdir()
        self.inside("mount -t tmpfs none ~/drive; touch ~/drive/file; "
                    "[ ! -e /dev/fuse ] || mount --bind /dev/null /dev/fuse")
        self.works("rm ~/drive/file; mkdir ~/.new")

    def test_a_run_on_an_overlay_gets_copies(self):
        for name in "store", "layers":
            (self.folder / name).mkdir()
        self.inside("mount -t tmpfs none layers; mkdir layers/l layers/u layers/w; mount -t overlay"
                    " -o userxattr,lowerdir=layers/l,upperdir=layers/u,workdir=layers/w none store")
        self.variables["XDG_STATE_HOME"] = str(self.folder / "store/state")
        self.assertIn("each node has a copy of your folder", self.works())
        if HAS_FUSE:
            self.strike(0, store(), LOSS)
            self.strike(1, store(file="data/journal lazy"), LOSS)

    def test_the_results_have_no_copy_of_a_file_that_the_servers_left_alone(self):
        # A mount below the project keeps it from having an overlay.
        self.write(".env", "TOKEN=made-up")
        self.write("settings", "old ")
        self.inside("mount -t tmpfs none old")
        self.run_store(1, store("echo new >>settings", nodes=2), *CALM)
        files = [file for file in self.data().rglob("*") if file.is_file()]
        self.assertEqual([file for file in files if file.name in (".env", "journal_store.py")], [])
        settings = {file.read_text() for file in files if file.name == "settings"}
        self.assertEqual(settings, {"old new\n"})
        self.assertTrue(any("saved" in file.parts and file.name == "settings" for file in files))

    def initializes(self, before, file):
        self.cleave(0, *Drafts.words(self, before, file))

    def test_a_script_removes_its_data_where_memory_has_no_extended_attributes(self):
        source = self.write("layers.c", """
            #include <string.h>
            #include <sys/syscall.h>
            #include <unistd.h>
            int mount(const char* from, const char* to, const char* type, long flags, void* data) {
              if (type && !strcmp(type, "tmpfs")) type = "ramfs";
              return syscall(SYS_mount, from, to, type, flags, data);
            }""")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self.top / "old.so", self.folder / source],
                       check=True)
        self.variables["LD_PRELOAD"] = str(self.top / "old.so")
        self.initializes("rm -r data; mkdir data", "data/journal")

    def test_a_script_replaces_its_files_in_a_temporary_folder_with_a_mount_below(self):
        for name in "drive", "kv":
            (self.top / "tmp" / name).mkdir()
        self.inside("mount -t tmpfs none $TMPDIR/drive")
        self.initializes("rm -r $TMPDIR/kv; mkdir $TMPDIR/kv; exec >$TMPDIR/file", "$TMPDIR/kv/j")

    def test_the_project_belongs_to_a_second_group(self):
        self.become_user()
        subprocess.run(["chgrp", "-R", "4712", self.folder], check=True)
        self.initializes("touch old/new; echo >>old/file", "data/journal")

    def become_user(self):
        if os.getuid() != 0:
            self.skipTest("it needs root")
        self.program = shutil.copy(CLEAVE, self.top / "cleave")
        subprocess.run(["chown", "-R", "4711:4711", self.top], check=True)
        self.prefix = ["setpriv", "--reuid=4711", "--regid=4711", "--groups=4712"]

    def test_a_server_sees_the_users_id_libraries_and_toolchain(self):
        server = (self.folder / "journal_store.py").read_text()
        self.write("journal_store.py", "import codec, os; assert os.getuid() == 4711\n"
                                       "assert os.system('tool') == 0\n" + server)
        (self.top / "home/.kv/codec.py").touch()
        (self.top / "home/.kv/tool").symlink_to("/bin/true")
        self.become_user()
        self.variables |= {"PYTHONPATH": f"{self.top}/home/.kv", "PATH": "/run/shell:/usr/bin"}
        self.prefix[:0] = ["unshare", "-m", "sh", "-ec",
                           'mount -t tmpfs none /run; ln -s ~/.kv /run/shell; exec "$@"', "-"]
        self.initializes("", "data/journal")
        self.cleave(0, "test", "kv.json", *FEW)
        # Without a script, the file itself has the variables.
        (self.folder / "kv.json").unlink()
        words = Drafts.words(self, "", "")
        words[words.index("--start") + 1] = "python3 journal_store.py 9001 data/journal"
        self.cleave(0, *words)
        self.variables["PYTHONPATH"] = ""
        self.cleave(0, "test", "kv.json", *FEW)


@unittest.skipUnless(HAS_FUSE, "this user cannot open /dev/fuse")
class Stores(Project):
    def in_view(self, name):
        text = json.dumps(example(name)).replace("{data}", "data")
        return json.loads(text) | {"nodes": 1, "private_files": True, "data_paths": ["data/"]}

    def test_sqlite(self):
        self.strike(0, store(file="data/kv.db"), LOSS, POINT)
        self.assertIn("write data/kv.db-wal", self.stored("history.jsonl"))
        self.strike(1, store(file="data/kv.db lazy"), POINT)

    def test_redis(self):
        file = self.in_view("valkey.json")
        file["settings"]["server"] = "redis-server"
        file["start"] += ["--dir", "data"]
        self.strike(0, file, LOSS, POINT)
        file["start"] += ["--appendfsync", "no"]
        self.strike(1, file, LOSS)

    def test_etcd(self):
        self.strike(0, self.in_view("etcd.json"), LOSS, POINT)


if __name__ == "__main__":
    run_and_report()
