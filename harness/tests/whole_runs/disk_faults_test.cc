// Whole runs of a tiny store under power loss: the verdict follows from how it syncs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

// A set with one file for each element. argv[2] is what it does before it acknowledges.
constexpr const char* kFileSetServer = R"(
import ctypes, json, os, socket, sys
libc, L, folder = ctypes.CDLL(None), ctypes.c_long, os.open('.', 0)
listener = socket.create_server((sys.argv[1], 7000))
while True:
    with listener.accept()[0] as client:
        line = client.makefile().readline()
        if not line: continue
        request = json.loads(line); answer = dict(id=request['id'], type='ok')
        if request['f'] == 'add':
            file = os.open(str(request['value']), os.O_CREAT | os.O_RDWR)
            exec(sys.argv[2]); os.close(file)
        else: answer['value'] = [int(name) for name in os.listdir()]
        try: client.sendall(json.dumps(answer).encode() + b'\n')
        except OSError: pass
)";
constexpr const char* kFileSetClient = R"(
import json, socket, sys
for line in sys.stdin:
    try:
        with socket.create_connection((sys.argv[1], 7000)) as server:
            server.sendall(line.encode()); answer = json.loads(server.makefile().readline())
    except ConnectionRefusedError: answer = dict(id=json.loads(line)['id'], type='fail')
    except (OSError, ValueError): answer = dict(id=json.loads(line)['id'], type='info')
    print(json.dumps(answer), flush=True)
)";

struct PowerLossRow {
  const char *name, *sync, *shape;
  int exit_code;
  const char* words;  // in the output
};
void PrintTo(const PowerLossRow& row, std::ostream* out) { *out << row.name; }

constexpr PowerLossRow kPowerLossRows[] = {
    {"Syncfs", "libc.syncfs(file)", "all-strict", 0, ""},
    {"FsyncOnExt4", "os.fsync(file)", "all", 0, ""},
    {"FsyncWithoutTheFolder", "os.fsync(file)", "all-strict", 1, "lost"},
    {"AnUnmodelledCall", "libc.fallocate(file, 8, L(0), L(4096))", "all-strict", 2,
     "(not modelled on n1: fallocate"},
};

class PowerLossEndToEnd : public testing::TestWithParam<PowerLossRow> {};

TEST_P(PowerLossEndToEnd, HasItsVerdictAlsoWhenItIsJudgedAgain) {
  const std::string lacks = WhyNoNamespaces() + WhyNoFuse();
  if (!lacks.empty()) GTEST_SKIP() << lacks;
  const PowerLossRow& row = GetParam();
  const TemporaryDirectory directory;
  directory.Write("server.py", kFileSetServer);
  directory.Write("client.py", kFileSetClient);
  const std::string store = directory.Write("files.json", std::string(R"({
    "name": "files", "offers": {"set": ["add", "read"]}, "nodes": 1, "ready": "tcp://{ip}:7000",
    "client": ["python3", "-S", "client.py", "{ip}"],
    "start": ["python3", "-S", "{dir}/server.py", "{ip}", ")") +
                                                              row.sync + "\"]}");
  const std::string schedule = directory.Write("power.json", std::string(R"({"faults": [
    {"after": {"ok": 3, "f": "add"}, "f": "start-power-loss",
     "value": {"unsynced": "lost", "shape": ")") + row.shape + R"("}},
    {"after": {"ms": 700}, "f": "stop-power-loss"}]})");
  const std::string runs = directory / "store";
  const ProgramResult run =
      RunCleave("test " + store + " --schedule " + schedule + " --store " + runs +
                " --workload set --concurrency 2 --rate 30 --time-limit 6s --quiet");
  for (const ProgramResult& result : {run, RunCleave("check " + runs + "/latest")}) {
    EXPECT_EQ(result.exit_code, row.exit_code) << result.output;
    EXPECT_THAT(result.output, testing::HasSubstr(row.words));
  }
}

INSTANTIATE_TEST_SUITE_P(Syncs, PowerLossEndToEnd, testing::ValuesIn(kPowerLossRows),
                         testing::PrintToStringParamName());

}  // namespace
}  // namespace cleave
