// Whole runs with faults between clients and the store, and with the user's commands as a fault.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

constexpr const char* kLogServerScript = R"(
import collections, json, socketserver, threading
logs, lock = collections.defaultdict(list), threading.Lock()
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for request in map(json.loads, self.rfile):
            with lock:
                log, value = logs[request["key"]], request["value"]
                answer = log[value:] if request["f"] == "poll" else len(log)
                if request["f"] == "send":
                    log.append([answer, value])
            self.wfile.write(json.dumps(answer).encode() + b"\n")
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
)";

constexpr const char* kRepeatingClientScript = R"(
import json, pathlib, socket, sys, time
history = pathlib.Path("store/latest/history.jsonl")
for number, line in enumerate(sys.stdin):
    # The fault begins after the first answer. The start of client-reset also resets a connection
    # whose request has arrived already, so the second request waits for it.
    while number == 1 and b'"type":"info","f":"start-' not in history.read_bytes():
        time.sleep(0.01)
    answer = {"type": "info", "error": "connection-closed"}
    for _ in range(int(sys.argv[2])):
        try:
            with socket.create_connection((sys.argv[1], 7000)) as server:
                server.sendall(line.encode())
                answer = {"type": "ok", "value": json.loads(server.makefile().readline())}
            break
        except OSError:
            pass
    print(json.dumps({**answer, "id": json.loads(line)["id"]}), flush=True)
)";

class ControllerFaultsEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
    folder_.Write("server.py", kLogServerScript);
    folder_.Write("client.py", kRepeatingClientScript);
    folder_.Write("mine.json", R"({
      "name": "mine", "offers": {"log": ["send", "poll"]}, "nodes": 1,
      "settings": {"tries": ["1", "5"]}, "start": ["python3", "{dir}/server.py"],
      "ready": "tcp://{ip}:7000", "client": ["python3", "client.py", "{ip}", "{tries}"]})");
  }
  ProgramResult Shell(const std::string& script) const {
    return RunShell("cd '" + folder_.path().string() + "' && { " + script + "; }");
  }
  /// The command of a run in which the fault lasts to the end.
  std::string Under(const std::string& fault, const std::string& arguments, int ops = 160) const {
    folder_.Write("fault.json", R"({"nodes": 1, "faults": [{"at": 0, "f": "start-)" + fault +
                                    R"(", "value": {"shape": "all"}}]})");
    return kProgram + (" test " + arguments) + " --schedule fault.json --ops " +
           std::to_string(ops) + " --quiet --workload log --rate 100 --time-limit 90s";
  }
  void Expect(const std::string& command, int exit_code, const std::string& words) const {
    const ProgramResult result = Shell(command);
    EXPECT_EQ(result.exit_code, exit_code) << command << "\n" << result.output;
    EXPECT_THAT(result.output, HasSubstr(words));
  }
  std::string Commands(const std::string& inject, const std::string& prove, int ops = 50) const {
    return Under("command",
                 "raft --nodes 1 --fault-inject '" + inject + "' --fault-prove '" + prove +
                     "' --fault-heal 'rm -f on; touch healed'",
                 ops);
  }
  TemporaryDirectory folder_;
};

TEST_F(ControllerFaultsEndToEnd, AClientThatBlindlyRepeatsIsCaughtOnlyWithLostAnswers) {
  const std::string careful = "mine.json --concurrency 1", blind = careful + " --set tries=5";
  Expect(Under("answer-lost", blind), 1, "duplicate");
  Expect(kProgram + std::string(" check store/latest -c at-least-once"), 0, "\ttrue");
  Expect(Under("client-reset", blind), 0, "every requested fault took effect");
  Expect(Under("answer-lost", careful, 80), 0, "every requested fault took effect");
}

TEST_F(ControllerFaultsEndToEnd, TheWorkloadLogFindsAStoreThatAppliesARetryTwice) {
  Expect(Under("answer-lost", "raft --nodes 3 --bug double-apply"), 1, "duplicate");
  Expect(Under("answer-lost", "raft --nodes 3 --key-count 1"), 0, "; 0 were not polled");
}

TEST_F(ControllerFaultsEndToEnd, CommandsReachTheNodesAndAreProven) {
  const std::string inject = R"(bash -c ": </dev/tcp/$FAULT_HOST/8080" && echo $FAULT_NODE >on)";
  Expect(Commands(inject, "cat on", 500), 0, "every requested fault took effect");
  Expect("test ! -e on && grep evidence store/latest/history.jsonl", 0, "exited with 0: n1");
}

TEST_F(ControllerFaultsEndToEnd, CommandsWithoutProofAreVacuousAndHealed) {
  const std::string hurry = " --fault-timeout 2s; rm healed";
  Expect(Commands("true", "false") + hurry, 0, "command: never showed an effect");
  Expect(Commands("true", "true") + hurry, 0, "command: never showed an effect");
  Expect(Commands("sleep 100", "false") + hurry, 0, "command: could not be injected");
}

TEST_F(ControllerFaultsEndToEnd, CommandsAreHealedAfterKill9) {
  Expect(Commands("touch on; sleep 1; touch on", "test -e on", 9000) + R"sh( &
           await() { for i in $(seq 600); do test -e $1 && return; sleep 0.1; done; false; }
           await on; kill -9 $!; await healed && test ! -e on && echo whole)sh",
         0, "whole");
}

TEST(FaultCommands, GoTogetherWithTheirFault) {
  EXPECT_THAT(RunCleave("test raft --nemesis command --fault-inject true").output,
              HasSubstr("needs --fault-inject, --fault-heal and --fault-prove"));
  EXPECT_THAT(RunCleave("test raft --fault-inject true").output,
              HasSubstr("need --nemesis command"));
}

}  // namespace
}  // namespace cleave
