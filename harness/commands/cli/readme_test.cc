// Every command follows the README's rule for new commands.
#include <gtest/gtest.h>

#include <regex>
#include <string>

#include "harness/base/readme_text_test.h"

namespace cleave {
namespace {

TEST(CliReadme, EveryDeclaredCommandIsARowOfMain) {
  const std::string header = TextBeside(__FILE__, "commands.h"),
                    program = TextBeside(__FILE__, "main.cc");
  const std::regex declaration("void (Add\\w+)\\(");
  for (std::sregex_iterator it(header.begin(), header.end(), declaration), end; it != end; ++it) {
    EXPECT_NE(program.find(" " + (*it)[1].str() + ","), std::string::npos) << (*it)[1];
  }
}

}  // namespace
}  // namespace cleave
