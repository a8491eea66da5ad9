"""restarts_test.py CLEAVE: what a node may tell right after its restart, and what it may not."""
from described_test import KILL, Case

from scripted_test import needs_namespaces, run_and_report

SERVER = """
    import http.server, json, os, sys
    habit, restarted, data, asked = sys.argv[2], os.path.exists("log"), {}, 0
    log = open("log", "a", buffering=1)
    waiting = [line.split() for line in open("log")]
    # The last writes of a run have new keys, so only the audit can miss them.
    waiting = [pair for pair in waiting if habit != "loses" or int(pair[0][2:]) < 50]

    def answer(path, value):
        global asked
        loading = habit == "loads" and restarted and asked < 20
        asked += path in ("/status", "/ready")
        if path == "/status":
            vote = {"zero": 0, "null": None}.get(habit, 5) if restarted else 5
            return 200, {"vote": 0 if loading else vote}
        if loading or path in ("/ready", "/dump"):
            return 503 if loading else 200, data
        data.update(waiting)
        waiting.clear()
        if value:
            print(path, value, file=log)
            data[path] = value
        return 200, data.get(path)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = answer(*self.path.partition("?")[::2])
            text = json.dumps(body).encode()
            self.wfile.write(b"HTTP/1.0 %d X\\r\\nContent-Length: %d\\r\\n\\r\\n%s"
                             % (status, len(text), text))

    http.server.socketserver.TCPServer.allow_reuse_address = True
    http.server.socketserver.TCPServer((sys.argv[1], 8000), Handler).serve_forever()
    """
AT = "http://{ip}:8000/"


class Restarts(Case):
    def restart(self, code, habit, **fields):
        needs_namespaces()
        self.write("kv.py", SERVER)
        store = {"name": "kv", "nodes": 1, "start": ["python3", "{dir}/kv.py", "{ip}", habit],
                 "ready": AT + "ready", **fields,
                 "client": {"register": {"read": AT + "{key}", "write": AT + "{key}?{value}"}}}
        return self.run_store(code, store, "--schedule", self.write("kill.json", KILL),
                              "--ops", 150, "--rate", 50, "--concurrency", 2, "--key-count", 1)

    def test_a_durable_value_may_be_zero_only_until_the_node_is_ready(self):
        facts = [{"ask": AT + "status", "one_moment": True, "durable": ["vote"]}]
        self.restart(0, "loads", facts=facts)
        self.assertIn("from 5 to 0", self.restart(1, "zero", facts=facts))
        self.assertIn("has vanished", self.restart(2, "null", facts=facts))

    def test_a_log_may_be_applied_at_the_next_request_but_must_be_whole(self):
        audit = {"patience": "2s", "dump": {"url": AT + "dump", "each": "$"}}
        self.assertIn("after a kill and restart", self.restart(0, "waits", audit=audit))
        self.assertIn("changed-by-restart", self.restart(1, "loses", audit=audit))


if __name__ == "__main__":
    run_and_report()
