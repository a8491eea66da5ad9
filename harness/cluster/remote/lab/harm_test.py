"""Cleave strikes only the store, and only where no data is lost. It is started like lab_test.py."""
import json
import signal
import subprocess
import unittest
from pathlib import Path
from typing import Any

import lab_test
from lab_test import CLEAVE, CUT, HOSTS, fault_events, sh, wait_for

SHORT = "--rate 30 --concurrency 3 --time-limit 3s --nemesis-interval 500ms"
REDIS = "redis-server --protected-mode no --save '' --dir /tmp"
ETCD = "etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://a:2379"


def question(arguments: str) -> str:
    """Without a terminal, Cleave says what it would do and ends."""
    return str(sh(f"{CLEAVE} {arguments} --cluster cluster.json"))


class HostsWithStrangers(lab_test.Lab):
    state = lab_test.Hosts.state
    start_etcd = lab_test.Hosts.start_etcd

    def test_pid_files(self) -> None:
        sh("on h1 sh", f"""cd /mnt; exec >/dev/null 2>&1
            echo 4999 >/proc/sys/kernel/ns_last_pid
            sleep 999 & echo $! >sleep
            cp -L "$(command -v redis-server)" .
            ./{REDIS} --pidfile /mnt/store & {REDIS} --port 6380 --pidfile /mnt/other &
            unshare --pid --fork --mount-proc sh -c "echo 4999 >/proc/sys/kernel/ns_last_pid
                {REDIS} --port 6381 --pidfile /mnt/inside; :" &
            until [ -s store -a -s other -a -s inside ]; do sleep 0.1; done""")
        self.before = self.state()

        def name(file: str, **more: Any) -> None:
            self.describe(ssh=["h1"], running={"pid_file": f"/mnt/{file}", **more})

        name("inside")
        self.assertIn("(ssh h1): process 5000, sleep 999\n", question("test redis --nemesis pause"))
        row = {"name": "a", "args": "redis --nemesis pause --cluster cluster.json"}
        Path("suite.json").write_text(json.dumps({"tests": [row]}))
        self.assertIn("process 5000, sleep 999\n", sh(f"{CLEAVE} suite suite.json"))
        self.assertIn("process 5000, sleep 999\n", question("explore redis"))
        self.cleave("test redis --connect redis://h1:6381 --nemesis pause", 255, "in a container")
        self.cleave("doctor", says="in a container")
        name("other")
        self.cleave("test redis --nemesis pause", 255, "does not serve the store's port 6379")
        name("store")
        self.cleave("test redis --connect redis://h1:6380 --nemesis pause", 255, "port 6380")
        name("store", port=6379)
        self.cleave("doctor", says="pause, cpu")
        sh("on h1 rm /mnt/redis-server")
        name("store", start=["true"])
        self.cleave("test redis --nemesis kill", 255, "/mnt/redis-server was replaced or removed")
        self.describe(ssh=["h1"], running=True)
        output = sh(f"""{CLEAVE} test redis {SHORT} --cluster cluster.json --yes --nemesis command \
            --fault-inject 'touch on' --fault-prove 'test -e on' --fault-heal 'rm -f on'""")
        self.assertIn('"effective": true', json.dumps(fault_events()), output)

    def test_urls(self) -> None:
        self.start_etcd()
        for i in [1, 2, 3]:
            forward = f"127.0.0.1:700{i}:10.77.0.{i}:2379"
            tunnel = subprocess.Popen(["ssh", "-N", "-L", forward, f"h{i}"])
            self.addCleanup(tunnel.wait)
            self.addCleanup(tunnel.kill)
        self.assertTrue(wait_for(lambda: sh("ss -Hltn").count(":700") == 3))
        tunnels = "127.0.0.1:7003,127.0.0.1:7001,127.0.0.1:7002"
        for urls, says in [
                ("h3,h2,h1", "reach n1 (ssh h1) through h1\n"),
                (tunnels, "reach n3 (ssh h3) through 127.0.0.1:7003\n"),
                ("h2,127.0.0.1:1,h3", "n1 (ssh h1) through 127.0.0.1:1 (UNCHECKED"),
                ("h1,h2,127.0.0.1:7001", "leads to n1 (ssh h1), and so does h1"),
                ("h1,h3", "leads to n3 (ssh h3), and the run has only the first 2"),
                ("127.0.0.1:7002", "reach all 3 nodes through 127.0.0.1:7002")]:
            self.assertIn(says, question(f"test etcd --connect {urls}"))
        self.one_by_one("etcd --connect 127.0.0.1:7002", [("pause", {"nodes": ["n3"]})])
        self.one_by_one(f"etcd --op-timeout 1s --connect {tunnels}", [("partition", CUT)],
                        {"ms": 4000})
        events = map(json.loads, Path("store/latest/history.jsonl").read_text().splitlines())
        late = [e["node"] for e in events if e.get("error") == "timeout" and "node" in e]
        self.assertEqual(max(late, key=late.count), "n1")

    def test_interrupt(self) -> None:
        """The store cannot start until Cleave has ended."""
        sh("on h1 install /dev/stdin /usr/local/bin/start-late", f"""#!/bin/sh
            exec flock -n /var/tmp/lock sh -c "until [ -e /var/tmp/go ]; do sleep 0.1; done
                exec {REDIS} --pidfile /var/tmp/pid" """)
        sh("ssh h1 'touch /var/tmp/go; setsid -f start-late >/dev/null 2>&1'")
        self.assertTrue(wait_for(lambda: "pid" in sh("on h1 ls /var/tmp")))
        self.describe(ssh=["h1"], running={"pid_file": "/var/tmp/pid", "start": ["start-late"],
                                           "disposable": True})
        self.before = self.state()
        sh("on h1 rm /var/tmp/go")
        run = self.schedule("redis", [{"after": {"ok": 5}, "f": "start-kill"}], 250)
        self.await_fault(run, "start-kill")
        run.send_signal(signal.SIGINT)
        self.end(run, -signal.SIGINT, "not healed: kill n1")
        self.assertIn("interrupted while waiting for the store to start again",
                      json.dumps(fault_events()))
        sh("ssh h1 touch /var/tmp/go")

    def test_way_back(self) -> None:
        """The hosts have a /dev of their own, in which the watchdog is a plain file."""
        for host in HOSTS[:2]:
            sh(f"on {host} install /dev/stdin /usr/local/bin/start-redis", f"""#!/bin/sh
                [ ! -f /dev/watchdog ] || exec 7</dev/watchdog
                [ $(hostname) = h1 ] || set -- --replicaof h1 6379
                exec {REDIS} --pidfile /var/tmp/pid --daemonize yes "$@" """)
            sh(f"ssh {host} start-redis")
        self.assertTrue(wait_for(lambda: "link_status:up" in sh("redis-cli -h h2 info")))
        sh("redis-cli -h h1 set customer Ada; redis-cli -h h1 config set appendonly yes")
        running = {"pid_file": "/var/tmp/pid", "start": ["start-redis"]}
        self.describe(ssh=HOSTS[:2], running=running)
        self.cleave("test redis --nemesis kill", 255, "n2 (ssh h2): Redis writes no append-only")
        self.assertIn("DROP YOUR KEYS", Path("output").read_text())
        self.cleave("test redis --failovers 1 --failover-timeout 1s --nemesis kill,pause", 2,
                    "kill is left out")
        self.assertIn("at most 2 faults in at most 2 attempts", Path("output").read_text())
        self.assertEqual({e["f"] for e in fault_events() if e["f"].startswith("start-")},
                         {"start-pause"})
        self.assertEqual(sh("redis-cli -h h1 get customer"), "Ada\n")
        self.assertIn("LOSES YOUR DATA", question("doctor --faults"))

        sh("on h1 touch /dev/watchdog; redis-cli -h h1 shutdown; ssh h1 start-redis")
        self.assertTrue(wait_for(lambda: "PONG" in sh("redis-cli -h h1 ping")))
        self.describe(ssh=["h1"], running=running | {"disposable": True})
        for fault in "pause", "kill":
            self.cleave(f"test redis --nemesis {fault}", 255, "has /dev/watchdog open")

        # A manager that is no process of the store holds the device.
        sh("on h2 touch /dev/watchdog")
        sh("ssh h2 'sleep 600 7</dev/watchdog >/dev/null 2>&1 </dev/null &'")
        self.describe(ssh=["h2"], running=running | {"disposable": True})
        sh("redis-cli -h h2 replicaof no one")
        self.cleave("test redis --nemesis pause", 255, "(sleep) has /dev/watchdog open")
        self.before = self.state()

    def test_forwarded_port(self) -> None:
        sh(f"on h1 {REDIS} --port 6390 --daemonize yes")
        sh("on h1 nft -f -", """table ip pods { chain in {
            type nat hook prerouting priority -100; tcp dport 6379 dnat to 10.77.0.1:6390; }; }""")
        self.assertTrue(wait_for(lambda: "PONG" in sh("redis-cli -h h1 ping")))
        self.before = self.state()
        self.describe(ssh=["h1"])
        self.cleave(f"test {lab_test.ROOT}/targets/compatible/valkey.json --nemesis none --ops 20 "
                    "--set server=redis-server", 255, "another server answers at port 6379")
        self.assertEqual(sh("redis-cli -h h1 dbsize"), "0\n")

    def test_shared_master(self) -> None:
        Path("config").write_text("Include /etc/ssh/ssh_config\nControlMaster auto\n"
                                  f"ControlPersist 20\nControlPath {Path.cwd()}/master-%h\n")
        self.describe(ssh=HOSTS[:1], ssh_config="config", running=True)
        self.cleave("doctor")
        self.assertEqual(list(Path().glob("master-*")), [])


