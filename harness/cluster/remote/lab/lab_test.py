"""Whole runs on the hosts and containers of lab.sh. lab_test.cc in harness/tests starts them:

    CLEAVE=build/release/cleave THIS_FOLDER/lab.sh ssh python3 THIS_FILE Hosts.test_guide

After each test, the machines must be as they were before.
"""
import json
import os
import runpy
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

CLEAVE = Path(os.environ["CLEAVE"]).resolve()
ROOT = Path(__file__).resolve().parents[4]
NIGHTLY = os.environ.get("CLEAVE_NIGHTLY") == "1"
HOSTS = ["h1", "h2", "h3"]
START_ETCD = """#!/bin/sh
name=$(hostname); url=http://10.77.0.${name#h}
echo $$ >/var/tmp/etcd.pid
exec etcd --name $name --data-dir ~/etcd >>/var/tmp/etcd.log 2>&1 \\
  --initial-cluster h1=http://10.77.0.1:2380,h2=http://10.77.0.2:2380,h3=http://10.77.0.3:2380 \\
  --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380 \\
  --listen-client-urls $url:2379 --advertise-client-urls $url:2379
"""
CUT = {"groups": [["n1"], ["n2", "n3"]]}
ENDLESS = [("partition", CUT), ("delay", {"links": ["n2>n3"], "ms": 5}),
           ("pause", {"nodes": ["n2"]}), ("kill", {"nodes": ["n3"]})]


def sh(command, text=""):
    return subprocess.run(command, shell=True, input=text, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def wait_for(condition, seconds=90):
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.3)
    return True


def signal_controller(run, name):
    """The command has a child, which would heal in the ordinary way if it were spared."""
    if run.poll() is not None:
        return
    run.send_signal(signal.SIGSTOP)
    for pid in [*map(int, sh(f"pgrep -P {run.pid}").split()), run.pid]:
        os.kill(pid, signal.Signals[name])


def fault_events():
    history = Path("store/latest/history.jsonl")
    lines = history.read_text().split("\n")[:-1] if history.exists() else []
    return [event for event in map(json.loads, lines) if event.get("process") == "nemesis"]


def checks_without_pass():
    """Containers lack some faults of a group. Nothing else may keep a run from a pass."""
    checks = json.loads(Path("store/latest/results.json").read_text())["checkers"]
    return [check["checker"] for check in checks if check["verdict"] != "valid"]


