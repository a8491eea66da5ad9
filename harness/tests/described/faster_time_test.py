"""faster_time_test.py CLEAVE [CLASS]: whole runs in which the nodes' time is faster."""
import json
import shutil
import subprocess
import sys
import time

from applications_test import BROKER, CALM, Stack, program, workers

from described_test import Case

from scripted_test import needs_namespaces, run_and_report

# Each program waits for 100 s, which begin at the normal rate, and then five times for 20 s. After
# each wait it prints the seconds that have passed on its monotonic clock and on its wall clock.
TIMERS = {
    "timers.c": (["gcc", "-static", "-o", "timers", "timers.c"], ["./timers"], """
#include <stdio.h>
#include <time.h>
#include <unistd.h>
double now(int c) { struct timespec t; clock_gettime(c, &t); return t.tv_sec + t.tv_nsec / 1e9; }
int main() {
  setlinebuf(stdout); puts("up");
  for (int i = 0; i < 6; ++i) {
    double a = now(1), b = now(0); sleep(i ? 20 : 100); printf("%f %f\\n", now(1) - a, now(0) - b);
  }
  puts("end"); pause();
}"""),
    "timers.go": (["go", "build", "-o", "timers", "timers.go"], ["./timers"], """
package main
import ("fmt"; "time")
func main() {
  fmt.Println("up")
  for _, s := range []time.Duration{100, 20, 20, 20, 20, 20} {
    a := time.Now(); <-time.After(s * time.Second)
    fmt.Println(time.Since(a).Seconds(), time.Since(a.Round(0)).Seconds())
  }
  fmt.Println("end"); time.Sleep(time.Hour * 999)
}"""),
    "timers.rs": (["rustc", "timers.rs"], ["./timers"], """
use std::time::*;
fn main() {
  println!("up"); let (_sender, receiver) = std::sync::mpsc::channel::<()>();
  for s in [100, 20, 20, 20, 20, 20] {
    let (a, b) = (Instant::now(), SystemTime::now());
    let _ = receiver.recv_timeout(Duration::from_secs(s));
    println!("{} {}", a.elapsed().as_secs_f64(), b.elapsed().unwrap().as_secs_f64());
  }
  println!("end"); let _ = receiver.recv();
}"""),
    "Timers.java": (["javac", "Timers.java"], ["java", "-cp", "{dir}", "Timers"], """
class Timers { public static void main(String[] words) throws Exception {
  System.out.println("up");
  for (int s : new int[] {100, 20, 20, 20, 20, 20}) {
    long a = System.nanoTime(), b = System.currentTimeMillis(); Thread.sleep(s * 1000);
    System.out.print((System.nanoTime() - a) / 1e9);
    System.out.println(" " + (System.currentTimeMillis() - b) / 1e3);
  }
  System.out.println("end"); Thread.sleep(Long.MAX_VALUE);
} }"""),
    "timers.py": ([], ["python3", "-u", "{dir}/timers.py"], """
import threading, time
print("up")
for s in (100, 20, 20, 20, 20, 20):
    a, b = time.monotonic(), time.time(); threading.Event().wait(s)
    print(time.monotonic() - a, time.time() - b)
print("end"); threading.Event().wait()"""),
    "timers.js": ([], ["node", "{dir}/timers.js"], """
(async () => {
  console.log("up");
  for (const s of [100, 20, 20, 20, 20, 20]) {
    const a = performance.now(), b = Date.now();
    await new Promise(done => setTimeout(done, s * 1000));
    console.log((performance.now() - a) / 1e3 + " " + (Date.now() - b) / 1e3);
  }
  console.log("end"); setInterval(() => {}, 1e9);
})();"""),
}
# Its first write waits until the server has ended all its waits, and then fails unless the client
# has the server's time.
CLIENT = """
import pathlib, sys, time
from cleave_client import serve
class Client:
    def write(self, key, value):
        log = pathlib.Path(sys.argv[1])
        while "end" not in log.read_text(): time.sleep(1)
        assert time.time() > log.stat().st_mtime > float(sys.argv[2]) + 150
        self.values[key] = value
    def read(self, key, _): return self.values.get(key)
    values = {}
serve(Client)
"""
ALONE = ["--nemesis", "none", "--concurrency", 1, "--ops", 20, "--op-timeout", "60s", "--no-audit"]