class ContainersWithData(lab_test.Lab):
    state = lab_test.Containers.state

    def run_etcd(self, options: str, data: str) -> None:
        sh("podman rm -f -t 0 one")
        said = sh(f"podman run -d --name one --network lab --ip 10.76.0.30 {options} "
                  "--mac-address 02:00:00:00:00:30 "
                  f"localhost/etcd {ETCD} --data-dir {data}")
        self.assertTrue(wait_for(lambda: "true" in sh(
            "busybox wget -Y off -qO- http://10.76.0.30:2379/health"), 30), said)

    def test_vanishing(self) -> None:
        sh("podman volume create --opt type=tmpfs --opt device=tmpfs memory; mkdir kept lower")
        self.describe(containers=["one"], engine="podman", running=True)
        for options, data, lost in [
                ("--tmpfs /fast", "/fast/db", "/fast"),
                ("-v memory:/db", "/db/db", "/db"),
                ("-v $PWD/lower:/db:O", "/db/db", "/db"),
                ("--shm-size 500m", "/dev/shm/db", "/dev/shm"),
                ("--read-only", "/tmp/db", "/tmp"),
                ("--read-only -v $PWD/kept:/db", "/db/db", "")]:
            self.run_etcd(options, data)
            if lost:
                self.cleave("test etcd --nemesis shutdown", 255, f"its end would erase {lost},")
                self.cleave("doctor", says="possible: ")
                self.assertRegex(Path("output").read_text(), "MISSING +kill .*would erase")
            else:
                self.one_by_one("etcd", [("kill", {"nodes": ["n1"]})], {"ms": 500})
        sh("podman rm -f -t 0 one")

    def test_compose(self) -> None:
        labels = "--label com.docker.compose.project=lab --label com.docker.compose.service=web"
        sh(f"podman run -d --name app --network lab {labels} localhost/etcd httpd -f")
        self.describe(compose="lab", engine="podman")
        self.assertIn("the store does not answer in them: app\n", question("test etcd"))
        self.run_etcd("-p 127.0.0.1:7000:2379", "/db")
        self.describe(containers=["c1", "one"], engine="podman", running=True)
        asked = question("test etcd --nemesis kill --connect 127.0.0.1:7000,10.76.0.11")
        self.assertIn("reach n2 (container one) through 127.0.0.1:7000\n", asked)
        self.assertIn("stop all of n2 (container one): etcd --listen", asked)
        self.describe(containers=["c1", "app"], engine="podman", running=True)
        self.cleave("test etcd --nemesis pause --connect 10.76.0.11", 255, "does not serve")

    def test_logout(self) -> None:
        """A scope stands for the login. Stopping it is what logind does with KillUserProcesses."""
        root = Path("/run/lab/systemd")
        sh(f"mkdir -p {root}/etc/systemd {root}/var/tmp; cp /etc/passwd {root}/etc;"
           f"ln -s usr/bin usr/sbin usr/lib usr/lib64 {root}")
        (root / "etc/systemd/logind.conf").write_text("[Login]\nKillUserProcesses=yes\n")
        (root / "etc/start").write_text(f"echo $$ >/var/tmp/pid; exec {ETCD} --data-dir /db")
        sh("podman run -d --name s --systemd always --network lab --ip 10.76.0.20 -v /usr:/usr:ro "
           f"--rootfs {root} /lib/systemd/systemd --unit systemd-journald.service")
        self.assertTrue(wait_for(lambda: "Running as" in sh(
            "podman exec s systemd-run -p DefaultDependencies=no sh /etc/start")))

        def serves() -> bool:
            return "true" in sh("busybox wget -Y off -qO- http://10.76.0.20:2379/health")

        self.assertTrue(wait_for(serves))
        login = "podman exec -i s systemd-run --quiet --scope --unit session-$$.scope \"$@\""
        self.describe(nodes=[{"exec": ["sh", "-c", login, "login"]}],
                      running={"pid_file": "/var/tmp/pid", "start": ["sh", "/etc/start"]})
        self.one_by_one("etcd", [("kill", {"nodes": ["n1"]})], {"ms": 500})
        sh("podman exec s systemctl stop 'session-*.scope'")
        self.assertTrue(serves())


if __name__ == "__main__":
    unittest.main()
