// Tests that the examples are true: the embedding in README.md, and the histories in the manual.
#include <gtest/gtest.h>

#include "harness/base/readme_text_test.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

/// The content of the first code block of docs/reference/history-formats.md in this language.
std::string Block(const std::string& language) {
  return Between(TextBeside(__FILE__, "../../docs/reference/history-formats.md"),
                 "```" + language + "\n", "```");
}

TEST(Readme, QuotesTheEmbeddingExampleAsItIsCompiled) {
  ExpectReadmeShows(__FILE__, TextBeside(__FILE__, "embedding_example_main.cc"));
}

TEST(Readme, ItsHistoryIsOneThatTheReaderTakes) {
  const History h = ReadHistoryText(Block("json"), "README.md");
  EXPECT_TRUE(h.warnings().empty());
  EXPECT_GT(h.operations().size(), 3u);
  EXPECT_GT(h.faults().size(), 2u);
}

TEST(Readme, ItsEdnIsReadAsItSays) {
  const History h = ReadHistoryText(Block("clojure"), "README.md");
  ASSERT_EQ(h.operations().size(), 2u);
  EXPECT_EQ(h.Describe(0), R"(write ["k4",17])");
  EXPECT_EQ(h.operations()[1].function, kTxn);
  EXPECT_EQ(h.values().ToText(h.faults()[0].value), R"({"n1":["n2","n3"]})");
}

}  // namespace
}  // namespace cleave
