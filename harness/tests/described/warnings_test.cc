// A store that leaks and stays slow passes, and every output warns about it.
#include <gtest/gtest.h>

#include "harness/base/json.h"
#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

TEST(WarningsEndToEnd, ReachTheVerdictTheReportAndTheSuitesPage) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const TemporaryDirectory directory;
  const std::string script = std::filesystem::path(__FILE__).parent_path() / "worn_store.py";
  Json store = ParseJson(R"({"name": "worn", "nodes": 1, "ready": "tcp://{ip}:7000",
                             "offers": {"ids": ["generate"]}})");
  store["start"] = {"python3", script, "server", "{ip}"};
  store["client"] = {"python3", script, "client", "{ip}"};
  directory.Write("worn.json", DumpJson(store));
  // The phases count operations, so a busy machine does not shorten them.
  directory.Write("kill.json", R"({"faults": [
      {"after": {"ok": 30}, "f": "start-kill", "value": {"nodes": ["n1"]}},
      {"after": {"ms": 1}, "f": "stop-kill"}]})");
  const std::string args =
      "./worn.json --workload unique-ids --concurrency 3 --rate 0 --ops 67 --time-limit 90s "
      "--op-timeout 60s --schedule kill.json";
  directory.Write("suite.json", R"({"tests": [{"name": "worn", "args": ")" + args + "\"}]}");
  const std::string here = "cd " + directory.path().string() + " && ";
  const ProgramResult night = RunShell(here + kProgram + " suite suite.json --output night");
  ASSERT_EQ(night.exit_code, 0) << night.output;
  EXPECT_TRUE(night.output.contains("warning: worn")) << night.output;
  RunShell(here + kProgram + " check night/runs/*/* >verdict 2>night/checked; true");
  for (const char* file :
       {"index.html", "summary.md", "runs/*/*/report.html", "runs/*/*/output.log", "checked"}) {
    const std::string output = RunShell(here + "cat night/" + file).output;
    for (const char* warning :
         {"The store stayed slow", "The memory of n1 grew", "The open descriptors of n1 grew",
          "The data directory of n1 grew"}) {
      EXPECT_TRUE(output.contains(warning))
          << file << " lacks: " << warning << "\n"
          << night.output;
    }
  }
}

}  // namespace
}  // namespace cleave
