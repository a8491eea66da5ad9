// Tests that the fast reader of EDN reads what the careful one reads.
#include <gtest/gtest.h>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/words.h"
#include "harness/history/edn/edn_blocks.h"
#include "harness/history/fuzz/read_bytes.h"

namespace cleave {
namespace {

std::string OneOfEdn(Random& random, std::initializer_list<const char*> texts) {
  return texts.begin()[random.Below(texts.size())];
}

std::string RandomEdnValue(Random& random, int depth) {
  if (depth > 0 && random.Chance(0.5)) {
    const std::string brackets = OneOfEdn(random, {"[]", "[]", "[]", "()", "{}"});
    std::vector<std::string> parts(brackets == "{}" ? 2 : random.Below(4));
    for (std::string& part : parts) part = RandomEdnValue(random, depth - 1);
    return brackets[0] + Join(parts, OneOfEdn(random, {" ", " ", " ", ", "})) + brackets[1];
  }
  if (random.Chance(0.4)) return std::to_string(random.Next() >> random.Below(64));
  if (random.Chance(0.05)) {
    return OneOfEdn(random, {"1.5", "7N", "nils", ":é", "\\]", "#t 1", "\"\\\"\"", ":a:b",
                             "\"\n{:process 0, :type :ok, :f :read}\n\""});
  }
  return OneOfEdn(random, {"nil", "true", "false", "-3", ":r", ":a-long-name", "\"]\"", "#{4}",
                           "[:append 1 2]", "[:r 1 [1 2 3 4 5]]", "[:r 1 [1 2 3 4 5] 6]"});
}

std::string RandomEdnEvents(Random& random, int operations, bool independent) {
  std::string text, f;
  for (int i = 0; i < 2 * operations; ++i) {
    if (i % 2 == 0) f = OneOfEdn(random, {"txn", "txn", "read", "read-all", "read-all-2", "x"});
    const std::string value = RandomEdnValue(random, 3);
    std::vector<std::string> fields = {
        ":index " + std::to_string(i),
        ":time " + std::to_string(random.Next() >> (1 + i % 60)),
        ":process " + std::to_string(i / 2 % 12),
        ":f :" + f,
        ":type :" + (i % 2 == 0 ? "invoke" : OneOfEdn(random, {"ok", "ok", "fail", "info"})),
        ":value " + (independent ? "[:k " + value + "]" : value)};
    for (const char* field : {":node ", ":error ", ":debug "}) {
      if (random.Chance(0.1)) fields.push_back(field + RandomEdnValue(random, 1));
    }
    random.Shuffle(fields);
    const std::string event = OneOfEdn(random, {"{", "#jepsen.history.Op{"}) + Join(fields) + "}";
    if (random.Chance(0.02)) text += "#_\n" + event + "; {:process 0, :type :ok, :f :read}\n";
    text += event + OneOfEdn(random, {"\n", "\r\n", " ", ""});
  }
  return text;
}

/// The history or the errors. A further name for the value forces the careful reader.
std::string EdnOutcome(const std::string& text, bool independent, bool careful) {
  try {
    return TextOfHistory(ReadHistoryText(
        text, "h", {HistoryFormat::kEdn, independent, {.field = careful ? "no name" : ""}}));
  } catch (const HistoryError& error) {
    const std::string errors = error.what();
    return errors.substr(0, errors.find(", near"));
  }
}

TEST(EdnFastPath, AgreesWithTheCarefulReaderOverManyBlocks) {
  Random random(1);
  const TemporaryDirectory directory;
  for (const bool independent : {false, true}) {
    const std::string text = "\n\n" + RandomEdnEvents(random, 12'000, independent);
    const std::string expected = EdnOutcome(text, independent, true);
    ASSERT_EQ(expected.substr(0, expected.find('\n')), "24000 events");
    EXPECT_TRUE(EdnOutcome(text, independent, false) == expected);
    const std::string file = directory.Write("h", text);
    EXPECT_TRUE(TextOfHistory(ReadHistory(file, {.independent = independent})) == expected);
    EXPECT_EQ(
        EdnOutcome(text + "{}", independent, false),
        "h:" + std::to_string(std::ranges::count(text, '\n') + 1) + ": the event has no :type");
    LexedEdn lexed;
    const std::string padded = text + std::string(TextSource::kPadding, '\0');
    LexEdn({padded.data(), text.size()}, independent, &lexed);
    EXPECT_GT(lexed.events.size(), 18'000U);
  }
}

TEST(EdnFastPath, AgreesWithTheCarefulReaderOnDamagedText) {
  Random random(2);
  constexpr std::string_view kBytes = "[]{}():;\"\\ ,\n0-xN";
  for (int i = 0; i < 3000; ++i) {
    std::string text = RandomEdnEvents(random, 2, i % 2);
    text[random.Below(text.size())] = kBytes[random.Below(kBytes.size())];
    ASSERT_EQ(EdnOutcome(text, i % 2, false), EdnOutcome(text, i % 2, true)) << text;
  }
}

TEST(EdnFastPath, ABlockMayEndAtAnyByte) {
  const std::string events =
      "#jepsen.history.Op{:process 44000000000, :type :invoke, :f :write, :value [12 \"a\"]}\n"
      "#_{:process 1, :type :ok, :f :read} {:process 12, :type :invoke, :f :read, :time 34}\n";
  const std::string expected = EdnOutcome(events, false, true);
  for (size_t cut = 0; cut <= events.size(); ++cut) {
    const std::string comment = std::string(EdnBlock::kBytes - cut - 1, ';') + "\n";
    ASSERT_EQ(EdnOutcome(comment + events, false, false), expected) << cut;
  }
}

TEST(EdnFastPath, EqualValuesOutsideOfTransactionsHaveOneId) {
  const History h = ReadHistoryText(
      "{:value [[:r 1 nil]], :process 0, :type :invoke, :f :txn}\n"
      "{:value [[:r 1 nil]], :process 1, :type :invoke, :f :write}\n"
      "{:value [[:r 1 nil]], :process 2, :type :invoke, :f :write}\n"
      "{:value #{1 [2] :a}, :process 3, :type :invoke, :f :write}\n"
      "{:value #{[2] :a 1N}, :process 4, :type :invoke, :f :write}\n",
      "h");
  EXPECT_EQ(h.operations()[1].input, h.operations()[2].input);
  EXPECT_EQ(h.operations()[3].input, h.operations()[4].input);
}

}  // namespace
}  // namespace cleave
