// Tests the forms of .env that people write.
#include "targets/described/dot_env.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(DotEnv, ReadsBlanksQuotesAndCommentsAndExecutesNothing) {
  const std::map<std::string, std::string> expected = {
      {"A", "--sync always"}, {"B", "it's"}, {"C", "$A # b"}, {"D", "it's/\"x\"\ny"},
      {"E", "$(touch x)`y`"}, {"F", "a#b"},  {"G", ""},       {"H", "caf\xE9"}};
  EXPECT_EQ(ParseDotEnv("A=--sync always # for production\r\n# Z=1\n\nexport B = it's\n"
                        "C='$A # b' # c\nD=\"${B}/\\\"x\\\"\ny\"\nE=$(touch x)`y`\nrm -r data\n"
                        "F=a#b  \nG= # none\nH=caf\xE9"),
            expected);
}

}  // namespace
}  // namespace cleave