class Timed(Case):
    def setUp(self):
        needs_namespaces()
        super().setUp()

    def store(self, start):
        self.write("client.py", CLIENT)
        return {"name": "timers", "nodes": 1, "start": start,
                "ready": ["grep", "-q", "up", "{logs}/server.log"],
                "offers": {"register": ["read", "write"]},
                "client": [sys.executable, "client.py", "{logs}/server.log", str(time.time())]}

    def agrees(self, source):
        build, start, text = TIMERS[source]
        if not shutil.which((build or start)[0]):
            self.skipTest(f"{(build or start)[0]} is not installed")
        self.write(source, text)
        if build:
            subprocess.run(build, cwd=self.folder, check=True)
        said = self.run_store(0, self.store(start), "--time-rate", 100, *ALONE)
        self.assertRegex(said, r"\d+ min.* of the nodes' time passed in")
        lines = self.stored("nodes/n1/server.log").splitlines()
        waits = [line.split() for line in lines[lines.index("up") + 1:lines.index("end")]]
        print(source, *(f"{float(steady):.2f}" for steady, _ in waits))
        for asked, wait in zip([100, 20, 20, 20, 20, 20], waits, strict=True):
            # Node counts from the moment at which its event loop last read the clock.
            self.assertGreater(min(map(float, wait)), asked * (.5 if "js" in source else .999))


class Runs(Timed):
    def test_a_server_and_its_client_share_a_rate_that_is_recorded_and_proven(self):
        self.agrees("timers.py")
        marks = {name: [event["value"] for event in self.events() if event["f"] == name]
                 for name in ("time-rate", "time-proof")}
        self.assertEqual([change["rate"] for change in marks["time-rate"]], [100, 1])
        self.assertGreater(marks["time-proof"][0]["measured-ms"]["n1"], 150_000)
        self.assertTrue(all(proof["effective"] for proof in marks["time-proof"]))

    def test_a_program_that_keeps_real_time_is_named_and_the_run_does_not_pass(self):
        self.write("timers.py", """
import ctypes, os, time
if os.fork() == 0:
    ctypes.CDLL(None).prctl(15, b"debugged"); ctypes.CDLL(None).ptrace(0, 0, 0, 0)
    print("up"); time.sleep(50); os._exit(0)
time.sleep(400); print("end"); time.sleep(1e7)""")
        said = self.run_store(2, self.store(TIMERS["timers.py"][1]), "--time-rate", 100, *ALONE)
        self.assertIn("faster time did not reach debugged on n1 (another program traces it)",
                      " ".join(said.split()))
        self.assertEqual(json.loads(self.stored("results.json"))["verdict"], "unknown")

    def test_an_impossible_rate_is_refused(self):
        self.assertIn("between 1 and 1000", self.cleave(254, "test", "raft", "--time-rate", 1001))
        self.assertIn("--time-rate is impossible",
                      self.cleave(254, "test", "etcd", "--time-rate", 2, "--run", "true"))


class Waits(Stack):
    def without_lease(self, mistake, **more):
        self.write("broker.json", BROKER | {"start": program("broker", "patient")})
        stack = workers(mistake, **more)
        del stack["lease"]
        return stack

    def passed(self):
        checks = json.loads(self.stored("results.json"))["checkers"]
        return next(one for one in checks if one["checker"] == "time")["data"]["nodes-ms"] / 1000

    def test_a_job_that_comes_again_after_an_hour_is_not_lost(self):
        said = self.says(0, self.without_lease("forgets"), *CALM, "--ops", 4,
                         "--store", f"../{self.folder.name}/store")
        self.assertIn("of the nodes' time passed in", said)
        self.assertGreater(self.passed(), 3400)

    def test_a_repetition_after_an_hour_is_found(self):
        stack = self.without_lease("no-commit", promises="exactly-once")
        said = self.says(1, stack, *CALM, "--ops", 4)
        self.assertIn("Job 1 ran more often than it was submitted", said)
        self.assertRegex(self.stored("timeline.txt"),
                         r"(?s)done job 1.*time runs faster.*done job 1")


class Languages(Timed):
    def test_timers_in_each_language_follow_the_rate(self):
        for source in TIMERS:
            with self.subTest(source):
                self.agrees(source)


if __name__ == "__main__":
    run_and_report()
