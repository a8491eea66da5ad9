"""costly_clients_test.py CLEAVE [CLASS]: one process for all clients, and the clock of a run.

The store hands out ids. A client adds its process and its node to each. All clients connect to n1,
and on a thread of their driver, so neither the address nor the calling thread tells them apart.
"""
import json
import shutil
import subprocess
import unittest

from described_test import CALM, HERE, Case

from scripted_test import run_and_report

MODULES = HERE.parents[2] / "targets/clients"
SERVER = """
    import socketserver, sys, uuid
    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            for _ in self.rfile: self.wfile.write(f"{uuid.uuid4()}\\n".encode())
    socketserver.ThreadingTCPServer.request_queue_size = 100
    socketserver.ThreadingTCPServer((sys.argv[1], 7000), Handler).serve_forever()"""
PYTHON = """
    import concurrent.futures, os, socket, time, cleave_client
    class Client:
        def __init__(self, words):
            self.node, self.calls = words[0], 0
            with concurrent.futures.ThreadPoolExecutor() as driver:
                self.socket = driver.submit(socket.create_connection, ("10.42.0.1", 7000)).result()
        def generate(self, key, value):
            self.calls += 1
            pass
            self.socket.send(b"\\n")
            if not (line := self.socket.recv(99)): raise EOFError()
            return f"{os.getpid()} {self.node} {line}"
    cleave_client.serve_all(Client)"""
JAVA = """
    import java.io.*;
    import java.net.Socket;
    import java.util.concurrent.FutureTask;
    public class Client {
      public static void main(String[] all) {
        cleave.CleaveClient.serveAll(words -> {
          var connecting = new FutureTask<>(() -> new Socket("10.42.0.1", 7000));
          new Thread(connecting, "driver").start();
          Socket socket = connecting.get();
          var lines = new BufferedReader(new InputStreamReader(socket.getInputStream()));
          return op -> {
            socket.getOutputStream().write(10);
            String line = lines.readLine();
            if (line == null) throw new EOFException();
            return ProcessHandle.current().pid() + " " + words.get(0) + " " + line;
          };
        });
      }
    }"""
STORE = {"name": "ids", "nodes": 3, "offers": {"ids": ["generate"]}, "ports": {"port": 7000},
         "start": ["python3", "{dir}/server.py", "{ip}"], "ready": "tcp://{ip}:{port}",
         "client": ["python3", "client.py"], "shared_client": ["{node}"]}


class IdsCase(Case):
    store = STORE

    def setUp(self):
        super().setUp()
        self.write("server.py", SERVER)
        self.write("client.py", PYTHON)

    def completed(self, *types):
        return [e for e in self.events() if e["f"] == "generate" and e["type"] in types]

    def processes(self):
        return {event["value"].split()[0] for event in self.completed("ok")}


class Sharing:
    def test_one_process_serves_all_and_a_fault_hits_only_the_clients_of_its_node(self):
        reset = {"nodes": ["n2"], "percent": 100}
        faults = [{"after": {"ok": 30}, "f": "start-client-reset", "value": reset},
                  {"after": {"ok": 100}, "f": "stop-client-reset"}]
        self.run_store(0, self.store, "--schedule", self.write("s.json", {"faults": faults}),
                       "--concurrency", 6, "--op-timeout", "30s", "--rate", 200, "--ops", 400)
        self.assertEqual(len(self.processes()), 1)
        self.assertEqual({(e["node"], e["value"].split()[1]) for e in self.completed("ok")},
                         {("n1", "n1"), ("n2", "n2"), ("n3", "n3")})
        self.assertEqual({event["node"] for event in self.completed("fail", "info")}, {"n2"})

    def test_a_missing_key_is_named(self):
        store = {key: value for key, value in self.store.items() if key != "shared_client"}
        self.assertIn('needs "shared_client"', self.run_store(255, store, *CALM))


class Python(Sharing, IdsCase):
    def test_a_process_that_ends_is_replaced_and_its_open_operations_are_unknown(self):
        self.write("client.py", PYTHON.replace("pass", "if self.calls == 20: os._exit(3)"))
        self.assertIn("exited with 3", self.run_store(0, STORE, *CALM, "--ops", 200))
        self.assertGreater(len(self.processes()), 1)
        self.assertTrue(self.completed("info"))
        self.assertFalse(self.completed("fail"))

    def test_the_late_answer_of_a_closed_client_reaches_nobody(self):
        self.write("client.py", """
            import json, os, sys
            for count, line in enumerate(sys.stdin):
                number, text = line.split(" ", 1)
                request = json.loads(text)
                late = "close" in request
                if late or request.get("id", 5) != 5:
                    answer = {"id": request.get("id", 1), "type": "ok",
                              "value": "late" if late else f"{os.getpid()} {count}"}
                    print(number, json.dumps(answer), flush=True)""")
        self.run_store(0, STORE, "--nemesis", "none", "--ops", 40, "--concurrency", 3,
                       "--op-timeout", "1s")
        self.assertTrue(self.completed("info"))
        self.assertEqual(len(self.processes()), 1)

    def test_other_mistakes_are_named(self):
        for text, words in [(PYTHON.replace("serve_all", "serve"), "call serve_all"),
                            ("input(); input(); print('hi'); input()", "number of a client: hi")]:
            self.write("client.py", text)
            self.assertIn(words, self.run_store(255, STORE, *CALM))
        self.assertIn("'nod'", self.run_store(254, STORE | {"shared_client": ["{nod}"]}))


class Java(Sharing, IdsCase):
    store = STORE | {"client": ["java", f"@{MODULES}/lean.options", "Client"]}

    def setUp(self):
        super().setUp()
        if not shutil.which("javac"):
            raise unittest.SkipTest("this machine lacks javac")
        shutil.copy(MODULES / "cleave_client.java", self.folder / "CleaveClient.java")
        shutil.copy(MODULES / "cleave_json.java", self.folder / "Json.java")
        self.write("Client.java", JAVA)
        subprocess.run("javac -d . *.java", shell=True, cwd=self.folder, check=True)


class Clock(IdsCase):
    def test_the_time_limit_and_the_schedule_count_from_the_first_answer(self):
        refuse = "if time.time() < began + 2: raise cleave_client.Fail('temporarily-unavailable')"
        self.write("client.py", "\n    import time; time.sleep(2); began = time.time()"
                   + PYTHON.replace("pass", refuse))
        faults = [{"after": {"ms": 100}, "f": "start-pause", "value": {"nodes": ["n3"]}},
                  {"after": {"ms": 100}, "f": "stop-pause"}]
        self.run_store(0, STORE, "--schedule", self.write("s.json", {"faults": faults}),
                       "--time-limit", "4s", "--rate", 100)
        first, events = self.completed("ok")[0]["time"], self.events()
        fault = max(e["time"] for e in events if e["f"] == "start-pause")
        heal = next(e["time"] for e in events if e["f"] == "phase" and "warm-up-ms" in e["value"])
        self.assertGreater(heal - first, 3.5e9)
        self.assertGreater(fault, first)
        recorded = json.loads(self.stored("schedule.json"))["faults"][0]["at"]
        self.assertLessEqual(recorded, (fault - first) / 1e9 + 0.001)

    def test_a_store_that_never_serves_gets_advice(self):
        self.write("client.py", PYTHON.replace("pass", "raise cleave_client.Fail('abort')"))
        self.assertIn('"ready"', self.run_store(2, STORE, *CALM, "--time-limit", "500ms",
                                                "--recovery-time", "0s"))


if __name__ == "__main__":
    run_and_report()
