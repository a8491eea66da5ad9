// The help and the manual agree with the program: the reference is current, every command on a page
// is accepted, and the commands of the guides end as their comments say.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstring>
#include <map>
#include <sstream>

#include "harness/base/manual_pages_test.h"
#include "harness/base/readme_text_test.h"
#include "harness/cli/program_test.h"
#include "harness/cli/test_arguments.h"
#include "harness/cluster/machine_test.h"
#include "harness/controller/plan.h"

namespace cleave {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::filesystem::path ManualRoot() {
  return std::filesystem::path(__FILE__).parent_path().parent_path().parent_path();
}

struct ShownCommand {
  std::string arguments;  // what follows "cleave "
  std::string comment;    // what follows "# "
};

/// The lines of a page that begin with the program's name.
std::vector<ShownCommand> CommandsShownOn(const std::filesystem::path& page) {
  std::vector<ShownCommand> commands;
  std::ifstream in(page);
  for (std::string line; std::getline(in, line);) {
    line.erase(0, line.find_first_not_of("$ ./"));
    if (!line.starts_with("cleave ")) continue;
    for (std::string more; line.ends_with('\\') && std::getline(in, more);) {
      line.replace(line.size() - 1, 1, more);
    }
    line += " # ";
    commands.push_back({Between(line, "cleave ", " # "), Between(line, " # ", " # ")});
  }
  return commands;
}

/// Why `cleave test ARGUMENTS` would not start; "" if it would.
std::string WhyNotPlanned(const std::string& arguments) {
  try {
    MakePlan(ToTestOptions(ParseTestLine(arguments)));
    return "";
  } catch (const std::exception& error) {
    return error.what();
  }
}

/// Whether the command has a placeholder in capitals, needs a shell, or names the reader's files.
bool NeedsTheReader(const std::string& arguments) {
  return arguments.find_first_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ$|>/") != std::string::npos ||
         arguments.find(".json") != std::string::npos || arguments.find("…") != std::string::npos;
}

TEST(Help, TheOptionsOfATestAreGrouped) {
  const std::string help = RunCleave("test --help").output;
  EXPECT_THAT(Between(help, "\nWorkload:", "\nFaults:"), HasSubstr("--concurrency"));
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
    for (const ShownCommand& shown : CommandsShownOn(page)) {
      SCOPED_TRACE(page.string() + ": cleave " + shown.arguments);
      std::istringstream words(shown.arguments.substr(0, shown.arguments.find_first_of("|;&")));
      std::string command;
      for (std::string word; words >> word;) {
        if (word.starts_with("--")) {
          if (!helps.contains(command)) helps[command] = RunCleave(command + " --help").output;
          EXPECT_THAT(helps[command], HasSubstr(word.substr(0, word.find('='))));
          continue;
        }
        const std::string longer = std::string(command).append(" ").append(word);
        if (reference.find("## cleave" + longer + "\n") != std::string::npos) command = longer;
        EXPECT_TRUE(!command.empty() || shown.arguments.starts_with("--")) << "no such command";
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
    for (const auto& [arguments, comment] : CommandsShownOn(page)) {
      if (!arguments.starts_with("test ") || NeedsTheReader(arguments)) continue;
      EXPECT_EQ(WhyNotPlanned(arguments.substr(5)), "") << page << ": cleave " << arguments;
      ++planned;
    }
  }
  EXPECT_GT(planned, 20);
}

/// Runs the commands of a page in their order, in an empty directory. Without CLEAVE_NIGHTLY a
/// test that is to be valid lasts two seconds and has no faults. The guides to descriptions always
/// run in full: see user_store_test.cc.
class ManualEndToEnd : public testing::TestWithParam<std::string> {
 protected:
  static std::string Shortened(std::string arguments) {
    for (const char* option : {" --time-limit ", " --nemesis ", " --rate "}) {
      const size_t at = arguments.find(option);
      if (at == std::string::npos) continue;
      arguments.erase(at, arguments.find(' ', at + std::strlen(option)) - at);
    }
    return arguments + " --time-limit 2s --nemesis none --rate 100";
  }
};

TEST_P(ManualEndToEnd, TheCommandsEndAsThePageSays) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const char* nightly = std::getenv("CLEAVE_NIGHTLY");
  const bool full = nightly != nullptr && std::string(nightly) == "1";
  const TemporaryDirectory directory;
  directory.Write("history.edn",
                  "{:process 0 :type :invoke :f :write :value 1}\n"
                  "{:process 0 :type :ok :f :write :value 1}\n"
                  "{:process 0 :type :invoke :f :read :value nil}\n"
                  "{:process 0 :type :ok :f :read :value 1}\n");
  int ran = 0;
  for (const auto& [arguments, comment] : CommandsShownOn(ManualRoot() / GetParam())) {
    const std::string command = arguments.substr(0, arguments.find(' '));
    if (command == "selftest" || command == "package") continue;  // These build the project.
    if (!full && (command == "demo" || arguments.starts_with("gallery run"))) continue;
    const bool invalid = comment.starts_with("invalid");
    const ProgramResult result =
        RunShell("cd \"" + directory.path().string() + "\" && CLEAVE_NO_INSTALL=1 " + kProgram +
                 " " + (command == "test" && !full && !invalid ? Shortened(arguments) : arguments));
    SCOPED_TRACE("cleave " + arguments + "\n" + result.output);
    if (command == "install" && result.exit_code == 255) GTEST_SKIP() << result.output;
    EXPECT_EQ(result.exit_code, invalid ? 1 : 0);
    ++ran;
  }
  EXPECT_GT(ran, 0);
}

INSTANTIATE_TEST_SUITE_P(Pages, ManualEndToEnd,
                         testing::Values("README.md", "docs/first-test.md", "docs/reports.md",
                                         "docs/from-jepsen.md"),
                         [](const auto& page) {
                           std::string name = std::filesystem::path(page.param).stem();
                           std::erase(name, '-');
                           return name;
                         });

}  // namespace
}  // namespace cleave
