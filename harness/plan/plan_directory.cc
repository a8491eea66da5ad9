// See plan_directory.h.
#include "harness/plan/plan_directory.h"

#include <sched.h>

#include "harness/base/environment.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "targets/described/own_workloads.h"
#include "workloads/own/commands/commands_plan.h"

namespace cleave {
namespace {

const std::vector<std::string> kOptionsOfDirectory = {
    "setup",       "run",           "check",      "folder",    "nemesis", "time-limit", "seed",
    "concurrency", "recovery-time", "keep-going", "save-data", "share",   "keep-data",  "store"};
const std::vector<std::string> kFaultsOfDirectory = {
    "crash-point", "crash-point:kill", "crash-point:power-loss", "crash-point:power-loss-strict",
    "error-point", "error-point:eio"};

int UsableCores() {
  cpu_set_t cores;
  return sched_getaffinity(0, sizeof cores, &cores) == 0 ? CPU_COUNT(&cores) : 1;
}

std::vector<std::string> CommandOfDirectory(const TestOptions& options) {
  const TestRequest usual;
  std::vector<std::string> command = {CleaveAsCalled(), "test", kDirectoryTarget};
  for (const std::string& name : kOptionsOfDirectory) {
    const TestOption& row = TestOptionNamed(name);
    const std::string text = row.Text(options);
    const bool is_usual = row.Sets(&TestOptions::concurrency) ? options.concurrency == UsableCores()
                                                              : text == row.Text(usual.options());
    if (!is_usual) std::ranges::move(row.Words(text), std::back_inserter(command));
  }
  return command;
}

}  // namespace

const TargetInfo& DirectoryTarget() {
  static const TargetInfo kTarget = [] {
    TargetInfo target;
    target.name = kDirectoryTarget;
    target.summary = "a library or a command without a server, crashed at every write";
    target.workload = kCommandsWorkload;
    return target;
  }();
  return kTarget;
}

TestOptions OptionsOfDirectory(const TestRequest& request) {
  for (const auto& [option, text] : request.given()) {
    const bool harmless = option->Sets(&TestOptions::target) || option->Sets(&TestOptions::quiet) ||
                          option->Sets(&TestOptions::yes);
    if (harmless || std::ranges::contains(kOptionsOfDirectory, option->name)) continue;
    throw UsageError("--" + option->name + " does not work with the target directory, which has " +
                     "no servers and no clients. Its options: --" +
                     Join(kOptionsOfDirectory, ", --"));
  }
  TestOptions options = request.options();
  options.workload = kCommandsWorkload;
  options.nodes = 1;
  if (!request.Has(&TestOptions::concurrency)) options.concurrency = UsableCores();
  if (!request.Has(&TestOptions::nemesis)) options.nemesis = {"crash-point", "error-point"};
  return options;
}

Plan PlanDirectory(TestOptions options) {
  constexpr int kMostJobs = 1024;
  const auto require = [](bool right, const std::string& words) {
    if (!right) throw UsageError(words);
  };
  require(!WithoutBlanksAround(options.run).empty() && !WithoutBlanksAround(options.check).empty(),
          "the target directory needs two shell lines, as in: --run './prog {data}' --check "
          "'./check {data} {lines}'");
  require(!options.run.contains("{lines}"),
          "{lines} is for --check: it is a file with what --run has printed before the crash");
  require(options.time_limit > 0, "--time-limit must be more than 0");
  require(options.concurrency >= 1 && options.concurrency <= kMostJobs,
          "--concurrency must be 1 to 1024: the checks that run at once");
  require(options.save_data >= 0, "--save-data must not be negative");
  for (const std::string& word : options.nemesis) {
    require(std::ranges::contains(kFaultsOfDirectory, word),
            UnknownWord("fault of the target directory", word, kFaultsOfDirectory));
  }
  const int jobs = options.concurrency;
  FitOptionsToCommands(DirectoryTarget(), &options);
  TakeCommands(DirectoryTarget(), &options);
  options.concurrency = jobs;
  options.command = CommandOfDirectory(options);
  Plan plan;
  plan.options = std::move(options);
  plan.target = {std::shared_ptr<const TargetInfo>(), &DirectoryTarget()};  // not owned
  return plan;
}

}  // namespace cleave