class Lab(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        os.environ.update(XDG_STATE_HOME=folder.name, PATH=f"{CLEAVE.parent}:{os.environ['PATH']}")
        self.before = self.state()

    def tearDown(self):
        self.assert_as_before()

    def assert_as_before(self, seconds=90):
        if not wait_for(lambda: self.state() == self.before, seconds):
            self.assertEqual(self.before, self.state())

    def describe(self, **cluster):
        Path("cluster.json").write_text(json.dumps(cluster))

    def begin(self, arguments):
        sh("rm -rf store")
        with open("output", "w") as output:
            run = subprocess.Popen([CLEAVE, *arguments.split(), "--cluster=cluster.json", "--yes"],
                                   stdout=output, stderr=output)
        self.addCleanup(run.kill)
        return run

    def end(self, run, code=0, says=""):
        self.assertEqual(run.wait(), code, Path("output").read_text())
        self.assertIn(says, Path("output").read_text())

    def interrupt(self, run):
        run.send_signal(signal.SIGINT)
        self.end(run, -signal.SIGINT)
        # It is vacuous if no operation was ok between the last fault and the signal.
        self.assertRegex(Path("output").read_text(), "UNKNOWN|VACUOUS")
        self.assertNotIn("lost the agent", Path("output").read_text())

    def cleave(self, arguments, code=0, says=""):
        self.end(self.begin(arguments), code, says)

    def schedule(self, target, steps, seconds):
        Path("faults.json").write_text(json.dumps({"faults": steps}))
        return self.begin(f"test {target} --schedule faults.json --rate 30 --time-limit {seconds}s")

    def expect_stale_read(self):
        """One member stays cut off until it has served a stale read, which ends the run."""
        cut = {"after": {"ok": 20}, "f": "start-partition", "value": CUT}
        self.end(self.schedule("etcd --serializable", [cut], 500), 1, "stale")

    def await_fault(self, run, f):
        def done():
            return any(event["f"] == f and event["type"] == "info" for event in fault_events())
        wait_for(lambda: run.poll() is not None or done(), 200)
        self.assertTrue(done(), Path("output").read_text())

    def one_by_one(self, target, faults, length=None):
        """Each fault lasts for some answers, and must prove its effect and its healing."""
        steps = []
        for name, value in faults:
            steps += [{"after": {"ok": 10}, "f": "start-" + name, "value": value},
                      {"after": length or {"ok": 5, "ms": 700}, "f": "stop-" + name}]
        run = self.schedule(target, steps, 250)
        self.await_fault(run, steps[-1]["f"])
        self.interrupt(run)
        for name, _ in faults:
            said = json.dumps([e for e in fault_events() if e["f"].split("-", 1)[-1] == name])
            self.assertIn('"effective": true', said)
            self.assertIn('"healed": true', said)

    def in_the_middle(self, target="etcd"):
        steps = [{"at": 0.2, "f": "start-" + name, "value": value} for name, value in ENDLESS]
        run = self.schedule(target, steps, 250)
        self.await_fault(run, steps[-1]["f"])
        self.assertIn("table ip cleave", self.state())
        return run

    def abandon(self, target, how):
        run = self.in_the_middle(target)
        began = time.monotonic()
        if how == "cut":
            sh("nft -f -", "table inet cut { chain c { type filter hook input priority 0; drop; }; "
                           "chain d { type filter hook output priority 0; drop; }; }")
        else:
            signal_controller(run, how)
        self.assert_as_before(30 if NIGHTLY else 90)
        print(f"{target}, {how}: as before after {time.monotonic() - began:.1f} s", flush=True)
        if how == "cut":
            sh("nft delete table inet cut")
            self.end(run, 2, "lost the agent")
        signal_controller(run, "SIGKILL")
        run.wait()

    def follow_guide(self, section, page="docs/clusters.md"):
        guides = runpy.run_path(ROOT / "harness/tests/guides/guides_test.py")
        text = (ROOT / page).read_text().split(f"\n## {section}\n")[1].split("\n## ")[0]
        steps = list(guides["steps_of"](text))
        self.assertTrue(steps)
        for step in steps:
            guides["follow"](*step)


class Hosts(Lab):
    def setUp(self):
        for host in HOSTS:
            sh(f"on {host} nft -f -", """table inet own { chain input {
                type filter hook input priority 0; ct state invalid drop; }; }""")
        super().setUp()
        self.describe(ssh=HOSTS)

    def state(self):
        """sshd keeps the session of a silent client, and sudo stays the parent of what it runs."""
        return "".join(sh(f"on {host} sh", """nft list ruleset; ip -4 route; cat /proc/mounts
            ls -A /tmp /var/tmp /home/tester; find /home/tester ! -user tester
            ps -eo state,user,comm | awk '$1 != "Z" && $3 !~ /^(sshd.*|sudo|ps|awk|sh)$/ {
                print $1 == "T", $2, $3 }'""") for host in HOSTS)

    def start_etcd(self):
        for host in HOSTS:
            sh(f"on {host} install /dev/stdin /usr/local/bin/start-etcd", START_ETCD)
            sh(f"ssh {host} setsid -f start-etcd")
        for host in HOSTS:
            self.assertTrue(wait_for(lambda: "ready to serve" in
                                     sh(f"on {host} cat /var/tmp/etcd.log")))
        self.describe(ssh=HOSTS, running={"pid_file": "/var/tmp/etcd.pid", "start": ["start-etcd"],
                                          "log": "/var/tmp/etcd.log"})
        self.before = self.state()

    def test_started(self):
        self.one_by_one("raft", [("partition", CUT), ("delay", {"shape": "all", "ms": 5}),
                                 ("kill", {"nodes": ["n2"]})])

    def test_heal(self):
        self.start_etcd()
        self.abandon("etcd", "SIGKILL")
        run = self.in_the_middle()
        signal_controller(run, "SIGSTOP")
        for host in HOSTS:
            sh(f"on {host} sh", "p=$(pgrep -x cleave-agent); kill -STOP $p; kill -KILL $p")
        signal_controller(run, "SIGCONT")
        self.end(run, 2, "lost the agent")
        self.assertIn("1 tester etcd", self.state())
        self.cleave("heal", says="(ssh h3): started the store again")
        self.assert_as_before()
        self.cleave("heal", says="(ssh h2): nothing was left")

    def test_refusals(self):
        sh("ssh h1 sh", "sleep 999 >/dev/null 2>&1 & echo $! >new; cp new old; touch -d -1hour old;"
                        "echo 1 >init")
        self.before = self.state()
        for running, fault, code, why in [
                (True, "pause", 255, 'no "pid_file"'),
                (True, "clock", 254, "never sets"),
                ({"pidfile": "/a"}, "pause", 254, "pid_file"),
                ({"pid_file": "/home/tester/new"}, "kill", 255, 'no "start"'),
                ({"pid_file": "/home/tester/new", "start": ["typo"]}, "kill", 255, "no program"),
                ({"pid_file": "/home/tester/old"}, "pause", 255, "stale"),
                ({"pid_file": "/home/tester/init"}, "pause", 255, "is pid 1")]:
            self.describe(ssh=["h1"], running=running)
            self.cleave(f"test etcd --nemesis {fault}", code, why)
        self.describe(nodes=[{"ssh": "h1"}, {"exec": ["ssh", "-J", "h1", "h2"]}, {"ssh": "h3"}])
        self.cleave("test raft --nemesis partition", 255, "its own way in")

    def test_running(self):
        self.start_etcd()
        bad = ["delay", "loss", "duplicate", "reorder", "corrupt", "rate", "reset", "flap"]
        processes = ["pause", "cpu", "kill", "oom-kill", "shutdown"]
        self.one_by_one("etcd", [("partition", CUT), ("hold", CUT)]
                        + [(name, {"shape": "leader"}) for name in bad]
                        + [(name, {"nodes": ["n1"]}) for name in processes])
        self.assertIn("etcd", Path("store/latest/nodes/n1/store.log").read_text())

    def test_own_commands(self):
        """Their store runs already, or Cleave starts it."""
        for name, line in [("put", "etcdctl --command-timeout 1s put key value"),
                           ("kept", '[ "$(etcdctl get key --print-value-only)" != wrong ]'),
                           ("spoil", "etcdctl put key wrong")]:
            Path(name).write_text(f"#!/bin/sh\n{line}\n")
            Path(name).chmod(0o755)
        test = "test etcd --check ./kept --time-limit 15s --nemesis partition:one --run "
        self.cleave(test + "./put", says="Your check passed")
        self.start_etcd()
        self.cleave(test + "./put", says="CANNOT limit their load or what they write")
        self.cleave(test + "./spoil", 1, "check-failed")

    def test_verdicts(self):
        for target in ["raft", "etcd", "example-store --set quorum=2 --set sync=yes"]:
            self.cleave(f"test {target} --nemesis all --time-limit 120s --rate 50")

    def test_stale_reads(self):
        self.expect_stale_read()

    def test_abandoned(self):
        for target in ["raft", "etcd"]:
            if target == "etcd":
                self.start_etcd()
            for how in ["SIGKILL", "cut"] * int(os.environ.get("ROUNDS", 5)):
                self.abandon(target, how)

    def test_guide(self):
        self.follow_guide("Machines over ssh")
        self.assert_as_before()
        self.start_etcd()
        self.follow_guide("A store that is running on the machines")


class Containers(Lab):
    def setUp(self):
        super().setUp()
        self.describe(compose="lab", engine="podman")

    def state(self):
        return sh("""podman inspect -f '{{.State.Status}} {{.State.Pid}}' c1 c2 c3 |
            while read status pid; do echo $status; nsenter -t $pid -n nft list ruleset; done
            pgrep -c cleave-agent""")

    def test_faults(self):
        self.one_by_one("etcd", [("partition", CUT), ("hold", CUT)] + [
            (name, {"nodes": ["n2"]}) for name in ["pause", "kill", "oom-kill", "shutdown"]])
        self.assertIn("etcd", Path("store/latest/nodes/n2/stdout.log").read_text())
        self.assertEqual(sh("podman exec c2 ls /tmp"), "")
        self.cleave("test etcd --nemesis cpu", 255, "is pid 1")
        sh("podman run -d --rm --name brief --network lab localhost/etcd sleep 999")
        self.describe(containers=["brief"], engine="podman", running=True)
        self.cleave("test etcd --nemesis kill", 255, "--rm")

    def test_released_lines(self):
        self.cleave("doctor", says="n2 (container c2)")
        self.cleave("heal", says="n2 (container c2): nothing was left")

    def test_restart(self):
        run = self.schedule("etcd", [{"at": 1, "f": "start-partition", "value": CUT},
                                     {"at": 2, "f": "start-kill", "value": {"nodes": ["n1"]}},
                                     {"after": {"ms": 500}, "f": "stop-kill"}], 250)
        self.await_fault(run, "stop-kill")
        rule = "{ 10.76.0.12, 10.76.0.13 }"
        self.assertIn(rule, self.state())
        sh("podman restart -t 0 c1")
        self.assertTrue(wait_for(lambda: rule in self.state()))
        self.interrupt(run)
        self.assertEqual(sh("grep -c restored store/latest/nodes/n1/restarts.log"), "2\n")

    def test_abandoned(self):
        self.abandon("etcd", "SIGKILL")
        self.abandon("etcd", "SIGSTOP")
        run = self.in_the_middle()
        signal_controller(run, "SIGSTOP")
        for note in filter(Path.is_file, Path("cleave").iterdir()):
            os.kill(int(note.read_text().split()[1]), signal.SIGKILL)
        signal_controller(run, "SIGKILL")
        run.wait()
        self.assertIn("paused", self.state())
        self.cleave("heal", says="(container c3): started the container again")

    def test_unit(self):
        """This machine's systemd runs etcd in an unprivileged container."""
        root = Path("/run/lab/systemd")
        sh(f"mkdir -p {root}/etc/systemd/system {root}/var/tmp; cp /etc/passwd {root}/etc;"
           f"ln -s usr/bin usr/sbin usr/lib usr/lib64 {root}")
        url = "http://10.76.0.20:2379"
        (root / "etc/systemd/system/db.service").write_text(
            "[Unit]\nDefaultDependencies=no\nAfter=systemd-journald.service\n"
            "Wants=systemd-journald.service\n[Service]\nRestart=on-failure\n"
            f"ExecStart=/usr/bin/etcd --listen-client-urls {url} --advertise-client-urls {url}\n")
        sh("podman run -d --name s --systemd always --network lab --ip 10.76.0.20 -v /usr:/usr:ro "
           f"--rootfs {root} /lib/systemd/systemd --unit db.service")
        self.assertTrue(wait_for(lambda: "true" in sh(f"busybox wget -Y off -qO- {url}/health")))
        self.describe(containers=["s"], engine="podman", running={"unit": "db"})
        faults = [(name, {"nodes": ["n1"]}) for name in ["pause", "kill", "shutdown"]]
        self.one_by_one("etcd", faults, {"ms": 2000})
        self.assertIn("restarted", json.dumps(fault_events()))
        self.assertIn("etcd", Path("store/latest/nodes/n1/store.log").read_text())
        self.assertEqual(sh("podman exec s systemctl is-active db"), "active\n")
        sh("podman exec s systemctl mask --runtime db")
        self.cleave("test etcd --nemesis kill", 255, "db.service is masked")

    def test_guide(self):
        self.follow_guide("One service of a project", "docs/reference/containers.md")


if __name__ == "__main__":
    unittest.main()
