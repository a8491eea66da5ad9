"""init_test.py CLEAVE: from the commands of a README to a verdict."""
import sys

from described_test import CALM, Case, toy

from scripted_test import run_and_report

CURL = ["--write", "curl -s localhost:9001/kv/{key} -d {value}",
        "--read", "curl localhost:9001/kv/{key}"]
LOCKED = """
import http.server, sys
class Locked(http.server.BaseHTTPRequestHandler):
    do_GET = do_POST = do_PUT = lambda self: self.send_error(403)
http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Locked).serve_forever()
"""


class Init(Case):
    def init(self, code, variables, *client):
        self.write("readme_store.py", toy("readme_store.py"))
        (self.folder / "data").mkdir(exist_ok=True)
        self.write("data/k0", "the user's")
        self.write("Procfile", "".join(
            f"kv{n}: {variables} {sys.executable} readme_store.py "
            f"{self.write(f'{n}.yaml', f'port: 900{n}')} ./data\r\n" for n in (1, 2)))
        return self.cleave(code, "init", "kv", "--ports", "9001,9002", "--procfile", "Procfile",
                           *client)

    def test_a_correct_store_is_valid_and_the_users_data_stays(self):
        said = self.init(0, "", *CURL)
        self.assertIn("each run begins without your data/k0", said)
        self.assertIn("test kv.json", said)
        drafted = (self.folder / "kv.json").read_text()
        self.assertIn('"leader_only": true', drafted)
        self.assertIn('change "guessed" to false', " ".join(said.split("explore kv")[1].split()))
        self.write("kv.json", drafted.replace('"guessed": true', '"guessed": false'))
        self.cleave(0, "test", "kv.json", *CALM, "--ops", "200")
        self.assertNotIn(("write", "fail"), {(one["f"], one["type"]) for one in self.events()})
        self.assertEqual([file.read_text() for file in (self.folder / "data").iterdir()],
                         ["the user's"])
        self.assertIn("exists already", self.init(254, "", *CURL))

    def test_a_bug_is_found_through_the_stores_own_client(self):
        self.write("kvctl", '#!/bin/sh\nexec curl -s "$1/$2" ${3:+-d $3}')
        (self.folder / "kvctl").chmod(0o755)
        self.init(0, "FORWARD=1 BUG='yes please'", "--read", "./kvctl localhost:9001 {key}",
                  "--write", "./kvctl localhost:9001 {key} {value}")
        self.assertNotRegex((self.folder / "kv.json").read_text(), "leader_only|client_chooses")
        self.assertIn("stale-read", self.cleave(1, "test", "kv.json", *CALM))

    def test_the_file_says_if_the_client_takes_no_address(self) -> None:
        self.write("kvctl", '#!/bin/sh\nexec curl -s "localhost:9001/$1" ${2:+-d $2}')
        (self.folder / "kvctl").chmod(0o755)
        self.init(0, "FORWARD=1", "--read", "./kvctl {key}", "--write", "./kvctl {key} {value}")
        self.assertIn('"client_chooses_node": true', (self.folder / "kv.json").read_text())

    def locked(self, *more):
        self.write("locked.py", LOCKED)
        said = self.cleave(255, "init", "kv", "--ports", "9001", "--start",
                           f"{sys.executable} locked.py {{port}}", *CURL, *more)
        return " ".join(said.split())

    def test_a_refused_login_is_not_taken_for_a_slow_election(self):
        said = self.locked()
        self.assertRegex(said, "refuses the login .*403")
        self.assertNotRegex(said, "start_timeout|Starting it again")

    def test_a_setup_whose_login_is_refused_has_failed(self):
        self.assertRegex(self.locked("--setup", "curl -X PUT localhost:9001/bucket"),
                         '"setup" exited with .*403 Forbidden')

    def test_a_mistake_leaves_no_file(self):
        self.assertIn("twice", self.init(254, "", *CURL[:3], CURL[3] + " --retry 3"))
        self.assertIn("'key'?", self.init(254, "", *CURL[:3], CURL[3] + "/{kye}"))
        self.assertFalse((self.folder / "kv.json").exists())


if __name__ == "__main__":
    run_and_report()
