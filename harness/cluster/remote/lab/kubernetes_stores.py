"""Images and StatefulSets for the lab of kubernetes.sh, written as charts write them: without root,
capabilities or a shell, with a liveness probe, and with their data on claimed volumes."""
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[4]
CLEAVE = Path(os.environ["CLEAVE"]).resolve()
AGENT_IMAGE = "registry.example/cleave-agent:1"
MEMBERS = ",".join(f"etcd-{i}=http://etcd-{i}.etcd:2380" for i in range(3))
ETCD = ["etcd", "--name=$(POD)", "--data-dir=/data/etcd", "--initial-cluster=" + MEMBERS,
        "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
        "--initial-advertise-peer-urls=http://$(POD).etcd:2380",
        "--advertise-client-urls=http://$(POD).etcd:2379"]
REDIS = ["redis-server", "--protected-mode", "no", "--appendonly", "yes"]


def kubectl(*words: str, text: str = "") -> str:
    return subprocess.run(["kubectl", "-n", "staging", *words], input=text, text=True, check=True,
                          stdout=subprocess.PIPE).stdout


def pods() -> Any:
    return json.loads(kubectl("get", "pods", "-l", "app", "-o", "json"))["items"]


def copy_libraries(program: str, root: Path) -> None:
    listed = subprocess.run(["ldd", program], capture_output=True, text=True).stdout
    # A newer GCC's libraries lie outside the loader's own folders, so it needs its cache.
    for library in [*re.findall(r"(/\S+) \(", listed), "/etc/ld.so.cache"]:
        if not Path(library).is_relative_to(root):
            (root / library[1:]).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(library, root / library[1:])


def load_image(name: str, *programs: str, tarball: Path | None = None) -> None:
    """The image has these programs of this machine and their libraries, and Cleave's tarball."""
    with tempfile.TemporaryDirectory() as folder:
        root = Path(folder, "root")
        (root / "bin").mkdir(parents=True)
        (root / "tmp").mkdir()
        (root / "tmp").chmod(0o1777)
        for program in programs:
            copy = shutil.copy(shutil.which(program) or program, root / "bin")
            copy_libraries(copy, root)
        if tarball:
            (root / "opt").mkdir()
            subprocess.run(["tar", "-xf", tarball, "-C", root / "opt", "--strip-components=1"],
                           check=True)
            (root / "bin/cleave").symlink_to("/opt/bin/cleave")
            copy_libraries(str(root / "opt/bin/cleave"), root)
        if "busybox" in programs:
            subprocess.run(["chroot", root, "/bin/busybox", "--install", "-s", "/bin"], check=True)
        image = Path(folder, "image.tar")
        subprocess.run([ROOT / "harness/package/image.sh", root, name, image], check=True)
        subprocess.run(["load-image", image], check=True)


def load_agent_image() -> None:
    beside = CLEAVE.with_name("cleave-agent")
    installed = CLEAVE.parents[1] / "libexec/cleave/cleave-agent"
    load_image(AGENT_IMAGE, str(beside if beside.exists() else installed))


def load_packages(folder: Path) -> None:
    """The guide's two images. CLEAVE_PACKAGES may name what `./cleave package` has made."""
    if "CLEAVE_PACKAGES" in os.environ:
        folder = Path(os.environ["CLEAVE_PACKAGES"])
    else:
        subprocess.run([ROOT / "harness/package/package.sh", CLEAVE.parent, folder], check=True)
    subprocess.run(["load-image", next(folder.glob("cleave-agent-*.tar")), AGENT_IMAGE], check=True)
    load_image("registry.example/cleave-kubectl:1", "busybox", "kubectl",
               tarball=next(folder.glob("cleave-*.tar.gz")))


def add_volumes(count: int) -> None:
    for _ in range(count):
        folder = tempfile.mkdtemp(dir="/run/lab")
        os.chmod(folder, 0o777)
        kubectl("create", "-f", "-", text=json.dumps({
            "apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"generateName": "disk-"},
            "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
                     "hostPath": {"path": folder}}}))


def start_store(name: str, replicas: int, command: list[str], probe: Any) -> None:
    add_volumes(replicas)
    container = {
        "name": name, "image": f"localhost/{name}:1", "command": command,
        "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}],
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        "livenessProbe": {**probe, "initialDelaySeconds": 10, "periodSeconds": 5,
                          "timeoutSeconds": 3},
        "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
    pod = {"containers": [container], "terminationGracePeriodSeconds": 5,
           "securityContext": {"runAsUser": 1001, "runAsNonRoot": True,
                               "seccompProfile": {"type": "RuntimeDefault"}}}
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    kubectl("apply", "-f", "-", text=json.dumps({
        "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": name},
        "spec": {"serviceName": name, "replicas": replicas, "podManagementPolicy": "Parallel",
                 "selector": {"matchLabels": {"app": name}},
                 "template": {"metadata": {"labels": {"app": name}}, "spec": pod},
                 "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}]}}))
    kubectl("rollout", "status", "--timeout=180s", "statefulset/" + name)


def start_etcd() -> None:
    start_store("etcd", 3, ETCD, {"httpGet": {"path": "/version", "port": 2379}})


def start_redis(data: str = "/data") -> None:
    load_image("localhost/redis:1", "redis-server")
    start_store("redis", 1, [*REDIS, "--dir", data], {"tcpSocket": {"port": 6379}})
