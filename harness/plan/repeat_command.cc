// See repeat_command.h.
#include "harness/plan/repeat_command.h"

#include <algorithm>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/record/logins/store_url.h"
#include "harness/record/request/test_request.h"
#include "nemesis/package.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// The words of a command line that give the target these flags.
std::vector<std::string> TargetWords(const TargetInfo& target,
                                     const std::map<std::string, std::string>& flags) {
  std::vector<std::string> words;
  for (const auto& [flag, value] : flags) {
    // One that the target lacks is a setting of the workload.
    const bool setting =
        IsSetting(target, flag) || !std::ranges::contains(target.flags, flag, &TargetFlag::name);
    words.push_back(setting ? "--set" : "--" + flag);
    if (setting) {
      words.push_back(Format("{}={}", flag, value));
    } else if (value != kSwitchedOn) {
      words.push_back(value);
    }
  }
  return words;
}

std::vector<std::string> RepeatingWords(const TestOption& row, const TestOptions& options,
                                        const TargetInfo& target) {
  static const TestRequest usual;
  if (row.place == 0 || (row.Is(TestOption::kOfNemesis) && !options.schedule.empty()) ||
      (row.Is(TestOption::kOfCommand) && options.fault_inject.empty())) {
    return {};
  }
  if (row.Sets(&TestOptions::target_flags)) return TargetWords(target, options.target_flags);
  if (row.Sets(&TestOptions::upgrade_flags) && !options.upgrade_flags.empty()) {
    std::vector<std::string> upgrade = TargetWords(target, options.upgrade_flags);
    for (std::string& word : upgrade) {
      if (word.contains(' ')) word = Format("'{}'", word);
    }
    return row.Words(Join(upgrade, " "));
  }
  // Sequences change the default of --keep-asking.
  const bool always = row.Is(TestOption::kAlways) ||
                      (row.Sets(&TestOptions::keep_asking) && !options.sequences.empty());
  if (!always && row.Text(options) == row.Text(usual.options())) return {};
  return row.Words(row.Text(options));
}

}  // namespace

std::vector<std::string> ToCommand(const TestOptions& options, const TargetInfo& target) {
  TestOptions said = options;
  said.connect = PublicStoreUrls(options.connect);
  said.nemesis = options.packages;
  for (const std::string& word : FaultsByName(options)) said.nemesis.push_back(word);
  if (options.failovers > 0) said.nemesis = options.nemesis;
  if (said.nemesis.empty()) said.nemesis = {"none"};
  std::multimap<int, const TestOption*> rows;
  for (const TestOption& row : TestOptionTable()) rows.emplace(row.place, &row);
  std::vector<std::string> command = {CleaveAsCalled(), "test"};
  for (const auto& [place, row] : rows) {
    std::ranges::move(RepeatingWords(*row, said, target), std::back_inserter(command));
  }
  return command;
}

}  // namespace cleave
