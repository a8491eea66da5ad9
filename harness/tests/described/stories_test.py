"""stories_test.py CLEAVE: a report follows a lost write to the disk."""
import json

from described_test import Case

from scripted_test import needs_namespaces, run_and_report

SERVER = """
    import os, socketserver, sys, threading
    habit, lock = sys.argv[2], threading.Lock()
    coded = (lambda text: text[::-1]) if habit == "scrambles" else str
    log = open("log", "a", buffering=1)
    os.fsync(log.fileno())
    data = dict(coded(line).split() for line in open("log"))

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            for line in self.rfile:
                key, *value = line.decode().split()
                with lock:
                    if value:
                        print(coded(f"{key} {value[0]}"), file=log)
                        if habit == "syncs":
                            os.fsync(log.fileno())
                        data[key] = value[0]
                    self.wfile.write(data.get(key, "null").encode() + b"\\n")

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    Server((sys.argv[1], 8000), Handler).serve_forever()
    """
LINE = {"url": "tcp://{ip}:8000", "expect": "."}
LOSS = {"faults": [{"after": {"ok": 100}, "f": "start-power-loss",
                    "value": {"nodes": ["n1"], "unsynced": "lost"}},
                   {"after": {"ms": 100}, "f": "stop-power-loss"}]}


class Stories(Case):
    def store(self, habit):
        needs_namespaces()
        try:
            open("/dev/fuse", "r+b", buffering=0).close()
        except OSError:
            self.skipTest("this machine has no FUSE")
        self.write("kv.py", SERVER)
        return {"name": "kv", "nodes": 1, "start": ["python3", "{dir}/kv.py", "{ip}", habit],
                "ready": LINE["url"], "client": {"register": {
                    "read": LINE | {"send": "{key}"}, "write": LINE | {"send": "{key} {value}"}}}}

    def doctor(self, habit):
        return " ".join(self.cleave(0, "doctor", self.write("kv.json", self.store(habit))).split())

    def lose_power(self, code, habit):
        return self.run_store(code, self.store(habit), "--seed", 1,
                              "--schedule", self.write("loss.json", LOSS),
                              "--ops", 300, "--rate", 60, "--concurrency", 3, "--keep-going")

    def test_a_valid_run_says_how_durable_its_acknowledgements_were(self):
        self.assertIn("usually 1 of 1 node had synced it, and at the least 1",
                      self.lose_power(0, "syncs"))

    def test_a_write_without_a_sync_is_followed_to_the_power_loss(self):
        self.assertRegex(self.lose_power(1, "forgets"), "No read looked|and then vanished")
        [first, *_] = json.loads(self.stored("results.json"))["checkers"][0]["anomalies"]
        story = " ".join(step["text"] for step in first["detail"]["story"]["steps"])
        self.assertRegex(story, "sent the write.*wrote it to `log`, without a sync.*0 of 1 node "
                                "had synced it.*A power loss took it from n1.*missed it")
        (self.folder / "store/latest/report.html").unlink()
        self.cleave((0, 1), "report", "store/latest")
        self.assertIn("A power loss took it from n1.</td>", self.stored("report.html"))

    def test_nothing_is_said_of_disks_that_do_not_show_the_keys(self):
        self.assertNotIn("had synced", self.lose_power(1, "scrambles") + self.stored("report.html"))

    def test_doctor_counts_only_the_syncs_that_the_store_waits_for(self):
        self.assertIn("usually 1 of 1 node had synced it, and at the least 1", self.doctor("syncs"))
        self.assertIn("usually 0 of 1 node had synced it", self.doctor("forgets"))

    def test_doctor_claims_nothing_if_the_disks_do_not_show_the_keys(self):
        self.assertNotIn("durability", self.doctor("scrambles"))


if __name__ == "__main__":
    run_and_report()
