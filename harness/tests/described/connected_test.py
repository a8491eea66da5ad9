"""connected_test.py CLEAVE [CLASS]: the requests of a target file, on servers in this process."""
import base64
import copy
import json
import os
import random
import re
import socketserver
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from described_test import Case

from scripted_test import run_and_report

AT = "http://{ip}:{port}"
ABSENT = {"status": 404, "means": "absent"}
REGISTER = {"read": {"url": AT + "/kv/{key}", "value": "$.v", "answers": [ABSENT]},
            "write": {"method": "PUT", "url": AT + "/kv/{key}", "body": {"v": "{value}"}}}


class Handler(BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1

    def do_GET(self):
        self.sent = json.loads(self.rfile.read(int(self.headers["Content-Length"])) or "null")
        self.tag = ""
        with self.server.lock:
            self.server.saw.append((self.path, dict(self.headers)))
            status, value = self.server.answer(self)
        body = (value if isinstance(value, str) else json.dumps(value)).encode()
        self.send_response_only(status)
        self.send_header("ETag", self.tag)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_POST = do_GET


class ConnectedCase(Case):
    def listen(self, kind, handler):
        traits = {"request_queue_size": 64, "daemon_threads": True, "handle_error": lambda *_: None}
        server = type("Server", (kind,), traits)(("127.0.0.1", 0), handler)
        server.lock, server.saw, server.port = threading.Lock(), [], server.server_address[1]
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def serve(self, habit=lambda request, data: None):
        """A correct store of registers, except where the habit has an answer of its own."""
        data = {}

        def answer(request):
            if own := habit(request, data):
                return own
            if request.command == "PUT":
                data[request.path] = request.sent["v"]
                return 200, {"ok": True}
            return (200, {"v": data[request.path]}) if request.path in data else (404, {})

        server = self.listen(ThreadingHTTPServer, Handler)
        server.answer = answer
        return server

    def connect(self, code, server, *more, url="http://127.0.0.1:%d", **fields):
        store = {"name": "web", "client": {"register": REGISTER}, **fields}
        return self.run_store(code, store, "--connect", url % server.port, "--yes", "--seed", "1",
                              *(more or ("--ops", "300", "--op-timeout", "30s")))


class Routes(ConnectedCase):
    def test_requests_follow_the_url_and_the_plan_names_the_others(self):
        named, other, admin = self.serve(), self.serve(), self.serve(lambda *_: (200, "<html>"))
        table = json.loads(json.dumps(REGISTER).replace("{port}", str(other.port)))
        said = self.connect(0, named, url="http://localhost:%d/staging", client={"register": table},
                            ready=f"http://{{ip}}:{admin.port}/", http={"headers": {"X-A": "b"}})
        self.assertEqual(other.saw, [])
        self.assertEqual({(path[:18], headers["Host"]) for path, headers in named.saw},
                         {("/staging/kv/cleave", f"localhost:{named.port}")})
        self.assertIn(f'send "ready" to http://localhost:{admin.port}', said)
        self.assertEqual(admin.saw[0][1]["x-a"], "b")

    def test_tls_that_no_request_would_get_is_refused_before_any_is_sent(self):
        server = self.serve()
        said = self.connect(254, server, url="http://me:made-up@127.0.0.1:%d?sslmode=require")
        self.assertIn("cannot honour ?sslmode=", said)
        self.assertEqual(server.saw, [])
        self.assertIn("honour ?tsl=", self.connect(254, server, url="http://127.0.0.1:%d?tsl=1"))

    def test_a_night_tells_of_the_data_that_it_had_to_leave(self):
        self.write("store.json", {"name": "web", "client": {"register": REGISTER},
                                  "cleanup": ["false", "{prefix}"]})
        args = f"store.json --connect 127.0.0.1:{self.serve().port} --ops 300 --op-timeout 30s"
        suite = self.write("suite.json", {"seeds": 1, "tests": [{"name": "web", "args": args}]})
        said = self.cleave(0, "suite", suite, "--history", "nights", "--yes")
        night = self.folder / "nights/latest"
        for text in said, (night / "index.html").read_text(), (night / "junit.xml").read_text():
            self.assertIn("please remove the keys that begin with cleave_", text)

    def test_heal_runs_the_cleanup_only_for_the_whole_name_of_a_run(self):
        server, name = self.serve(lambda *_: (200, "")), "cleave_20270103_0123456789ab"
        for code, run, path in (254, "cleave", "{prefix}"), (254, name, ""), (0, name, "{prefix}"):
            store = {"name": "web", "client": {"register": REGISTER}, "cleanup": f"{AT}/rm/{path}"}
            self.cleave(code, "heal", self.write("store.json", store), "--ended", run, "--yes",
                        "--connect", f"http://127.0.0.1:{server.port}")
        self.assertEqual([path for path, _ in server.saw], [f"/rm/{name}_"])

    def test_a_target_that_only_starts_servers_names_the_one_to_use(self):
        self.assertIn("cleave test postgres",
                      self.cleave(254, "test", "patroni", "--connect", "127.0.0.1:1"))

    def test_a_refused_login_is_sent_once_and_stays_hidden(self):
        for fields in {}, {"ready": AT + "/"}, {"setup": AT + "/login"}:
            for status in 401, 403:
                server = self.serve(lambda request, _: (status, request.headers["Authorization"]))
                said = self.connect(255, server, url="http://me:made-up@127.0.0.1:%d", **fields)
                self.assertIn("refuses the login", said)
                self.assertEqual(len(server.saw), 1)
                kept = said + self.stored("responses.json") + self.stored("history.jsonl")
                self.assertNotIn(base64.b64encode(b"me:made-up").decode(), kept)

    def test_a_setup_that_lacks_its_value_is_sent_once(self):
        server = self.serve(lambda *_: (200, {"auth": {"id": "made-up"}}))
        said = self.connect(255, server, from_setup={"token": "secret"},
                            setup={"url": AT + "/login", "values": {"token": "$.token"}})
        self.assertIn('lacks "token" ($.token): {"auth":{"id":"***"}}', said)
        self.assertEqual(len(server.saw), 1)

    def test_a_setup_goes_on_at_the_request_that_failed(self):
        answers = [(200, {"id": 7}), (503, ""), (200, "")]
        server = self.serve(lambda *_: answers and answers.pop(0))
        self.connect(0, server, setup=[{"url": AT + "/a", "values": {"db": "$.id"}}, AT + "/{db}"])
        self.assertEqual([path for path, _ in server.saw[:3]], ["/a", "/7", "/7"])


class Responses(ConnectedCase):
    def forgets(self, answer):
        lots = random.Random(1)
        return self.serve(lambda request, data: request.command == "GET" and (
            request.path not in data or lots.random() < 0.25) and answer)

    def test_a_store_that_forgets_keys_never_passes_and_the_advice_convicts_it(self):
        for answer in [(200, {"found": False}), (200, ""), (200, {"v": ""}), (500, "no such key"),
                       (404, "<html><title>Not Found</title>"), (200, {"v": "None"})]:
            said = self.connect((2, 255, 1), self.forgets(answer), "--ops", "300",
                                "--recovery-time", "1s")
            self.assertNotIn("stale-read", said)
            advice = json.JSONDecoder().raw_decode(said.split('the line "answers": ')[1])[0]
            table = copy.deepcopy(REGISTER)
            table["read"]["answers"] = advice
            self.assertIn("returned null",
                          self.connect(1, self.forgets(answer), client={"register": table}))

    def test_a_value_that_misses_expect_is_not_dropped(self):
        for code, words, expect, answer in [
                (0, "", {"$.down": None}, lambda value: {"v": value, "down": [1]}),
                (2, 'misses "expect"', {"$.down": None}, lambda value: {"v": 999, "down": [1]}),
                (2, "has a written value", '"v"', lambda value: f"ab{value}"),
                (0, "", '"v"', lambda value: "ask 127.0.0.1 in term 2")]:
            lots, table = random.Random(1), copy.deepcopy(REGISTER)
            table["read"]["expect"] = expect
            server = self.serve(lambda r, data: r.command == "GET" and r.path in data
                                and lots.random() < 0.2 and (200, answer(data[r.path])))
            self.assertIn(words, self.connect(code, server, client={"register": table}))

    def test_a_refusal_that_sounds_absent_is_settled_by_an_unwritten_key(self):
        lots = random.Random(1)
        self.connect(0, self.serve(lambda r, data: r.command == "GET" and "k21000" not in r.path
                                   and (r.path not in data or lots.random() < 0.2)
                                   and (503, {"found": False})))

    def test_a_pattern_hides_no_damage_and_cuts_no_number(self):
        for answer, words, read in [
                ("97x#", "neither a value", {"expect": '"v"'}),
                ("", "neither a value", {"expect": '"v"'}),
                (None, "a longer number", {"value": {"path": "$.v", "match": r"(\d)"}})]:
            server = self.serve(lambda request, data: request.command == "GET" and (
                data.get(request.path, 0) % 2 and answer is not None and (200, answer)))
            table = {"register": REGISTER | {"read": REGISTER["read"] | read}}
            self.assertIn(words, self.connect((2, 255), server, "--ops", "300", "--recovery-time",
                                              "1s", client=table))

    def test_a_404_that_the_file_calls_an_outage_is_quoted(self):
        table = copy.deepcopy(REGISTER)
        table["read"]["answers"] = [{"status": 404, "means": "temporarily-unavailable"}]
        self.assertIn("if it means that the key is absent",
                      self.connect((0, 2), self.forgets((404, {})), "--ops", "300",
                                   "--recovery-time", "1s", client={"register": table}))

    def test_an_anomaly_quotes_what_its_operations_got(self):
        server = self.serve(lambda request, data: request.sent and request.path in data and (
            200, {"message": "ask another node"}))
        quote = 'like `status 200: {"message": "ask another node"}`, understood as: acknowledged'
        said = self.connect(1, server)
        self.assertIn(quote, said)
        self.assertRegex(said, r'`status 200: {"v": (#|\d+)}`, understood as: the value at \$.v')
        cited = re.findall(r"event (\d+–\d+): process", said)
        self.assertIn(re.search(r"events? (\d+–\d+)[^`]* got a response", said)[1], cited)
        self.assertIn("ask another node", self.stored("report.html"))

    def test_a_rare_error_is_quoted_if_nothing_succeeds(self):
        errors = [(400, "the value must be a string")]
        server = self.serve(lambda request, _: request.sent and (errors or [(503, "busy")]).pop())
        self.assertIn("must be a string",
                      self.connect((1, 2), server, "--ops", "30", "--recovery-time", "1s"))

    def test_a_cas_by_etag_is_valid_only_if_the_server_compares(self):
        cas = [{"url": AT + "/kv/{key}", "before": "$.v", "values": {"tag": {"header": "ETag"}},
                "answers": [ABSENT]},
               REGISTER["write"] | {"headers": {"If-Match": "{tag}"}, "body": {"v": "{new}"},
                                    "answers": [{"status": 412, "means": "mismatch"}]}]
        for code, compares in (0, True), (1, False):
            def habit(request, data):
                request.tag = f'"r{data.get(request.path)}"'
                wanted = request.headers.get("If-Match", request.tag)
                return compares and wanted != request.tag and (412, "")

            self.connect(code, self.serve(habit), "--ops", 1500 if compares else 20000, "--rate", 0,
                         "--key-count", 1, client={"register": REGISTER | {"cas": cas}})
            outcomes = {(event["f"], event["type"]) for event in self.events()}
            self.assertIn(("cas", "ok"), outcomes)


class RudeLines(socketserver.StreamRequestHandler):
    """A set that greets, and drops, delays, splits, truncates and garbles its responses."""
    disable_nagle_algorithm = True

    def handle(self):
        self.wfile.write(b"hello\nready> ")
        for line in self.rfile:
            with self.server.lock:
                lot, words = self.server.lots.randrange(40), line.decode().split()
                self.server.saw.extend(words[2:])
                reply = (json.dumps({"all": self.server.saw}) if len(words) == 2 else "OK").encode()
            reply += b"\r\n.\r\n"
            if lot == 0:
                time.sleep(0.6)
            if lot == 1:
                reply = os.urandom(20) + b"\r\n.\r\n"
            cut = self.server.lots.randrange(len(reply))
            self.wfile.write(reply[:cut])
            if lot in (2, 3):
                return
            self.wfile.write(reply[cut:])


class Transports(ConnectedCase):
    def test_rude_lines_cause_no_false_alarm_and_no_second_write(self):
        server = self.listen(socketserver.ThreadingTCPServer, RudeLines)
        server.lots, at = random.Random(1), "tcp://{ip}:{port}"
        self.connect(0, server, "--ops", "600", "--op-timeout", "400ms", url="127.0.0.1:%d",
                     lines={"greeting": "> ", "end": "\r\n.\r\n"}, client={"set": {
                         "add": {"url": at, "send": "ADD {prefix} {value}", "expect": "^OK$"},
                         "read": {"url": at, "send": "ALL {prefix}", "value": "$.all"}}})
        self.assertEqual(len(server.saw), len(set(server.saw)))
        errors = json.dumps([event["error"] for event in self.events()
                             if (event["f"], event["type"]) == ("add", "info")])
        for error in "connection-closed", "timeout", "nonsense":
            self.assertIn(error, errors)

    def run_commands(self, code, kind, add, read):
        self.write("added", "")
        server, where = self.serve(), ["{url}", "{prefix}"]
        return self.connect(code, server, "--ops", "120", "--op-timeout", "2s", client={kind: {
            "add": {"command": ["sh", "-c", "read v; " + add, *where], "input": "{value}",
                    "expect": "^OK$"},
            "read": ["sh", "-c", "echo a warning >&2; " + read, *where]}})

    def test_rude_commands_cause_no_false_alarm_and_leave_no_process(self):
        self.run_commands(0, "set", """echo $v >>added; case $v in
            *10) sleep 600 & echo $! >>pids; wait;; 11) yes;; 12) kill -9 $$;; 13) exit 3;;
            14) echo O;; *) echo OK; esac""", 'echo "[$(paste -sd, added)]"')
        added = (self.folder / "added").read_text().split()
        self.assertEqual(len(added), len(set(added)))
        unknown = {event["value"] for event in self.events()
                   if (event["f"], event["type"]) == ("add", "info")}
        self.assertLessEqual({10, 11, 12, 13, 14}, unknown)
        for pid in (self.folder / "pids").read_text().split():
            self.assertFalse(os.path.exists(f"/proc/{pid}/cwd"))

    def test_an_anomaly_says_that_a_command_may_have_repeated_a_write(self):
        said = self.run_commands(1, "counter", "echo $v + $v + >>added; echo OK",
                                 "echo $(($(cat added) 0))")
        self.assertIn("a write that it has repeated could explain this", said)


if __name__ == "__main__":
    run_and_report()
