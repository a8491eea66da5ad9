// Tests that patterns mean what they mean to std::regex, and that no line harms the match.
#include "nemesis/logs/log_pattern.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "harness/base/random.h"

namespace cleave {
namespace {

std::string WhyNoPattern(const std::string& text) {
  try {
    const LogPattern pattern(text);
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return "";
}

TEST(LogPattern, AgreesWithTheStandardLibraryOnRandomPatterns) {
  const std::vector<std::string> parts = {
      "a",    "b",     "z",     ".",     "a*",         "b+",     ".?",    ".*",     "a*?",
      "|",    "(",     ")",     "(?:a)", "(a)",        "(a)\\1", "a{2}",  "b{1,2}", "[ab]",
      "[^a]", "[^]",   "[]",    "-",     "[a-z]",      "\\s",    "\\S",   "\\w",    "\\W",
      "\\d",  "\\b",   "\\B",   "\\.",   "\\-",        "\\x61",  "\\xe9", "\xe9",   "^",
      "$",    "(?!b)", "(?=a)", "\\]",   "[[:alpha:]]"};
  const std::string letters("aaabbzA1 -.]\r\v\b\xe9\0", 17);
  Random random(1);
  int compared = 0;
  for (int round = 0; round < 4000; ++round) {
    std::string text;
    for (uint64_t n = 1 + random.Below(5); n > 0; --n) text += parts[random.Below(parts.size())];
    std::regex oracle;
    try {
      oracle = text;
    } catch (const std::regex_error&) {
      continue;
    }
    ++compared;
    LogPattern pattern(text);
    for (int i = 0; i < 12; ++i) {
      std::string line;
      for (uint64_t n = 1 + random.Below(5); n > 0; --n) {
        line += letters[random.Below(letters.size())];
      }
      ASSERT_EQ(pattern.FoundIn(line), std::regex_search(line, oracle))
          << testing::PrintToString(text) << " in " << testing::PrintToString(line);
    }
  }
  EXPECT_GT(compared, 1000);
}

TEST(LogPattern, KnowsEscapesOfCharacters) {
  EXPECT_TRUE(LogPattern(R"(^a\cIb$)").FoundIn("a\tb"));
  EXPECT_TRUE(LogPattern(R"(^caf\u00e9$)").FoundIn("café"));
  EXPECT_TRUE(LogPattern(R"(\u20ac+ 😀$)").FoundIn("\xff €€ 😀"));
  EXPECT_TRUE(
      LogPattern("^a.b$").FoundIn("a\xff"
                                  "b"));
}

TEST(LogPattern, ALongLineIsMatchedWhole) {
  const std::string line = "INFO " + std::string(1 << 20, 'x');
  for (const char* text : {"INFO.*became leader", ".*became leader", "^(?!WARN).*became leader"}) {
    LogPattern pattern(text);
    EXPECT_FALSE(pattern.FoundIn(line)) << text;
    EXPECT_FALSE(pattern.gave_up()) << text;
  }
  EXPECT_TRUE(LogPattern("INFO.*became leader").FoundIn(line + " became leader"));
}

TEST(LogPattern, KnowsLookaheadsBackreferencesAndNamedGroups) {
  LogPattern lookahead("leader(?! lost)"), backreference(R"((n\d) votes for \1)");
  EXPECT_TRUE(lookahead.FoundIn("leader elected"));
  EXPECT_FALSE(lookahead.FoundIn("leader lost"));
  EXPECT_TRUE(backreference.FoundIn("n1 votes for n1"));
  EXPECT_FALSE(backreference.FoundIn("n1 votes for n2"));
  EXPECT_TRUE(LogPattern(R"(term (?<term>[0-9]+), \k<term>)").FoundIn("term 7, 7"));
  EXPECT_TRUE(LogPattern("^x{1001}$").FoundIn(std::string(1001, 'x')));
}

TEST(LogPattern, ALineBeyondTheBudgetIsNotTakenForNoMatch) {
  const std::string line = std::string(1 << 20, 'x') + "yz";
  for (const char* text : {"x.*y(?!z)", "(x+x+)+y(?!z)", "x[^q]*\\d|xxy$", "^(x|y)*$"}) {
    LogPattern pattern(text);
    EXPECT_TRUE(pattern.FoundIn("xxy")) << text;
    EXPECT_FALSE(pattern.FoundIn(line)) << text;
    EXPECT_TRUE(pattern.gave_up()) << text;
    EXPECT_FALSE(pattern.FoundIn("xxy")) << text;
  }
}

TEST(LogPattern, AMistakeIsNamed) {
  EXPECT_EQ(WhyNoPattern("[a"), "missing terminating ] for character class");
  EXPECT_EQ(WhyNoPattern(std::string(10'000, '(')), "parentheses are too deeply nested");
  for (const char* text : {"a\\", "[a\\", "(a)\\2", "[[:", "(a"}) {
    EXPECT_NE(WhyNoPattern(text), "") << text;
  }
}

}  // namespace
}  // namespace cleave
