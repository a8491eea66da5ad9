// An option must keep its value, unless a table here knows better. So a new option can delay a
// "fixed", but cannot cause a wrong one.
#include "harness/commands/suite/results/reach.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/commands/suite/results/night.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/request/test_request.h"
#include "harness/record/run_effort.h"
#include "harness/record/test_record.h"

namespace cleave {
namespace {

constexpr char kAnyValue[] = "*";

/// The key and the words of each RunCondition::Kind.
constexpr std::pair<std::string_view, const char*> kKindsOfConditions[] = {
    {"end", "its full length"},
    {"store", "the store "},
    {"promise", "so strong a consistency model"},
    {"arguments", "the same options for its checks"},
    {"check", "the check "},
    {"function", "the function "},
    {"fault", "the fault "},
    {"selector", "--nemesis "},
    {"failover", "a failover"},
    {"path", "the rare path "},
    {"rule", "the rule "}};

enum class Harder : uint8_t { kUnknown, kIfMore, kIfLess, kIfOn, kIfOff, kNever };

/// Which values make a test harder. For a number, 0 means that there is no limit.
Harder HarderBy(const TestOption& option) {
  using O = TestOptions;
  const auto is = [&option](auto... members) { return (option.Sets(members) || ...); };
  if (is(&O::time_limit, &O::ops, &O::rate, &O::concurrency, &O::rounds)) return Harder::kIfMore;
  if (is(&O::max_rto, &O::max_lag, &O::recovery_time, &O::nemesis_interval)) return Harder::kIfLess;
  if (is(&O::audit, &O::facts)) return Harder::kIfOn;
  if (is(&O::no_audit, &O::no_facts)) return Harder::kIfOff;
  // Conditions say what has come of these.
  if (is(&O::consistency, &O::nemesis, &O::online, &O::keep_going, &O::upgrade_flags,
         &O::fault_timeout, &O::failover_timeout, &O::folder)) {
    return Harder::kNever;
  }
  const bool of_test = option.group == "Workload" || option.group == "Faults" ||
                       option.group == "Verdict" || is(&O::nodes);
  return of_test && !option.Is(TestOption::kUnstored) ? Harder::kUnknown : Harder::kNever;
}

std::string ValueInReach(const RunReach& reach, const TestOption& option) {
  static const TestRequest usual;
  const auto given = reach.options.find(option.name);
  return given != reach.options.end() ? given->second : option.Text(usual.options());
}

double AmountOfOption(const TestOption& option, const std::string& text) {
  TestOptions options;
  option.Parse(text, &options);
  double amount = 0;
  option.Visit(options, [&amount]<class Value>([[maybe_unused]] const Value& value) {
    if constexpr (std::is_arithmetic_v<Value>) amount = static_cast<double>(value);
  });
  return amount == 0 ? HUGE_VAL : amount;
}

bool IsAsHard(const TestOption& option, const std::string& value, const std::string& needed) {
  if (needed == kAnyValue || value == needed) return true;
  if (value == kAnyValue) return false;
  switch (HarderBy(option)) {
    case Harder::kIfMore: return AmountOfOption(option, value) >= AmountOfOption(option, needed);
    case Harder::kIfLess: return AmountOfOption(option, value) <= AmountOfOption(option, needed);
    case Harder::kIfOn: return value == "true";
    case Harder::kIfOff: return value != "true";
    default: return false;
  }
}

/// A shorter run will do if it outlasts all failed ones. A longer run has a longer interval between
/// its faults by default, which will do if it has as many of them.
bool HasTimeEnough(const TestOption& option, const RunReach& needs, const RunReach& run) {
  const TestOption& limit = TestOptionOf(&TestOptions::time_limit);
  const auto amount = [](const RunReach& reach, const TestOption& of) {
    return AmountOfOption(of, ValueInReach(reach, of));
  };
  if (option.Sets(limit.member))
    return needs.slowest > 0 && amount(run, limit) >= static_cast<double>(needs.slowest);
  if (!option.Sets(&TestOptions::nemesis_interval)) return false;
  if (ValueInReach(needs, limit) == kAnyValue) return true;
  const auto faults = [&](const RunReach& reach) {
    return std::round(amount(reach, limit) / amount(reach, option));
  };
  return amount(run, limit) > amount(needs, limit) && faults(run) >= faults(needs);
}

std::vector<const TestOption*> OptionsOfEither(const RunReach& one, const RunReach& other) {
  std::vector<const TestOption*> options;
  if (one.options == other.options) return options;
  for (const TestOption& option : TestOptionTable()) {
    if (one.options.contains(option.name) || other.options.contains(option.name))
      options.push_back(&option);
  }
  return options;
}

std::string ArgumentsOfChecks(const std::string& arguments) {
  std::set<std::string> chosen;
  for (size_t at = arguments.find(" --"), end = 0; at != std::string::npos; at = end) {
    end = arguments.find(" --", at + 1);
    const std::string given = arguments.substr(0, end).substr(at + 3);
    const std::string name = given.substr(0, given.find_first_of(" ="));
    const auto option = std::ranges::find(TestOptionTable(), name, &TestOption::name);
    if (option == TestOptionTable().end() || option->Sets(&TestOptions::keep_going)) continue;
    if (option->group == "Verdict" || option->Sets(&TestOptions::workload)) chosen.insert(given);
  }
  return Join({chosen.begin(), chosen.end()});
}

/// Roles and variants have facts of their own, so the rules may lie at any depth.
void AddRulesToReach(const Json& description, RunReach* reach) {
  if (!description.is_structured()) return;
  for (const Json& rule : ListAt(description, "always"))
    reach->conditions.insert({RunCondition::kRule, DumpJson(rule)});
  for (const Json& part : description) AddRulesToReach(part, reach);
}

/// A file of this option with whose content no run has failed; "" if there is none.
std::string EditedFileOf(const std::string& option, const RunReach& needs, const RunReach& run) {
  if (!needs.files.contains(option)) return "";
  const auto own = run.files.find(option);
  for (const auto& [name, hashes] : needs.files.at(option)) {
    if (own == run.files.end() || !own->second.contains(name) ||
        !std::ranges::includes(hashes, own->second.at(name)))
      return name;
  }
  return "";
}

/// A client need not load each of its modules in every run.
std::string EditedPartOfClient(const RunReach& needs, const RunReach& run) {
  if (!needs.files.contains(kClientFiles) || !run.files.contains(kClientFiles)) return "";
  const auto& needed = needs.files.at(kClientFiles);
  for (const auto& [name, hashes] : run.files.at(kClientFiles)) {
    if (needed.contains(name) && !std::ranges::includes(needed.at(name), hashes)) return name;
  }
  return "";
}

/// Only the number of serving nodes must match, because another node may be the leader in this run.
std::string WhatServiceLacks(const RunReach& needs, const RunReach& run) {
  if (run.served.empty()) return "";  // An older release has not recorded it.
  for (const auto& [function, nodes] : needs.served) {
    const auto found = run.served.find(function);
    const std::set<std::string> own = found != run.served.end() ? found->second : decltype(own)();
    for (const std::string& node : needs.nodes) {
      if (nodes.contains(node) && !own.contains(node) && own.size() < nodes.size())
        return Format("a successful {} on {}", function, node);
    }
  }
  return "";
}

std::string WhatFilesLack(const RunReach& needs, const RunReach& run) {
  if (needs.files == run.files) return "";
  if (const std::string part = EditedPartOfClient(needs, run); !part.empty())
    return Format("the same content of {}", part);
  for (const TestOption& option : TestOptionTable()) {
    const std::string edited = EditedFileOf(option.name, needs, run);
    if (edited.empty()) continue;
    if (HarderBy(option) != Harder::kNever) return Format("the same content of {}", edited);
    // The target file also starts the store, so its edit may be the fix. Without an edit the gaps
    // prove nothing: they vary by chance, and a failed run may end before it notes one.
    for (const std::string& subject : run.unchecked) {
      if (!needs.unchecked.contains(subject))
        return Format("the check of {}, since {} has changed", subject, edited);
    }
  }
  return "";
}

}  // namespace

std::string RunCondition::Words() const {
  return kKindsOfConditions[kind].second + (kind == kArguments || kind == kPromise ? "" : name);
}

std::string RunCondition::Key() const {
  return Format("{}={}", kKindsOfConditions[kind].first, name);
}

RunCondition RunCondition::OfKey(const std::string& key) {
  const size_t equals = key.find('=');
  for (size_t kind = 0; kind < std::size(kKindsOfConditions); ++kind) {
    if (key.compare(0, equals, kKindsOfConditions[kind].first) == 0)
      return {static_cast<Kind>(kind), key.substr(equals + 1)};
  }
  throw std::runtime_error(Format("unknown condition '{}'", key));
}

bool RunReach::Has(RunCondition::Kind kind) const {
  const auto first = conditions.lower_bound({kind});
  return first != conditions.end() && first->kind == kind;
}

void RunReach::Waive(const std::string& option) {
  options[option] = kAnyValue;
  files.erase(option);
}

void RunReach::KeepCommon(const RunReach& other) {
  if (Has(RunCondition::kStore) != other.Has(RunCondition::kStore)) {
    // The run of an older release does not say what it lacked.
    if (other.Has(RunCondition::kStore)) *this = other;
    return;
  }
  std::erase_if(conditions, [&](const auto& one) { return !other.conditions.contains(one); });
  for (const TestOption* option : OptionsOfEither(*this, other)) {
    const std::string own = ValueInReach(*this, *option), its = ValueInReach(other, *option);
    if (IsAsHard(*option, its, own)) continue;
    options[option->name] = IsAsHard(*option, own, its) ? its : kAnyValue;
  }
  slowest = std::max(slowest, other.slowest);
  operations = std::min(operations, other.operations);
  unchecked.insert(other.unchecked.begin(), other.unchecked.end());
  std::erase_if(nodes, [&](const auto& node) { return !other.nodes.contains(node); });
  std::erase_if(served, [&](const auto& one) { return !other.served.contains(one.first); });
  for (auto& [function, own] : served) {
    const auto& its = other.served.at(function);
    std::erase_if(own, [&its](const auto& node) { return !its.contains(node); });
  }
  std::erase_if(files, [&](const auto& one) { return !other.files.contains(one.first); });
  for (auto& [option, own] : files) {
    const auto& its = other.files.at(option);
    std::erase_if(own, [&its](const auto& one) { return !its.contains(one.first); });
    for (auto& [name, hashes] : own) hashes.insert(its.at(name).begin(), its.at(name).end());
  }
}

RunReach ReachOfTest(const TestRecord& test, const Json& files) {
  RunReach reach = {{{RunCondition::kStore, test.target}}};
  AddRulesToReach(test.target_description, &reach);
  for (const auto& option : files.items()) {
    for (const auto& file : option.value().items()) {
      const std::string name = std::filesystem::path(file.key()).filename();
      reach.files[option.key()][name].insert(TextAt(option.value(), file.key()));
    }
  }
  for (const auto& name : test.functions) reach.conditions.insert({RunCondition::kFunction, name});
  for (const auto& word : test.options.nemesis)
    reach.conditions.insert({RunCondition::kSelector, word});
  for (const TestOption& option : TestOptionTable()) {
    if (HarderBy(option) == Harder::kNever) continue;
    std::string text = option.Text(test.options);
    if (option.Is(TestOption::kPath)) text = std::filesystem::path(text).filename();
    if (text != ValueInReach({}, option)) reach.options[option.name] = text;
  }
  return reach;
}

RunReach ReachOfRun(const RunAttempt& run, const std::string& arguments) {
  using enum RunCondition::Kind;
  RunReach reach = run.reach;
  reach.operations = run.ok;
  for (const Json& gap : run.unchecked) reach.unchecked.insert(UncheckedFromJson(gap).subject);
  std::set<RunCondition>& had = reach.conditions;
  had.insert({kArguments, ArgumentsOfChecks(arguments)});
  if (run.judgement.effort.value_or(RunEffort()).leader_changes > 0) had.insert({kFailover});
  if (run.judgement.left_out ? !run.judgement.left_out->cut_short : run.anomalies.empty())
    had.insert({kEnd});
  if (!run.judgement.left_out) return reach;
  reach.served = run.judgement.left_out->served;
  // The conditions say which faults a bug needs.
  for (const std::string& fault : run.judgement.left_out->idle)
    reach.unchecked.erase(SubjectOfFault(fault));
  for (const std::string& fault : run.judgement.left_out->struck) had.insert({kFault, fault});
  for (const std::string& path : run.judgement.left_out->paths) had.insert({kRarePath, path});
  for (const std::string& model : run.judgement.left_out->implied) had.insert({kPromise, model});
  if (run.judgement.left_out->implied.empty() && !run.judgement.promise.empty())
    had.insert({kPromise, run.judgement.promise});
  return reach;
}

RunReach NeedsOfFailure(const RunAttempt& run, const SeenAnomaly& seen,
                        const std::string& arguments) {
  using enum RunCondition::Kind;
  std::set<std::string> faults;
  for (const std::string& word : NamesOrNone(ContextOf(seen.needs).faults))
    faults.insert(RequestedFault(word).fault);
  RunReach needs = ReachOfRun(run, arguments);
  std::erase_if(needs.conditions, [&](const RunCondition& one) {
    if (one.kind == kArguments) return run.reach.Has(kStore);
    if (one.kind == kCheck) return one.name != seen.check;
    if (one.kind == kRule) return !CheckNamed(seen.check).Has(CheckInfo::kTestsRules);
    if (one.kind == kSelector) return !faults.contains(RequestedFault(one.name).fault);
    return one.kind == kFault || (one.kind == kFailover && faults.empty());
  });
  for (const std::string& node : NamesOrNone(ContextOf(seen.needs).nodes)) needs.nodes.insert(node);
  if (const auto client = needs.files.find(kClientFiles); client != needs.files.end()) {
    // Each of these keys affects only its own check, so it does not matter for other anomalies.
    if (!CheckNamed(seen.check).Has(CheckInfo::kAudits)) client->second.erase(R"("audit")");
    if (SeverityOf(seen.name) != Severity::kBrokenInvariant) client->second.erase(R"("facts")");
  }
  // The margin is for noise, and for the cost of a fix. A run that went on after its anomaly has
  // done more than the bug needs.
  needs.operations = needs.Has(kEnd) ? run.ok / 2 : run.ok * 3 / 4;
  needs.conditions.insert({kEnd});
  for (const std::string& fault : faults) needs.conditions.insert({kFault, fault});
  for (const TestOption& option : TestOptionTable()) {
    if (faults.empty() && option.group == "Faults") needs.Waive(option.name);
  }
  if (run.judgement.left_out) needs.slowest = std::llround(run.judgement.left_out->seconds * 1e9);
  return needs;
}

static std::string WhatOptionsLack(const RunReach& needs, const RunReach& run) {
  if (!needs.Has(RunCondition::kStore)) return "";
  for (const TestOption* option : OptionsOfEither(needs, run)) {
    const std::string needed = ValueInReach(needs, *option), value = ValueInReach(run, *option);
    if (IsAsHard(*option, value, needed) || HasTimeEnough(*option, needs, run)) continue;
    if (!needs.options.contains(option->name)) return Format("the default of --{}", option->name);
    return Format("--{}{}", option->name, option->IsSwitch() ? "" : " " + needed);
  }
  return "";
}

std::string WhatRunLacks(const RunReach& needs, const RunReach& run) {
  for (const RunCondition& one : needs.conditions) {
    if (!run.conditions.contains(one)) return one.Words();
  }
  if (std::string lack = WhatOptionsLack(needs, run); !lack.empty()) return lack;
  if (std::string lack = WhatFilesLack(needs, run); !lack.empty()) return lack;
  if (std::string lack = WhatServiceLacks(needs, run); !lack.empty()) return lack;
  if (run.operations >= needs.operations) return "";
  return Format("at least {}", CountOf(needs.operations, "successful operation"));
}

Json ToJson(const RunReach& reach) {
  Json json = {{"conditions", Json::array()}, {"options", reach.options}};
  for (const RunCondition& one : reach.conditions) json["conditions"].push_back(one.Key());
  if (reach.slowest > 0) json["slowest"] = reach.slowest;
  if (reach.operations > 0) json["operations"] = reach.operations;
  if (!reach.files.empty()) json["files"] = reach.files;
  if (!reach.unchecked.empty()) json["unchecked"] = reach.unchecked;
  if (!reach.served.empty()) json["served"] = reach.served;
  if (!reach.nodes.empty()) json["nodes"] = reach.nodes;
  return json;
}

RunReach RunReachFromJson(const Json& json) {
  RunReach reach = {.slowest = static_cast<int64_t>(CountAt(json, "slowest"))};
  for (const Json& key : ListAt(json, "conditions"))
    reach.conditions.insert(RunCondition::OfKey(key.get<std::string>()));
  if (json.contains("options")) json.at("options").get_to(reach.options);
  reach.operations = CountAt(json, "operations");
  if (json.contains("files")) json.at("files").get_to(reach.files);
  if (json.contains("unchecked")) json.at("unchecked").get_to(reach.unchecked);
  if (json.contains("served")) json.at("served").get_to(reach.served);
  if (json.contains("nodes")) json.at("nodes").get_to(reach.nodes);
  return reach;
}

}  // namespace cleave
