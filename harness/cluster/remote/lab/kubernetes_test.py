"""Whole runs on the pods of kubernetes.sh. harness/tests/whole_runs/lab_test.cc starts them:

    CLEAVE=build/release/cleave harness/cluster/remote/lab/lab.sh kubernetes python3 THIS_FILE Pods

After each test, the pods must be as they were before.
"""
import json
import os
import re
import signal
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

import kubernetes_stores as lab
from kubernetes_stores import kubectl

CUT = {"groups": [["n1"], ["n2", "n3"]]}
N1, N2, N3, ALL = {"nodes": ["n1"]}, {"nodes": ["n2"]}, {"nodes": ["n3"]}, {"shape": "all"}
ENFORCE = "pod-security.kubernetes.io/enforce"


def rounds(count: int) -> range:
    """LAB_ROUNDS asks for fewer, so that a test fits into the time that CTest gives it."""
    return range(1, min(count, int(os.environ.get("LAB_ROUNDS", count))) + 1)


def output_of(command: str) -> str:
    return subprocess.run(command, shell=True, text=True, capture_output=True).stdout


def comes_true(condition: Callable[[], bool], seconds: float = 120) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(1)
    return True


def remains() -> str:
    """Whatever Cleave has left at work, and the containers of the store that do not run."""
    left = output_of("""grep -rlx 1 --include=cgroup.freeze /sys/fs/cgroup
        for pod in /run/netns/cni-*; do nsenter --net=$pod nft list tables; done
        grep -lx cleave-agent /proc/[0-9]*/comm; grep -lz ^--context=lab /proc/[0-9]*/cmdline""")
    return left + "".join(pod["metadata"]["name"] + " is down\n" for pod in lab.pods() if not any(
        "running" in status["state"] for status in pod["status"].get("containerStatuses", [])))


def fault_results() -> list[Any]:
    history = Path("store/latest/history.jsonl")
    lines = history.read_text().split("\n")[:-1] if history.exists() else []
    return [event for event in map(json.loads, lines)
            if event["type"] == "info" and event["f"].startswith(("start-", "stop-"))]


def steps_of(*faults: tuple[str, Any]) -> list[Any]:
    """Each fault begins when the store serves, and lasts for two seconds."""
    return [step for name, value in faults
            for step in ({"after": {"ok": 20}, "f": "start-" + name, "value": value},
                         {"after": {"ms": 2000}, "f": "stop-" + name})]


