// Each history of docs/anomalies.md gets the verdict and the sentence that the page shows.
#include <gmock/gmock.h>

#include <sstream>

#include "harness/base/readme_text_test.h"
#include "harness/cli/program_test.h"

namespace cleave {
namespace {

TEST(Manual, EveryExampleOfAnAnomalyIsJudgedAsShown) {
  const TemporaryDirectory directory;
  std::istringstream page(TextBeside(__FILE__, "../../docs/anomalies.md"));
  std::string history;
  int invalid = 0;
  for (std::string line; std::getline(page, line);) {
    if (line == "$ cat h.csv") history.clear();
    if (line.find(';') != std::string::npos) history += line + "\n";
    if (!line.starts_with("$ cleave ")) continue;
    directory.Write("h.csv", history);
    const ProgramResult result =
        RunCleave(Between(line, "cleave ", "h.csv") + (directory / "h.csv").string());
    SCOPED_TRACE(history + line + "\n" + result.output);
    EXPECT_EQ(result.exit_code, line.ends_with("# invalid") ? 1 : 0);
    if (!line.ends_with("# invalid")) continue;
    std::getline(page, line);
    const size_t colon = line.find(':');
    EXPECT_THAT(result.output, testing::HasSubstr("h.csv: " + line.substr(0, colon)));
    EXPECT_THAT(result.output, testing::HasSubstr(line.substr(colon)));
    ++invalid;
  }
  EXPECT_GE(invalid, 15);
}

}  // namespace
}  // namespace cleave
