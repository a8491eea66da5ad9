// Tests which lines of a log the quote of a server's last words has.
#include "harness/run/nodes/last_words.h"

#include <gmock/gmock.h>
#include <unistd.h>

#include <fstream>

namespace cleave {
namespace {

TEST(QuoteOfLastWords, ReachesTheErrorAboveLongStacks) {
  const std::string log = testing::TempDir() + "last-words-" + std::to_string(getpid());
  for (const char* frame : {"\tat a.B.c(B.java:1)\n", "  3: store::journal::append\n"}) {
    std::string stack;
    for (int i = 0; i < 40; ++i) stack += frame;
    std::ofstream(log) << "No space left\n" << stack << "Caused by: x\n" << stack << "Goodbye\n";
    const std::string quote = QuoteLastWords(log, 0);
    EXPECT_THAT(quote, testing::StartsWith("No space left\n" + std::string(frame)));
    EXPECT_THAT(quote, testing::EndsWith("Goodbye"));
  }
  std::filesystem::remove(log);
}

}  // namespace
}  // namespace cleave
