// Tests the question before long trials on a real terminal, in a process like that of the trials.
#include "harness/commands/init/trial_news.h"

#include <gmock/gmock.h>
#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

struct TerminalOfTrials {
  std::string screen;
  int trials = -1;  // how many of two were allowed
};

int AllowedOfTwoTrials(bool yes) {
  constexpr unsigned kSecondsOfHang = 60;
  alarm(kSecondsOfHang);
  TrialBudget budget(EarlyConsent(yes), std::chrono::seconds(0));
  return RunInChild([&budget] {
    const int first = budget.AllowsMore() ? 1 : 0;
    return first + (budget.AllowsMore() ? 1 : 0);
  });
}

TerminalOfTrials TrialsOnTerminal(std::string_view typed, const std::function<int()>& init) {
  int descriptor = -1;
  fflush(nullptr);
  const pid_t pid = Checked(forkpty(&descriptor, nullptr, nullptr, nullptr), "forkpty");
  if (pid == 0) _exit(init());
  const ScopedFd terminal(descriptor);
  EXPECT_EQ(write(terminal.get(), typed.data(), typed.size()), std::ssize(typed));
  TerminalOfTrials seen;
  for (char c = 0; read(terminal.get(), &c, 1) == 1;) seen.screen += c;
  int status = 0;
  waitpid(pid, &status, 0);
  if (WIFEXITED(status)) seen.trials = WEXITSTATUS(status);
  return seen;
}

TEST(TrialBudget, TheAnswerOnATerminalIsReadOnceAndDecidesAllTrials) {
  const auto init = [] { return AllowedOfTwoTrials(false); };
  EXPECT_EQ(TrialsOnTerminal("y\nn\n", init).trials, 2);
  const TerminalOfTrials refused = TrialsOnTerminal("n\ny\n", init);
  EXPECT_EQ(refused.trials, 0);
  EXPECT_THAT(refused.screen, testing::ContainsRegex("Go on.*Give --yes"));
}

TEST(TrialBudget, NobodyIsAskedAfterYesOrInTheBackground) {
  for (const bool yes : {true, false}) {
    const TerminalOfTrials seen = TrialsOnTerminal(
        "y\n", [yes] { return RunInChild([yes] { return AllowedOfTwoTrials(yes); }); });
    EXPECT_EQ(seen.trials, yes ? 2 : 0);
    EXPECT_THAT(seen.screen, testing::Not(testing::HasSubstr("Go on")));
  }
}

}  // namespace
}  // namespace cleave
