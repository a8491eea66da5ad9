// Runs lines in the real bash.
#include "targets/described/requests/bash_line.h"

#include <gtest/gtest.h>

#include "harness/base/environment.h"
#include "harness/run/client.h"
#include "harness/run/nodes/command.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

CommandResult ResultOfBashLine(const std::string& line, const std::string& key = "k1") {
  std::vector<std::string> words = WordsOfBashLine(line, RequestFiller({}, {{"key", key}}));
  words.insert(words.begin(), "/usr/bin/env");
  const ChildOptions options = {words, MinimalEnvironment("/"), "/", -1, -1, -1};
  asio::io_context io;
  CommandResult result;
  const auto run = [&]() -> asio::awaitable<void> {
    result = co_await RunCommand(options, std::chrono::minutes(1));
  };
  RunUntilDone(io, run());
  return result;
}

TEST(BashLine, EndsWithTheFirstFailure) {
  for (const std::string line :
       {"fails | cat", "fails | grep x", "fails | grep x && true", "fails; true",
        "echo \"$(fails)\"", "grep x <<< \"$(fails | grep x)\"", "cd / && fails", "exit 7"}) {
    EXPECT_EQ(ResultOfBashLine("fails() { sh -c 'exit 7'; }; " + line).exit_code, 7) << line;
  }
  EXPECT_EQ(ResultOfBashLine("if false; then echo; fi; echo $(true) | cat").exit_code, 0);
}

TEST(BashLine, HasItsValuesInAnyQuotes) {
  EXPECT_EQ(ResultOfBashLine(R"(a=b; printf %s, {key} '{key}' "{key}" ${{a}})").output,
            "k1,k1,k1,b,");
}

TEST(BashLine, RefusesAValueThatCouldBeSyntax) {
  for (const char* key : {"a b", "$(true)", "'", "a\n", "*", ";"})
    EXPECT_THROW(ResultOfBashLine("echo {key}", key), StoreError) << key;
}

}  // namespace
}  // namespace cleave
