"""Whole runs on projects of a real Docker with Compose. It is started like lab_test.py:

    CLEAVE=build/release/cleave harness/cluster/remote/lab/lab.sh docker python3 THIS_FILE Compose

ROUNDS lowers the number of seeds and repetitions.
"""
import json
import os
import re
import subprocess
import time
import unittest
from pathlib import Path
from typing import Any

import lab_test
from lab_test import (CLEAVE, CUT, checks_without_pass, fault_events, sh, signal_controller,
                      wait_for)

Service = dict[str, Any]
NAMES = ["etcd1", "etcd2", "etcd3"]
ALL = {"nodes": ["n1", "n2", "n3"]}
APPLICATION = {"image": "app:1", "command": "httpd -f", "init": True}
OWN_WORKLOAD = """
import http.client
from cleave_workload import Workload, op

class Client:
    def __init__(self, store):
        self.http = http.client.HTTPConnection(store.host, store.port)

    def read(self, key, value):
        self.http.request("GET", "/version")
        return self.http.getresponse().read().decode()

class Versions(Workload):
    def ops(self, t):
        yield op("read")

    def check(self, h):
        return []
"""


def rounds(usual: int) -> range:
    return range(1, 1 + int(os.environ.get("ROUNDS", usual)))


def etcd(**more: Any) -> dict[str, Service]:
    """Three members that know each other by name, and have no fixed address."""
    members = ",".join(f"{name}=http://{name}:2380" for name in NAMES)
    return {name: {
        "image": "etcd:shell", "user": "1001", "restart": "always", "volumes": ["/data"],
        "command": f"etcd --name {name} --data-dir /data/db --initial-cluster {members} "
                   "--listen-peer-urls http://0.0.0.0:2380 --listen-client-urls http://0.0.0.0:2379"
                   f" --initial-advertise-peer-urls http://{name}:2380"
                   f" --advertise-client-urls http://{name}:2379", **more} for name in NAMES}


def inspect(container: str) -> Any:
    return json.loads(sh(f"docker inspect shop-{container}-1"))[0]


def addresses(container: str) -> list[str]:
    return [network[key] for network in inspect(container)["NetworkSettings"]["Networks"].values()
            for key in ["IPAddress", "GlobalIPv6Address"] if network[key]]


def answers(container: str, host: str, port: int = 2379) -> bool:
    host = f"[{host}]" if ":" in host else host
    return "etcdserver" in sh(
        f"docker exec shop-{container}-1 timeout 2 wget -qO- http://{host}:{port}/version")


def listeners(port: int) -> int:
    return int(sh("for pid in $(docker inspect -f '{{.State.Pid}}' $(docker ps -q)); do "
                  f"nsenter -t $pid -n ss -Hltn sport = :{port} | head -1; done 2>/dev/null"
                  " | wc -l"))


def events() -> list[Any]:
    lines = Path("store/latest/history.jsonl").read_text().split("\n")[:-1]
    return [json.loads(line) for line in lines]


