"""hunts_test.py CLEAVE: `gallery run --hunt`, in an installation whose gallery has a toy store."""
import json
import shutil
import sys

import described_test
from described_test import Case

from scripted_test import run_and_report

# The store counts its starts in a file, and drops the odd elements in the start that `loses` names.
SERVER = """
    import json, sys
    from http.server import BaseHTTPRequestHandler
    from socketserver import ThreadingTCPServer

    with open(sys.argv[2], "a") as starts:
        starts.write("x")
        loses = starts.tell() == int(sys.argv[3])
    elements = []

    class Requests(BaseHTTPRequestHandler):
        def do_GET(self):
            if self.path != "/":
                elements.append(int(self.path[1:]))
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps([e for e in elements if not (loses and e % 2)]).encode())

    ThreadingTCPServer((sys.argv[1], 7000), Requests).serve_forever()
    """
URL = "http://{ip}:{port}/"
BUILT = described_test.CLEAVE


class Hunts(Case):
    def hunt(self, code, losing_start):
        """Returns the seeds and verdicts of the finding's runs, and the verdicts of the control."""
        toy = self.folder / "share/cleave/targets/toy"
        toy.mkdir(parents=True)
        (self.folder / "bin").mkdir()
        described_test.CLEAVE = shutil.copy(BUILT, self.folder / "bin")
        self.write(toy / "toy.json", {
            "name": "toy", "nodes": 1, "ports": {"port": 7000}, "ready": URL,
            "start": [sys.executable, "-S", str(self.write(toy / "server.py", SERVER)), "{ip}",
                      str(self.folder / "starts"), str(losing_start)],
            "client": {"set": {"add": {"url": URL + "{value}", "method": "GET"},
                               "read": {"url": URL, "value": "$[*]"}}}})
        run = "toy --workload set --nemesis none --concurrency 2 --op-timeout 30s --no-audit --ops "
        self.write(toy / "gallery.json", {"tests": [{
            "name": "odd", "args": run + "60", "control": run + "61", "expect": "lost write",
            "about": {"title": "Odd elements are <lost>", "why": "A switch", "source": "This test",
                      "measured": {"shown": 20, "runs": 20}}}]})
        self.assertIn("measured: shown in 20 of 20 runs", self.cleave(0, "gallery"))
        self.cleave(code, "gallery", "run", "odd", "--hunt")
        night = self.folder / "store/suites/gallery/latest"
        self.assertIn("Odd elements are &lt;lost&gt;", (night / "index.html").read_text())
        summary = json.loads((night / "summary.json").read_text())
        self.assertEqual(summary["counts"]["not-run"], 0)
        runs = summary["runs"]
        return ([(run["seed"], run["verdict"]) for run in runs if run["test"] == "odd"],
                [run["verdict"] for run in runs if run["test"] == "odd/control"])

    def test_it_stops_at_the_first_hit(self):
        self.assertEqual(self.hunt(0, 3), ([(1, "valid"), (2, "invalid")], ["valid"]))

    def test_it_fails_once_luck_is_no_excuse(self):
        self.assertEqual(self.hunt(1, 6), ([(seed, "valid") for seed in (1, 2, 3, 4)], ["valid"]))

    def test_an_invalid_control_ends_it(self):
        self.assertEqual(self.hunt(1, 2), ([(1, "valid")], ["invalid"]))


if __name__ == "__main__":
    run_and_report()
