"""timeline_test.py CLEAVE: a reader who zooms into the report of a real store can read it."""
import html
import json
import os
import re
import shutil
import sys
import unittest
from pathlib import Path

from scripted_test import main, needs_namespaces, run

CLEAVE = Path(sys.argv.pop(1)).resolve()
# Presses + again and again, and notes each time what the timeline writes. Printing paints it.
# The address keeps a write in view, because a slow set-up may fill the middle of the run.
PROBE = """<script>(async () => {
  const root = document.documentElement, canvas = document.getElementById('timeline-canvas');
  while (!root.dataset.ready && !root.dataset.error) await new Promise(go => setTimeout(go, 50));
  const views = [];
  canvas.getContext('2d').fillText = text => views.at(-1).push(text);
  const press = key => canvas.dispatchEvent(new KeyboardEvent('keydown', {key}));
  for (let zoom = 0; zoom < 10; ++zoom) {
    views.push([]);
    dispatchEvent(new Event('beforeprint'));
    press('+');
    location.hash = 'time=SECONDS';
    dispatchEvent(new Event('hashchange'));
  }
  const legend = document.getElementById('timeline-legend').innerText;
  document.body.textContent = JSON.stringify({views, legend});
})()</script>"""


class Timeline(unittest.TestCase):
    def zoom_into(self, target):
        needs_namespaces()
        if not shutil.which("chromium"):
            self.skipTest("Chromium is not installed (apt-get install chromium)")
        done = run(CLEAVE, "test", target, "--nemesis", "none", "--time-limit", "4s",
                   "--rate", 300, "--seed", 1, "--store", target)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        folder = Path(target, "latest").resolve()
        events = [json.loads(line) for line in (folder / "history.jsonl").read_text().splitlines()]
        writes = [event for event in events if event.get("f") == "write"]
        probe = PROBE.replace("SECONDS", str(writes[len(writes) // 2]["time"] / 1e9))
        page = re.sub("<meta http-equiv=[^>]*>", "", (folder / "report.html").read_text(), 1)
        (folder / "probed.html").write_text(page.replace("</body>", probe + "</body>"))
        as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
        dom = run("chromium", "--headless", *as_root, "--disable-gpu", "--no-first-run",
                  "--disable-background-networking", "--disable-component-update",
                  "--host-resolver-rules=MAP * ~NOTFOUND", "--virtual-time-budget=60000",
                  "--window-size=1280,900", f"--user-data-dir={folder}/profile", "--dump-dom",
                  (folder / "probed.html").as_uri()).stdout
        seen = json.loads(html.unescape(re.search("<body>(.*)</body>", dom, re.S)[1]))

        written = {f'write "{event["key"]}" {event["value"]}' for event in writes}
        labels = {text for view in seen["views"] for text in view}
        self.assertGreater(len(written & labels), 1, labels)
        self.assertTrue(any(re.fullmatch(r'read "\w+" = \w+', text) for text in labels), labels)
        self.assertIn("log line", seen["legend"])

    def test_two_clients_on_each_node_of_etcd(self):
        self.zoom_into("etcd")

    def test_ten_clients_on_one_node_of_postgres(self):
        self.zoom_into("postgres")


if __name__ == "__main__":
    main()