class Pods(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        if "staging" not in kubectl("get", "namespaces"):
            kubectl("create", "namespace", "staging")
        lab.load_agent_image()
        lab.start_etcd()

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)
        os.environ["PATH"] = f"{lab.CLEAVE.parent}:{os.environ['PATH']}"
        self.describe()
        self.addCleanup(self.assert_nothing_remains)

    def assert_nothing_remains(self) -> None:
        self.assertTrue(comes_true(lambda: not remains()), remains())

    def describe(self, **changes: Any) -> None:
        site = {"namespace": "staging", "selector": "app=etcd", "image": lab.AGENT_IMAGE}
        Path("pods.json").write_text(json.dumps({"kubernetes": site | changes}))

    def begin(self, arguments: str) -> "subprocess.Popen[bytes]":
        output_of("rm -rf store")
        with open("output", "w") as output:
            run = subprocess.Popen([lab.CLEAVE, *arguments.split(), "--cluster=pods.json", "--yes"],
                                   stdout=output, stderr=output)
        self.addCleanup(run.kill)
        return run

    def cleave(self, arguments: str, code: int = 0) -> str:
        ended = self.begin(arguments).wait()
        said = Path("output").read_text()
        print(f"$ cleave {arguments}\n{said}", flush=True)
        self.assertEqual(ended, code, said)
        return said

    def play(self, steps: list[Any], target: str = "etcd") -> "subprocess.Popen[bytes]":
        """Returns when the last step is done. The run goes on."""
        Path("faults.json").write_text(json.dumps({"faults": steps}))
        run = self.begin(f"test {target} --schedule faults.json --rate 30 --time-limit 15m")
        comes_true(lambda: run.poll() is not None or len(fault_results()) == len(steps), 900)
        self.assertIsNone(run.poll(), Path("output").read_text())
        return run

    def assert_proven(self, run: "subprocess.Popen[bytes]") -> list[Any]:
        """Ends the run, and returns the evidence of each fault's end."""
        run.send_signal(signal.SIGINT)
        self.assertEqual(run.wait(), -signal.SIGINT, Path("output").read_text())
        self.assertNotIn("lost the agent", Path("output").read_text())
        proofs = [e["value"]["evidence"] for e in fault_results() if e["f"].startswith("stop-")]
        for evidence in proofs:
            self.assertTrue(evidence["effective"] and evidence["healed"], evidence)
        return proofs

    def test_every_fault(self) -> None:
        said = self.cleave("doctor --faults")
        self.assertEqual(len(re.findall(r"^  works ", said, re.M)), 14)

    def test_valid(self) -> None:
        for seed in rounds(5):
            self.cleave(f"test etcd --nemesis all,delete-pod --time-limit 100s --rate 15 "
                        f"--nemesis-interval 2s --seed {seed}", 2)
            checks = json.loads(Path("store/latest/results.json").read_text())["checkers"]
            self.assertEqual([one["checker"] for one in checks if one["verdict"] != "valid"],
                             ["missing-faults"])

    def test_stale_reads(self) -> None:
        self.cleave("test etcd --serializable --nemesis partition --time-limit 120s --rate 50", 1)

    def test_described(self) -> None:
        lab.start_redis()
        self.describe(selector="app=redis")
        cluster = json.loads(Path("pods.json").read_text()) | {"running": {"disposable": True}}
        Path("pods.json").write_text(json.dumps(cluster))
        self.cleave("test example-redis --nemesis pause,kill,delete-pod --time-limit 60s --rate 20")

    def test_kills_of_all(self) -> None:
        Path("faults.json").write_text(json.dumps({"faults": steps_of(("kill", ALL))}))
        for _ in rounds(20):
            self.cleave("test etcd --schedule faults.json --rate 30 --time-limit 8s")

    def test_abandoned(self) -> None:
        faults = [("partition", CUT), ("delay", {"links": ["n2>n3"], "ms": 5})]
        for turn in rounds(10):
            end = ("kill", N3) if turn % 2 == 1 else ("delete-pod", N3)
            # The pause comes last, because the liveness probe soon ends it.
            run = self.play([{"at": 0.2, "f": "start-" + name, "value": value}
                             for name, value in [*faults, end, ("pause", N2)]])
            self.assertRegex(remains(), r"(?s)cgroup\.freeze.*table \w+ cleave")
            run.send_signal(signal.SIGSTOP)  # Its child would heal in the ordinary way.
            children = Path(f"/proc/{run.pid}/task/{run.pid}/children").read_text().split()
            for pid in [*map(int, children), run.pid]:
                os.kill(pid, signal.SIGKILL)
            begin = time.monotonic()
            run.wait()
            self.assertTrue(comes_true(lambda: not re.search("freeze|table|down", remains())))
            healed = time.monotonic() - begin
            self.assert_nothing_remains()
            print(f"healed after {healed:.0f} s, all ended after {time.monotonic() - begin:.0f} s",
                  flush=True)

    def test_partition_follows_a_new_pod(self) -> None:
        before = lab.pods()[0]["status"]["podIP"]
        run = self.play([{"at": 0.2, "f": "start-partition", "value": CUT},
                         *steps_of(("delete-pod", N1))])
        after = lab.pods()[0]["status"]["podIP"]
        self.assertNotEqual(before, after)
        cut_off = ["on-node", "etcdctl", f"--endpoints={after}:2379", "get", "x"]
        self.assertNotEqual(subprocess.run(cut_off, capture_output=True).returncode, 0)
        self.assertEqual(self.assert_proven(run)[0]["successors"]["n1"]["address"], after)
        self.assertTrue(comes_true(lambda: subprocess.run(cut_off).returncode == 0))

    def test_restart_by_a_probe_is_no_crash(self) -> None:
        steps = [{"at": 1, "f": "start-pause", "value": N1}, {"at": 50, "f": "stop-pause"}]
        Path("faults.json").write_text(json.dumps({"faults": steps}))
        self.cleave("test etcd --schedule faults.json --rate 10 --time-limit 55s")
        restarts = Path("store/latest/nodes/n1/restarts.log").read_text()
        self.assertIn("no fault had ended it", restarts)

    def test_back_off(self) -> None:
        """With LAB_BACK_OFF=300s, the fifth kill lasts for longer than a minute."""
        proofs = self.assert_proven(self.play(steps_of(*[("kill", N1)] * 5)))
        self.assertEqual([list(evidence["running"]) for evidence in proofs], [["n1"]] * 5)

    def test_heal_thaws_what_a_killed_container_has_left(self) -> None:
        run = self.play([{"at": 0.2, "f": "start-pause", "value": N1}])
        run.send_signal(signal.SIGSTOP)
        for name in output_of("grep -lx cleave-agent /proc/[0-9]*/comm").split():
            group = output_of(f"sed -n s/^0:://p {Path(name).with_name('cgroup')}").strip()
            if group:
                output_of(f"echo 1 >/sys/fs/cgroup{group}/cgroup.kill")
        run.kill()
        run.wait()
        self.assertIn("cgroup.freeze", remains())
        self.assertTrue(comes_true(lambda: '"exitCode": 137' in json.dumps(
            lab.pods()[0]["status"]["ephemeralContainerStatuses"])))
        self.assertIn("n1 (pod etcd-0): continued the paused container", self.cleave("heal"))

    def test_pod_security(self) -> None:
        kubectl("delete", "pods", "-l", "app=etcd")  # A privileged entry would violate the rules.
        self.assertTrue(comes_true(lambda: len(lab.pods()) == 3 and not remains()))
        self.addCleanup(kubectl, "label", "namespace", "staging", ENFORCE + "-")
        for level in ["baseline", "restricted"]:
            kubectl("label", "--overwrite", "namespace", "staging", f"{ENFORCE}={level}")
            said = self.cleave("doctor")
            self.assertRegex(said, f'partition .*PodSecurity "{level}:latest".* capabilities')
            self.assertRegex(said, f'pause .*PodSecurity "{level}:latest": privileged')
            self.assertIn("possible: delete-pod\n", said)
        self.cleave("test etcd --nemesis delete-pod,client-reset --time-limit 30s --rate 30")

    def test_refusals(self) -> None:
        self.describe(selector="app=nothing")
        self.assertIn("0 pods match app=nothing", self.cleave("doctor", 254))
        self.describe(context="other")
        self.assertIn("other", self.cleave("doctor", 255))
        self.describe(image="localhost/pause:1")
        self.assertIn("Is localhost/pause:1 the agent's image", self.cleave("doctor", 255))

    def test_least_rights(self) -> None:
        """The guide's Job shows that the Role is enough. This shows that it needs each verb."""
        self.describe(kubectl=["kubectl", "--as=system:serviceaccount:staging:cleave"])
        role = (lab.ROOT / "docs/recipes/kubernetes-rbac.yaml").read_text()
        for verb in ["get", "list", "watch", "update", "create", "delete"]:
            kubectl("apply", "-f", "-", text=re.sub(rf"\b{verb}\b(?=[],])", "bind", role))
            said = self.cleave("test etcd --nemesis delete-pod --time-limit 5s --rate 10", 255)
            self.assertRegex(said, f"(cannot|the verb) {verb} ")

    def test_without_the_right_to_read_sets(self) -> None:
        self.describe(kubectl=["kubectl", "--as=system:serviceaccount:staging:cleave"])
        role = (lab.ROOT / "docs/recipes/kubernetes-rbac.yaml").read_text()
        kubectl("apply", "-f", "-", text=re.sub(".*statefulsets.*", "", role))
        Path("kuberc").write_text("""---\n{apiVersion: kubectl.config.k8s.io/v1beta1,
            kind: Preference, defaults: [{command: delete,
            options: [{name: interactive, default: "true"}]}]}""")
        os.environ["KUBERC"] = str(Path("kuberc").resolve())
        self.addCleanup(os.environ.pop, "KUBERC")
        said = self.cleave("test etcd --nemesis delete-pod --time-limit 30s --rate 10")
        self.assertIn("WITHOUT KNOWING whether a deleted pod comes back as it was", said)
        self.assertNotIn("are on its volumes\n", said)
        self.assertEqual({len(event["value"].get("nodes", "1")) for event in fault_results()}, {1})

    def test_no_way_back(self) -> None:
        """A rollout begins during the run. Then a store has its data beside its volume."""
        Path("faults.json").write_text(json.dumps({"faults": [
            {"at": 0.2, "f": "start-delay"}, {"at": 10, "f": "start-delete-pod", "value": N1}]}))
        run = self.begin("test etcd --schedule faults.json --rate 10 --time-limit 12s")
        self.assertTrue(comes_true(lambda: bool(fault_results())))
        before = [pod["metadata"]["uid"] for pod in lab.pods()]
        update = json.dumps({"spec": {
            "updateStrategy": {"type": "OnDelete", "rollingUpdate": None},
            "template": {"metadata": {"labels": {"release": "next"}}}}})
        kubectl("patch", "sts/etcd", "-p", update)
        self.addCleanup(kubectl, "patch", "sts/etcd", "-p", update.replace('"next"', "null"))
        run.wait()
        self.assertIn("is not deleted: a deletion would change it", json.dumps(fault_results()))
        self.assertIn("may upgrade the store", self.cleave("test etcd --nemesis delete-pod", 255))
        self.assertEqual([pod["metadata"]["uid"] for pod in lab.pods()], before)
        lab.start_redis("/tmp")
        self.addCleanup(kubectl, "delete", "sts/redis", "--cascade=foreground")
        self.describe(selector="app=redis")
        for fault in ["kill", "delete-pod"]:
            self.assertIn("the store writes /tmp/appendonlydir/",
                          self.cleave(f"test redis --nemesis {fault}", 255))

    def test_guide(self) -> None:
        """It leaves out the commands that need a registry."""
        lab.load_packages(Path("packages"))
        lab.add_volumes(1)
        os.symlink(lab.ROOT / "docs", "docs")
        page = "".join((lab.ROOT / name).read_text()
                       for name in ["docs/clusters.md", "docs/reference/pods.md"])
        for block in re.findall("```sh\n(.*?)```", page, re.S):
            if "docker push" in block:
                continue
            keyboard, terminal = os.openpty()
            os.write(keyboard, b"y\n" * 3)
            subprocess.run(["bash", "-exc", block], stdin=terminal, check=True)
        self.assertIn("VALID", next(Path("runs").glob("**/report.html")).read_text().upper())


if __name__ == "__main__":
    unittest.main()
