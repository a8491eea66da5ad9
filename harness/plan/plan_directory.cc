// See plan_directory.h.
#include "harness/plan/plan_directory.h"

#include <bit>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/usable_cores.h"
#include "harness/record/findings/accepted.h"
#include "harness/record/logins/shell_secrets.h"
#include "targets/described/own_workloads.h"
#include "workloads/own/commands/commands_plan.h"

namespace cleave {
namespace {

const std::vector<std::string> kOptionsOfDirectory = {
    "setup",       "run",       "check",      "dump",      "folder",      "nemesis",
    "sector-size", "known",     "time-limit", "seed",      "concurrency", "recovery-time",
    "keep-going",  "save-data", "share",      "keep-data", "store"};
const std::vector<std::string> kFaultsOfDirectory = {
    "crash-point", "crash-point:kill", "crash-point:power-loss", "crash-point:power-loss-strict",
    "error-point", "error-point:eio",  "error-point:enospc",     "error-point:short-write"};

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

void RefuseOptionsOfDirectory(const TestRequest& request) {
  for (const char* name : {"dump", "sector-size", "known"}) {
    if (!request.Has(TestOptionNamed(name).member)) continue;
    throw UsageError(
        Format("--{} of `cleave test` works only with the target {}", name, kDirectoryTarget));
  }
}

TestOptions OptionsOfDirectory(const TestRequest& request) {
  for (const auto& [option, text] : request.given()) {
    const bool harmless = option->Sets(&TestOptions::target) || option->Sets(&TestOptions::quiet) ||
                          option->Sets(&TestOptions::yes);
    if (harmless || std::ranges::contains(kOptionsOfDirectory, option->name)) continue;
    throw UsageError(
        Format("--{} does not work with the target directory, which has no servers and no clients. "
               "Its options: --{}",
               option->name, Join(kOptionsOfDirectory, ", --")));
  }
  TestOptions options = request.options();
  options.workload = kCommandsWorkload;
  options.nodes = 1;
  options.known = KnownPatterns(options.known);
  if (!request.Has(&TestOptions::concurrency)) options.concurrency = UsableCores();
  if (!request.Has(&TestOptions::nemesis)) options.nemesis = {"crash-point", "error-point"};
  return options;
}

Plan PlanDirectory(TestOptions options) {
  constexpr int kMostJobs = 1024;
  const auto require = [](bool right, const std::string& words) {
    if (!right) throw UsageError(words);
  };
  require(!WithoutBlanksAround(options.run).empty() &&
              !WithoutBlanksAround(options.check + options.dump).empty(),
          "the target directory needs --run, and --check or --dump, as in: --run './prog {data} "
          "{life}' --check './check {data} {lines}'");
  require(options.check.empty() || options.dump.empty(),
          "--dump takes the place of --check, so give only one of them");
  require(!(options.setup + options.check + options.dump).contains(kLifeMark),
          "{life} is for --run: it counts the starts of the program on one directory");
  require(!options.dump.contains(kLinesMark),
          "{lines} is for --check: --dump prints what the store holds, whatever was promised");
  require(options.sector_size >= 512 && options.sector_size <= 1 << 16 &&
              std::has_single_bit(static_cast<unsigned>(options.sector_size)),
          "--sector-size must be a power of two from 512 to 65536");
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
  AddSecretsOfShellLine(options.dump);
  options.concurrency = jobs;
  options.command = CommandOfDirectory(options);
  Plan plan;
  plan.options = std::move(options);
  plan.target = {std::shared_ptr<const TargetInfo>(), &DirectoryTarget()};  // not owned
  return plan;
}

}  // namespace cleave
