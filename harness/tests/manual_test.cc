// The help and the manual agree with the program: the reference is current, and every command on a
// page is accepted. guides/guides_test.py runs the commands of the guides.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include <map>
#include <sstream>

#include "harness/base/manual_pages_test.h"
#include "harness/base/readme_text_test.h"
#include "harness/cluster/machine_test.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/plan/plan.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::filesystem::path ManualRoot() {
  return std::filesystem::path(__FILE__).parent_path().parent_path().parent_path();
}

/// The arguments of each line of a page that begins with the program's name.
std::vector<std::string> CommandsShownOn(const std::filesystem::path& page) {
  std::vector<std::string> commands;
  std::ifstream in(page);
  for (std::string line; std::getline(in, line);) {
    line.erase(0, line.find_first_not_of("$ ./"));
    if (!line.starts_with("cleave ")) continue;
    for (std::string more; line.ends_with('\\') && std::getline(in, more);) {
      line.replace(line.size() - 1, 1, more);
    }
    commands.push_back(Between(line, "cleave ", " # "));
  }
  return commands;
}

/// Why `cleave test ARGUMENTS` would not start; "" if it would.
std::string WhyNotPlanned(const std::string& arguments) {
  try {
    PlanOfTestRequest(ParseTestLine(arguments));
    return "";
  } catch (const std::exception& error) {
    return error.what();
  }
}

/// Whether the command has a placeholder in capitals, needs a shell, or names the reader's files.
bool NeedsTheReader(const std::string& arguments) {
  return arguments.find_first_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ$|>/") != std::string::npos ||
         arguments.contains(".json") || arguments.contains("…");
}

/// The help of a command, with that of `cleave test` if the command takes those options too.
std::string HelpWithAllOptions(const std::string& command) {
  const std::string help = RunCleave(command + " --help").output;
  if (!help.contains("It also takes the options of `cleave test`")) return help;
  return help + RunCleave("test --help").output;
}

TEST(Help, TheOptionsOfATestAreGrouped) {
  const std::string help = RunCleave("test --help").output;
  EXPECT_THAT(Between(help, "\nWorkload:", "\nFaults:"), HasSubstr("--key-count"));
  EXPECT_THAT(Between(help, "\nCommon options:", "\nRun:"), HasSubstr("--concurrency"));
  EXPECT_THAT(Between(help, "\nFaults:", "\nVerdict:"), HasSubstr("--nemesis-overlap"));
  EXPECT_THAT(help, AllOf(HasSubstr("--lease"), HasSubstr("--topology")));
}

TEST(Help, OfATargetHidesTheOptionsOfOthers) {
  const std::string help = RunCleave("test etcd --help").output;
  EXPECT_THAT(help, AllOf(HasSubstr("--nemesis"), HasSubstr("--lease"), HasSubstr("--bin")));
  for (const char* foreign : {"--isolation", "--wait", "--bug", "--during", "postgres"}) {
    EXPECT_THAT(help, Not(HasSubstr(foreign)));
  }
}

TEST(Help, OfATargetNamesItsBugsSettingsAndSteps) {
  EXPECT_THAT(RunCleave("test raft --help").output, HasSubstr("double-apply:"));
  EXPECT_THAT(RunCleave("test --help example-store").output, HasSubstr("quorum=1|2"));
  EXPECT_THAT(RunCleave("test --target mariadb-dump --help").output, HasSubstr("cutover"));
}

TEST(Help, OfAnUnknownTargetIsTheGeneralOne) {
  const ProgramResult result = RunCleave("test missing.json --help");
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_EQ(result.output, RunCleave("test --help").output);
}

TEST(Manual, TheReferenceIsWhatTheProgramPrints) {
  EXPECT_EQ(TextBeside(__FILE__, "../../docs/commands.md"), RunCleave("--help-markdown").output)
      << "run: ./cleave --help-markdown > docs/commands.md";
}

TEST(Manual, EveryCommandAndOptionOnAPageExists) {
  const std::string reference = RunCleave("--help-markdown").output;
  std::map<std::string, std::string> helps;
  for (const auto& page : ManualPages(ManualRoot())) {
    for (const std::string& shown : CommandsShownOn(page)) {
      SCOPED_TRACE(page.string() + ": cleave " + shown);
      std::string own = shown;
      RE2::GlobalReplace(&own, "'[^']*'", "''");  // A quoted command has its own options.
      std::istringstream words(own.substr(0, own.find_first_of("|;&")));
      std::string command;
      for (std::string word; words >> word;) {
        if (word.starts_with("--")) {
          if (!helps.contains(command)) helps[command] = HelpWithAllOptions(command);
          EXPECT_THAT(helps[command], HasSubstr(word.substr(0, word.find('='))));
          continue;
        }
        const std::string longer = std::string(command).append(" ").append(word);
        if (reference.contains("## cleave" + longer + "\n")) command = longer;
        EXPECT_TRUE(!command.empty() || shown.starts_with("--")) << "no such command";
      }
    }
  }
  EXPECT_TRUE(helps.contains(" test"));
}

TEST(Manual, EveryTestOnAPageHasAPlan) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  ASSERT_THAT(WhyNotPlanned("etcd --wait 2"), HasSubstr("has no --wait"));
  int planned = 0;
  for (const auto& page : ManualPages(ManualRoot())) {
    for (const std::string& arguments : CommandsShownOn(page)) {
      if (!arguments.starts_with("test ") || NeedsTheReader(arguments)) continue;
      EXPECT_EQ(WhyNotPlanned(arguments.substr(5)), "") << page << ": cleave " << arguments;
      ++planned;
    }
  }
  EXPECT_GT(planned, 20);
}

}  // namespace
}  // namespace cleave
