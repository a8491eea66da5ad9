// See repeat_command.h.
#include "harness/controller/repeat_command.h"

#include <iomanip>
#include <limits>
#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/environment.h"
#include "harness/base/words.h"
#include "harness/controller/plan.h"
#include "harness/run/store_url.h"
#include "nemesis/package.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// Enough digits to read the same number again.
std::string Exact(double number) {
  std::ostringstream out;
  out << std::setprecision(std::numeric_limits<double>::max_digits10) << number;
  return out.str();
}

}  // namespace

std::vector<std::string> TargetWords(const std::string& target,
                                     const std::map<std::string, std::string>& flags) {
  const auto info = RequireTarget(target);
  std::vector<std::string> words;
  for (const auto& [flag, value] : flags) {
    const bool setting = IsSetting(*info, flag);
    words.push_back(setting ? "--set" : "--" + flag);
    if (setting) {
      words.push_back(flag + "=" + value);
    } else if (value != kSwitchedOn) {
      words.push_back(value);
    }
  }
  return words;
}

std::vector<std::string> FaultsByName(const TestOptions& options) {
  std::vector<std::string> faults = options.nemesis;
  for (const std::string& fault : ExpandPackages(options.packages, options.nodes)) {
    std::erase(faults, fault);
  }
  return faults;
}

std::vector<std::string> ToCommand(const TestOptions& options) {
  std::vector<std::string> command = {CleaveAsCalled(), "test", options.target};
  const auto add = [&](const char* name, const std::string& value) {
    command.push_back(name);
    command.push_back(value);
  };
  if (!options.connect.empty()) add("--connect", PublicStoreUrls(options.connect));
  add("--workload", options.workload);
  if (!options.consistency.empty()) add("--consistency", options.consistency);
  if (options.schedule.empty()) {
    std::vector<std::string> words = options.packages;
    for (const std::string& word : FaultsByName(options)) words.push_back(word);
    add("--nemesis", words.empty() ? "none" : Join(words, ","));
    add("--nemesis-interval", FormatDuration(options.nemesis_interval));
    if (options.nemesis_overlap != TestOptions{}.nemesis_overlap) {
      add("--nemesis-overlap", options.nemesis_overlap);
    }
    if (options.calm > 0) add("--calm", FormatDuration(options.calm));
    if (!options.sequences.empty()) add("--sequences", Join(options.sequences, ","));
    if (options.rounds > 0) add("--rounds", std::to_string(options.rounds));
  } else {
    add("--schedule", options.schedule.string());
  }
  if (!options.during.empty()) add("--during", options.during);
  if (!options.bug.empty()) add("--bug", options.bug);
  for (const std::string& word : TargetWords(options.target, options.target_flags)) {
    command.push_back(word);
  }
  std::vector<std::string> upgrade = TargetWords(options.target, options.upgrade_flags);
  for (std::string& word : upgrade) {
    if (word.find(' ') != std::string::npos) word = "'" + word + "'";
  }
  if (!upgrade.empty()) add("--upgrade", Join(upgrade, " "));
  if (!options.fault_inject.empty()) {
    add("--fault-inject", options.fault_inject);
    add("--fault-heal", options.fault_heal);
    add("--fault-prove", options.fault_prove);
    add("--fault-timeout", FormatDuration(options.fault_timeout));
  }
  add("--seed", std::to_string(options.seed));
  if (!options.cluster.empty()) add("--cluster", options.cluster.string());
  add("--nodes", std::to_string(options.nodes));
  add("--concurrency", std::to_string(options.concurrency));
  add("--rate", Exact(options.rate));
  add("--time-limit", FormatDuration(options.time_limit));
  if (options.ops > 0) add("--ops", std::to_string(options.ops));
  add("--op-timeout", FormatDuration(options.op_timeout));
  add("--recovery-time", FormatDuration(options.recovery_time));
  if (options.key_count > 0) add("--key-count", std::to_string(options.key_count));
  if (options.ops_per_key > 0) add("--ops-per-key", std::to_string(options.ops_per_key));
  if (options.max_txn_length != TestOptions{}.max_txn_length) {
    add("--max-txn-length", std::to_string(options.max_txn_length));
  }
  if (options.key_skew != TestOptions{}.key_skew) add("--key-skew", Exact(options.key_skew));
  if (options.keep_asking || !options.sequences.empty()) {
    command.emplace_back(options.keep_asking ? "--keep-asking" : "--no-keep-asking");
  }
  if (!options.online) command.emplace_back("--no-online");
  if (options.keep_going) command.emplace_back("--keep-going");
  if (options.capture) command.emplace_back("--capture");
  if (options.store != TestOptions{}.store) add("--store", options.store.string());
  return command;
}

}  // namespace cleave
