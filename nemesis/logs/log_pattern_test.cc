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
      "a",     "b",   "z",   ".",     "*",     "+",     "?",     "|",         "(",     ")",
      "(?:a)", "(a)", "\\1", "{2}",   "{1,2}", "[",     "]",     "[^",        "[^]",   "[]",
      "-",     "a-z", "\\s", "\\S",   "\\w",   "\\W",   "\\d",   "\\b",       "\\B",   "\\z",
      "\\A",   "\\.", "\\-", "\\0",   "\\v",   "\\x61", "\\xe9", "\\u0062",   "\xe9",  "^",
      "$",     "(?=", "(?!", "(?!b)", "(?=a)", "}",     "\\]",   "[:alpha:]", "[:w:]", "[.a.]"};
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
  EXPECT_TRUE(LogPattern(R"(^caf\u00e9$)").FoundIn("caf\xe9"));
  EXPECT_TRUE(LogPattern(R"(^\u20ac+ \ud83d\ude00$)").FoundIn("€€ 😀"));
  EXPECT_TRUE(
      LogPattern("^a.b$").FoundIn("a\xff"
                                  "b"));
}

TEST(LogPattern, ALongLineIsMatchedWhole) {
  const std::string line = "INFO " + std::string(1 << 20, 'x');
  for (const char* text : {"INFO.*became leader", ".*became leader", "(x+x+)+ became leader",
                           "^(?!WARN).*became leader"}) {
    LogPattern pattern(text);
    EXPECT_FALSE(pattern.FoundIn(line)) << text;
    EXPECT_EQ(pattern.undecided(), 0) << text;
  }
  EXPECT_TRUE(LogPattern("INFO.*became leader").FoundIn(line + " became leader"));
}

TEST(LogPattern, WhatRe2LacksStillWorks) {
  LogPattern lookahead("leader(?! lost)"), backreference(R"((n\d) votes for \1)");
  EXPECT_TRUE(lookahead.FoundIn("leader elected"));
  EXPECT_FALSE(lookahead.FoundIn("leader lost"));
  EXPECT_TRUE(backreference.FoundIn("n1 votes for n1"));
  EXPECT_FALSE(backreference.FoundIn("n1 votes for n2"));
  EXPECT_TRUE(LogPattern("^x{1001}$").FoundIn(std::string(1001, 'x')));
}

TEST(LogPattern, BacktrackingGivesUpBeforeTheStackOrThePatienceEnds) {
  LogPattern deep("x.*y(?!z)"), slow("(x+x+)+y(?!z)");
  EXPECT_FALSE(deep.FoundIn(std::string(1 << 20, 'x') + "yz"));
  EXPECT_EQ(deep.undecided(), 1);
  EXPECT_FALSE(slow.FoundIn(std::string(60, 'x') + "yz"));
  EXPECT_EQ(slow.undecided(), 1);
  EXPECT_TRUE(slow.FoundIn("xxy"));
}

TEST(LogPattern, DeepBracketsAreNoCrash) {
  const std::string open(10'000, '('), close(10'000, ')');
  EXPECT_TRUE(LogPattern(open + "a" + close).FoundIn("a"));
  EXPECT_EQ(WhyNoPattern(open), "missing )");
  EXPECT_THAT(WhyNoPattern(open + "(?=a)" + close), testing::HasSubstr("too long for a lookahead"));
}

TEST(LogPattern, AMistakeIsNamed) {
  EXPECT_EQ(WhyNoPattern("[a"), "missing ]");
  EXPECT_THAT(WhyNoPattern("(?<=term )5"), testing::HasSubstr("a lookbehind is not supported"));
  for (const char* text : {"a\\", "\\x6", "\\u12", "[a\\", "(a)\\2", "[[:"}) {
    EXPECT_NE(WhyNoPattern(text), "") << text;
  }
}

}  // namespace
}  // namespace cleave