class Compose(lab_test.Lab):
    def state(self) -> str:
        """Whether each container runs, with its rules and files, and what is left of Cleave."""
        return str(sh("""for c in $(docker ps -a --format '{{.Names}}' | sort); do
              set -- $(docker inspect -f '{{.State.Status}} {{.State.Pid}}' $c); echo $c $1
              [ $2 = 0 ] || { nsenter -t $2 -n nft list ruleset 2>/dev/null | grep 'table.*cleave'
                (cd /proc/$2/root && ls -A . dev tmp data 2>&1 | grep cleave); }
            done; pgrep -c cleave-agent; ls -I data "$XDG_STATE_HOME/cleave" 2>/dev/null"""))

    def up(self, services: dict[str, Service], port: int = 2379, sharers: int = 0,
           **more: Any) -> None:
        project = {"name": "shop", "services": services, **more}
        Path("compose.yaml").write_text(json.dumps(project))
        subprocess.run("docker compose --progress quiet up -d".split(), check=True)
        self.addCleanup(sh, "docker compose down -t 0 --volumes --remove-orphans")
        stores = sum(service.get("scale", 1) for name, service in services.items()
                     if name.startswith(("etcd", "redis")))
        self.assertTrue(wait_for(lambda: listeners(port) == stores + sharers))
        if "migrate" in services:
            sh("docker wait shop-migrate-1")
        self.describe(compose="shop")
        self.before = self.state()

    def play(self, target: str, steps: list[tuple[str, Any]]) -> None:
        """Each step waits for some answers. Every fault must prove its effect and its healing."""
        faults = [{"after": {"ms": 500} if f.startswith("stop") else {"ok": 10}, "f": f,
                   **({"value": value} if value else {})} for f, value in steps]
        run = self.schedule(target, faults, 250)
        self.await_fault(run, steps[-1][0])
        self.await_every_node(run)
        self.interrupt(run)
        self.assertNotRegex(json.dumps(fault_events()), '"(effective|healed)": false')

    def await_every_node(self, run: Any) -> None:
        known = len(events())
        nodes = {event["node"] for event in events() if "node" in event}
        self.assertTrue(wait_for(lambda: run.poll() is not None or nodes == {
            event.get("node") for event in events()[known:] if event["type"] == "ok"}))

    def test_guide(self) -> None:
        self.addCleanup(sh, "docker compose down -t 0 --volumes")
        self.follow_guide("A Compose project")
        self.assertTrue(wait_for(lambda: listeners(2379) == 3))
        self.before = self.state()
        self.follow_guide("Test the containers")

    def test_failovers(self) -> None:
        """etcd does not need the application, so a cut from it is a way that causes no failover."""
        self.up({**etcd(), "app": APPLICATION})
        self.describe(compose="shop", coordinators=["app"])
        self.cleave("test etcd --failovers 4 --failover-timeout 20s", 0, "coordinator cut of n")
        results = json.loads(Path("store/latest/results.json").read_text())
        rows = next(result["data"]["rows"] for result in results["checkers"]
                    if result["checker"] == "failovers")
        self.assertLessEqual({"crash", "isolation", "switchover", "freeze"},
                             {row["cause"].split()[0] for row in rows if row["to"]})
        self.assertRegex(json.dumps(fault_events()), '"n[123]>n4"')
        # A running store gets no overtime, and on a busy machine a kill takes many seconds.
        self.cleave("test etcd --nemesis kill:coordinator --nemesis-interval 3s --time-limit 40s "
                    "--rate 30", 0)
        self.assertIn('"nodes": ["n4"]', json.dumps(fault_events()))

    def test_paths(self) -> None:
        networks = {"back": {"enable_ipv6": True, "ipam": {"config": [{"subnet": "fd00:c::/64"}]}},
                    "front": {}}
        services = etcd(networks=list(networks))
        for i, name in enumerate(NAMES):
            services[name]["ports"] = [f"{7001 + i}:2379"]
        self.up({**services, "app": {**APPLICATION, "networks": ["front"]}}, networks=networks)
        gateway = inspect("etcd1")["NetworkSettings"]["Networks"]["shop_front"]["Gateway"]

        def open_paths(client: str, server: str) -> list[bool]:
            link_local = re.findall("fe80[^/]*", sh(
                f"docker exec shop-{server}-1 ip -6 address show eth0"))
            return [answers(client, address) for address in addresses(server)] + [
                answers(client, gateway, 7001 + NAMES.index(server))] + [
                "1 packets received" in sh(
                    f"docker exec -u 0 shop-{client}-1 ping -c 1 -W 2 {address}%eth0")
                for address in link_local]

        self.assertEqual(open_paths("etcd1", "etcd2"), [True] * 5)
        run = self.schedule("etcd", [{"at": 0.2, "f": "start-partition", "value": CUT}], 250)
        self.await_fault(run, "start-partition")
        self.assertEqual(open_paths("etcd1", "etcd2"), [False] * 5)
        self.assertEqual(open_paths("etcd2", "etcd1"), [False] * 5)
        self.assertEqual(open_paths("etcd2", "etcd3"), [True] * 5)
        self.assertTrue(answers("app", "etcd1"))
        self.interrupt(run)
        self.one_by_one("etcd", [(name, {"shape": "all"}) for name in ["duplicate", "reset"]])

    def swap(self, run: Any) -> None:
        """While Cleave keeps n1 killed, n2 starts again and so gets the lower address of n1."""
        self.await_fault(run, "start-kill")
        sh("docker restart -t 0 shop-etcd2-1")
        self.await_fault(run, "stop-kill")

    def test_moves(self) -> None:
        services = etcd()
        services["etcd2"]["depends_on"] = ["etcd1"]
        self.up(services)
        first, second = addresses("etcd1"), addresses("etcd2")
        run = self.schedule("etcd", [
            {"after": {"ok": 10}, "f": "start-partition", "value": CUT},
            {"after": {"ms": 100}, "f": "start-kill", "value": {"nodes": ["n1"]}},
            {"after": {"ms": 10000}, "f": "stop-kill"}], 250)
        self.swap(run)
        self.assertEqual((addresses("etcd1"), addresses("etcd2")), (second, first))
        self.assertEqual([answers("etcd3", name) for name in NAMES], [False, True, True])
        self.assertFalse(answers("etcd1", "etcd2"))
        known = len(events())

        def served() -> list[str]:
            return [event["node"] for event in events()[known:] if event["type"] == "ok"]

        self.assertTrue(wait_for(lambda: served().count("n2") > 20))
        self.assertNotIn("n1", served())
        self.interrupt(run)

    def test_replicas(self) -> None:
        """The engine chooses their published ports anew at each start."""
        url = "http://shop-etcd-$$i:2380"
        members = ",".join(f"e{i}=" + url.replace("$$i", str(i)) for i in [1, 2, 3])
        script = (r"i=$$(nslookup $$(hostname -i) | sed -n 's/.*shop-etcd-\(.\).*/\1/p'); exec "
                  f"etcd --name e$$i --data-dir /data/db --initial-cluster {members} "
                  f"--initial-advertise-peer-urls {url} --listen-peer-urls http://0.0.0.0:2380 "
                  "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:2379")
        self.up({"etcd": {"image": "etcd:shell", "scale": 3, "restart": "on-failure",
                          "ports": ["127.0.0.1::2379"], "command": ["sh", "-c", script]}})

        def published() -> list[str]:
            return [sh(f"docker port shop-etcd-{i} 2379").strip() for i in [1, 2, 3]]

        ports = published()
        sh("docker compose run -d etcd sleep 999")
        self.before = self.state()
        self.describe(compose="shop", services=["etcd"])
        self.play("etcd --connect " + ",".join(ports), [("start-kill", ALL), ("stop-kill", None)])
        self.assertNotEqual(published(), ports)

    def test_hardened(self) -> None:
        hard = {"read_only": True, "tmpfs": ["/tmp"], "cap_drop": ["ALL"],
                "security_opt": ["no-new-privileges:true"]}
        services = etcd()
        services["etcd1"].update(hard)
        services["etcd2"].update(hard, image="etcd:bare")
        services["etcd3"].update(image="etcd:bare", init=True)
        self.up({**services, "app": APPLICATION,
                 "migrate": {"image": "etcd:bare", "command": "etcd --version"}})
        self.play("etcd", [("start-kill", ALL), ("stop-kill", None),
                           ("start-partition", CUT), ("stop-partition", None)])
        self.assertIn("does not answer in them: shop-app-1\n", Path("output").read_text())
        self.cleave("heal", says="(container shop-etcd3-1): nothing was left")

    def test_errors(self) -> None:
        services = etcd(image="etcd:bare")
        services["etcd3"].update(read_only=True, volumes=[], tmpfs=["/data:uid=1001"])
        self.up(services)
        self.cleave("test etcd", 255, '"sh": executable file not found')
        self.assertIn("it is read-only, and has no volume", Path("output").read_text())
        self.describe(containers=["shop-etcd1-1"], running=True, agent="/typo")
        self.cleave("doctor", 255, "stat /typo: no such file")
        self.describe(containers=["typo"], running=True)
        self.cleave("doctor", 255, "No such container: typo")
        self.describe(compose="typo")
        self.cleave("doctor", 255, "docker compose ls")
        self.describe(compose="shop", engine=["docker", "--host", f"unix://{Path.cwd()}/none"])
        self.cleave("doctor", 255, "Cannot connect to the Docker daemon")
        self.describe(compose="shop", services=["etcd1"])
        sh("docker pause shop-etcd1-1")
        self.cleave("test etcd", 255, "is paused")
        sh("docker unpause shop-etcd1-1")

    def test_described(self) -> None:
        """A shell script is the client, and gets the server's address as an argument."""
        subprocess.run(["add-image", "redis:bare", "redis-server"], check=True)
        self.up({"app": APPLICATION, "redis": {
            "image": "redis:bare", "depends_on": ["app"],
            "command": "redis-server --protected-mode no --dir /data --appendonly yes "
                       "--appendfsync always"}}, 6379)
        first = addresses("redis")
        sh("docker stop shop-app-1")
        self.before = self.state()
        self.describe(compose="shop", running={"disposable": True})
        self.cleave("test example-redis --nemesis pause,kill --nemesis-interval 2s "
                    "--time-limit 20s --rate 20")
        self.assertNotEqual(addresses("redis"), first)

    def test_own_client(self) -> None:
        """The client of a user's workload gets the address when it starts."""
        self.up({"app": APPLICATION, **etcd(depends_on=["app"])})
        first = [addresses(name) for name in NAMES]
        sh("docker stop shop-app-1")
        self.before = self.state()
        Path("versions.py").write_text(OWN_WORKLOAD)
        self.play("etcd --workload ./versions.py", [("start-kill", ALL), ("stop-kill", None)])
        self.assertNotEqual([addresses(name) for name in NAMES], first)

    def test_commands(self) -> None:
        """A user's own commands freeze or end a container, and Cleave's agent with it."""
        self.up(etcd())
        for inject, heal, status in [("pause", "unpause", "paused"), ("kill", "start", "exited")]:
            for name, line in [("inject", f"docker {inject} shop-etcd1-1"),
                               ("heal", f"docker {heal} shop-etcd1-1 || true"),
                               ("prove", f"docker ps -qf status={status} | grep .")]:
                Path(name).write_text(f"#!/bin/sh\n{line}\n")
                Path(name).chmod(0o755)
            self.play("etcd --fault-inject ./inject --fault-heal ./heal --fault-prove ./prove",
                      [("start-command", {"nodes": ["n1"]}), ("stop-command", None),
                       ("start-partition", CUT), ("stop-partition", None)])

    def test_data_in_memory(self) -> None:
        self.up(etcd(volumes=[], tmpfs=["/data:uid=1001"]))
        self.cleave("test etcd --nemesis kill", 255, "its end would erase /data,")

    def test_shared_network(self) -> None:
        self.up({**etcd(), "app": {**APPLICATION, "network_mode": "service:etcd2"}}, sharers=1)
        self.cleave("test etcd --nemesis kill", 255, "namespaces: shop-app-1 (network)")
        self.assertIn("does not answer in them: shop-app-1\n",
                      sh(f"{CLEAVE} test etcd --nemesis pause --cluster cluster.json"))
        self.describe(compose="shop", services=["app"])
        self.cleave("test etcd --nemesis pause", 255, "does not serve the store's port")
        self.assertTrue(answers("app", "etcd1"))

    def test_urls(self) -> None:
        """Published ports in the wrong order, and one of them for all nodes."""
        services = etcd()
        for i, name in enumerate(NAMES):
            services[name]["ports"] = [f"127.0.0.1:{7001 + i}:2379"]
        self.up(services)
        self.play("etcd --connect 127.0.0.1:7003,127.0.0.1:7002,127.0.0.1:7001",
                  [("start-pause", {"nodes": ["n1"]}), ("stop-pause", None)])
        self.assertIn("n1 (container shop-etcd1-1) through 127.0.0.1:7001",
                      Path("output").read_text())
        self.one_by_one("etcd --connect 127.0.0.1:7002", [("partition", CUT)])

    def test_verdicts(self) -> None:
        self.expect_valid_runs([1, 2, 3])

    def test_more_verdicts(self) -> None:
        """Five runs would not end within the time limit of one test."""
        self.expect_valid_runs([4, 5])

    def expect_valid_runs(self, seeds: list[int]) -> None:
        self.up({**etcd(), "app": APPLICATION})
        seconds = os.environ.get("SECONDS_OF_RUN", 120)
        for seed in seeds[:len(rounds(len(seeds)))]:
            words = f"--seed {seed} --time-limit {seconds}s --rate 30"
            self.cleave(f"test etcd --nemesis all {words}", 2)
            self.assertEqual(checks_without_pass(), ["missing-faults"])
            print(Path("output").read_text(), flush=True)

    def test_stale_reads(self) -> None:
        self.up(etcd())
        self.expect_stale_read()

    def test_all_killed(self) -> None:
        """Before each run a stranger takes or frees a low address, so that the nodes move."""
        self.up({"app": APPLICATION, **etcd(depends_on=["app"])})
        faults = [{"after": {"ok": 20}, "f": "start-kill", "value": ALL},
                  {"after": {"ms": 1000}, "f": "stop-kill"}]
        for number in rounds(20):
            if number % 2 == 1:
                sh("docker stop shop-app-1")
            else:
                sh("docker compose stop -t 0; docker compose start")
            self.assertTrue(wait_for(lambda: listeners(2379) == 3))
            self.before = self.state()
            first = [addresses(name) for name in NAMES]
            self.end(self.schedule("etcd", faults, 15))
            moved = sum(addresses(name) != old for name, old in zip(NAMES, first))
            print(f"run {number}: valid, {moved} nodes moved", flush=True)

    def test_abandoned(self) -> None:
        self.up(etcd())
        everything = [addresses(name) for name in NAMES]
        for number in rounds(10):
            if number % 2 == 1:
                self.abandon("etcd", "SIGKILL")
                continue
            run = self.schedule("etcd", [{"at": 0.2, "f": "start-kill", "value": ALL}], 250)
            self.await_fault(run, "start-kill")
            began = time.monotonic()
            signal_controller(run, "SIGKILL")
            run.wait()
            self.assert_as_before(30)
            print(f"all killed: as before after {time.monotonic() - began:.1f} s", flush=True)
            self.assertEqual([addresses(name) for name in NAMES], everything)
        self.assertIn("nothing was left", sh(f"{CLEAVE} heal --cluster cluster.json"))


if __name__ == "__main__":
    unittest.main()
