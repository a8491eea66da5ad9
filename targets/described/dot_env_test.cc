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

TEST(DotEnv, ForemanKnowsNoCommentsAndNoVariables) {
  const std::map<std::string, std::string> expected = {
      {"A", "#ff0000 # b"}, {"B", "pa$word"}, {"C", "it's"}, {"D", "a\n\"b\""}, {"E", "'a"}};
  EXPECT_EQ(ParseForemanEnv("A=#ff0000 # b\nB=pa$word\r\nC='it's'\nD=\"a\\n\\\"b\\\"\"\n"
                            "export F=1\n G=1\nE='a"),
            expected);
}

TEST(DotEnv, ALoneCarriageReturnEndsALine) {
  const std::map<std::string, std::string> expected = {{"A", "1"}, {"B", "2"}};
  for (const auto parse : {ParseDotEnv, ParseForemanEnv})
    EXPECT_EQ(parse("# x\rA=1\rB=2\r"), expected);
}

}  // namespace
}  // namespace cleave
