// Tests that serializable.sql runs on a real server and accounts for all its tries. Whether a try
// wins its race is a matter of luck, so no test expects it.
#include <gtest/gtest.h>

#include <cstdio>
#include <filesystem>
#include <regex>
#include <string>

#include "targets/postgres/connection.h"
#include "targets/postgres/postgres_target.h"
#include "targets/testing/target_test_fixture.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class SerializableScriptTest : public TargetTestFixture {
 protected:
  SerializableScriptTest() : TargetTestFixture(PostgresTarget(), 60s, {"postgres.log"}) {}
  void SetUp() override { StartNodes(1); }
  /// Stops the server properly, because a killed server leaves its shared memory behind.
  void TearDown() override { Run(NodeOf(0).Stop(10s)); }

  /// Returns what psql prints, including errors.
  std::string RunScript(int tries) {
    const auto script = std::filesystem::path(__FILE__).parent_path() / "serializable.sql";
    const std::string command =
        "psql --no-psqlrc -h " + NodeOf(0).address() + " -p " + std::to_string(kPostgresPort) +
        " -U postgres -v tries=" + std::to_string(tries) + " -f '" + script.string() + "' 2>&1";
    std::string output;
    FILE* psql = popen(command.c_str(), "r");
    for (int c = fgetc(psql); c != EOF; c = fgetc(psql)) output += static_cast<char>(c);
    EXPECT_EQ(pclose(psql), 0) << output;
    return output;
  }
};

TEST_F(SerializableScriptTest, EveryTryHasOneOfThreeOutcomes) {
  const std::string output = RunScript(4);
  for (const std::string mode : {"READ WRITE", "READ ONLY", "READ ONLY DEFERRABLE"}) {
    const std::regex row(mode + R"( +\| +(\d+) \| +(\d+) \| +(\d+) \| +(\d+)\n)");
    std::smatch counts;
    ASSERT_TRUE(std::regex_search(output, counts, row)) << mode << "\n" << output;
    EXPECT_EQ(std::stoi(counts[1]), 4) << output;
    EXPECT_EQ(std::stoi(counts[2]) + std::stoi(counts[3]) + std::stoi(counts[4]), 4) << output;
  }
}

}  // namespace
}  // namespace cleave
