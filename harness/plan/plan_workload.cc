// See plan_workload.h.
#include "harness/plan/plan_workload.h"

#include <algorithm>

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/history/checks.h"
#include "harness/history/convergence.h"
#include "harness/plan/known_models.h"
#include "nemesis/registry.h"
#include "targets/registry.h"
#include "workloads/agreement.h"
#include "workloads/built_in.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

const WorkloadInfo& RequireWorkload(const TargetInfo& target, const std::string& name) {
  if (const WorkloadInfo* workload = FindWorkload(name)) return *workload;
  std::vector<std::string> names;
  for (const WorkloadInfo& info : Workloads()) names.push_back(info.name);
  if (!target.api.empty()) names.emplace_back(kApiWorkload);
  for (const std::string& listed : ListedWorkloads(target)) names.push_back(listed);
  throw UsageError(
      Format("{}, or a file such as ./{}.py", UnknownWord("workload", name, names), name));
}

bool IsOffered(const TargetInfo& target, const std::string& interface, const std::string& f) {
  return std::any_of(target.offers.begin(), target.offers.end(), [&](const Offer& offer) {
    return offer.interface == interface &&
           std::find(offer.functions.begin(), offer.functions.end(), f) != offer.functions.end();
  });
}

bool LacksEffects(const TargetInfo& target, const Workload& workload) {
  const bool of_jobs = !workload.checkers.empty() && workload.checkers.front() == kJobsWorkload;
  return of_jobs && target.traits.effects.empty();
}

/// Throws UsageError with both lists: what the workload needs, and what the target offers.
void RequireOffer(const TargetInfo& target, const std::string& workload_name,
                  const Workload& workload) {
  for (const Offer& offer : target.offers) {
    if (offer.interface != workload.interface || offer.refusal.empty()) continue;
    throw UsageError(Format("{}: {}", target.file.filename().string(), offer.refusal));
  }
  if (Offers(target, workload)) return;
  const std::string refused =
      Format("target {} cannot run workload {}", target.name, workload_name);
  if (LacksEffects(target, workload))
    throw UsageError(refused + R"(: it needs a target file with "effects")");
  for (const Offer& offer : target.offers) {
    if (offer.interface != workload.interface) continue;
    throw UsageError(Format("{}: it needs {} functions {}, and the target offers {}", refused,
                            workload.interface, Join(workload.functions), Join(offer.functions)));
  }
  std::vector<std::string> offered;
  for (const Offer& offer : target.offers) offered.push_back(offer.interface);
  throw UsageError(Format("{}: it needs a {} with {}, and the target offers {}", refused,
                          workload.interface, Join(workload.functions), Join(offered)));
}

/// What the store promises, in the words of the workload's checker. If the checker cannot judge it,
/// throws UsageError with the levels that it can judge, and with the workloads that would do.
std::string RequirePromise(const TargetInfo& target, const TestOptions& options,
                           const Workload& workload) {
  const std::string level = options.consistency.empty()
                                ? PromiseOf(target, workload.interface, options.target_flags)
                                : options.consistency;
  const std::string where =
      options.consistency.empty() ? Format(" that {} promises", target.name) : "";
  if (const std::string why = WhyUnknownModel(level, where); !why.empty()) throw UsageError(why);
  const auto judged = [&level](const Workload& by) -> std::string {
    const std::string& checker = by.checkers.front();
    const std::vector<std::string> levels = FollowPromise(checker, {level}).levels;
    return !levels.empty() && PromisesOf(checker).contains(levels[0]) ? levels[0] : "";
  };
  const std::string promise = judged(workload);
  if (!promise.empty()) return promise;
  std::vector<std::string> others;
  for (const WorkloadInfo& info : Workloads()) {
    const Workload other = MakeWorkload(info, target, WorkloadOptions{});
    if (Offers(target, other) && !judged(other).empty()) others.push_back(info.name);
  }
  throw UsageError(
      Format("workload {} cannot judge the consistency model {}, only {}{}", options.workload,
             level, ListNames(PromisesOf(workload.checkers.front())),
             others.empty() ? "" : Format("; workloads that can judge it: {}", Join(others))));
}

/// What the workload would do to the other data of a running store; "": nothing.
std::string HarmOf(const Workload& workload) {
  for (const DataFunction& function : DataTypeNamed(workload.interface).functions) {
    const bool called = std::ranges::contains(workload.functions, function.name);
    if (called && !function.harm.empty()) return function.harm;
  }
  return "";
}

/// The flags of the target that belong to this workload. Throws UsageError for those of another.
std::map<std::string, std::string> FlagsOfWorkload(const TargetInfo& target,
                                                   const TestOptions& options) {
  std::map<std::string, std::string> flags;
  for (const TargetFlag& flag : target.flags) {
    const auto given = options.target_flags.find(flag.name);
    if (flag.name == kAbortPercent && !flag.values.empty()) {
      flags[flag.name] = given == options.target_flags.end() ? flag.values[0] : given->second;
    }
    if (flag.workload.empty() || given == options.target_flags.end()) continue;
    if (flag.workload != options.workload) {
      throw UsageError(Format("--{} needs --workload {}", flag.name, flag.workload));
    }
    if (!given->second.empty()) flags.insert(*given);
  }
  return flags;
}

/// A built-in check fixes what the functions of a user's client mean: the same as in its built-in
/// workload. Cleave can then read its keys, if a key that nobody has written is absent.
bool HasClientOfKeys(const WorkloadFile& file) {
  const auto has_keys = [&file](const WorkloadInfo& info) {
    const Workload workload = info.make({});
    return workload.checkers.front() == file.check && DataFormOf(workload) == DataForm::kKeys;
  };
  return file.has_client && file.initial.empty() && std::ranges::any_of(Workloads(), has_keys);
}

}  // namespace

WorkloadSource FindWorkloadSource(const std::shared_ptr<const TargetInfo>& target,
                                  const std::string& word,
                                  const std::map<std::string, std::string>& given) {
  WorkloadSource source{word, word, [](const TestOptions&) {}, nullptr};
  std::function<Workload(const WorkloadOptions&)> make;
  if (const auto file = FindOwnWorkload(*target, word, given)) {
    source.settings = file->values;
    if (word != kApiWorkload || target->api.empty()) {
      source.name = file->name();
      source.word = file->path;
    }
    source.require = [=](const TestOptions& asked) { RequireOwnWorkload(*file, *target, asked); };
    make = [file, target](const WorkloadOptions& options) {
      Workload workload = WorkloadOfFile(file, target, options);
      if (HasClientOfKeys(*file)) workload.form = DataForm::kKeys;
      return workload;
    };
  } else {
    make = [target, &info = RequireWorkload(*target, word)](const WorkloadOptions& options) {
      return MakeWorkload(info, *target, options);
    };
  }
  source.make = [target, make](const TestOptions& options) {
    WorkloadOptions made = WorkloadOptionsOf(options);
    made.only_leader_serves =
        target->traits.leader.serves_alone == true && options.recovery_time > 0;
    made.writes_replace = target->traits.writes_replace;
    made.adds_one = target->traits.adds_one;
    made.flags = FlagsOfWorkload(*target, options);
    Workload workload = make(made);
    // No consistency model says more about locks than that two never hold one.
    if (workload.checkers.front() == kJobsWorkload && !target->traits.effects.contains(kRunOfJob))
      workload.follows_promise = false;
    if (options.max_lag > 0 && !CanConverge(workload)) {
      throw UsageError("--max-lag needs the workload register, register-delete, set or counter");
    }
    if (OnlyConverges(options.consistency) && CanConverge(workload)) {
      AimAtConvergence(made, options.consistency, options.recovery_time, &workload);
    }
    if (!made.writes_replace && workload.write_used_keys) {
      workload.write_used_keys = [](int64_t) { return std::vector<Op>(); };
    }
    PlanRequests(target, options, &workload);
    // RequirePromise refuses an unknown level, with a hint.
    if (std::ranges::contains(PromiseNames(), options.consistency) && workload.follows_promise) {
      workload.proves = ProvenBy(workload.checkers.front(), {options.consistency});
    }
    return workload;
  };
  return source;
}

std::string RequireFit(const TargetInfo& target, const TestOptions& options,
                       const Workload& workload) {
  RequireOffer(target, options.workload, workload);
  std::string level = workload.follows_promise ? RequirePromise(target, options, workload) : "";
  const bool large = workload.usual_values && DataTypeNamed(workload.interface).large_values;
  if (options.value_size > 0 && !large) {
    throw UsageError(
        Format("workload {} has no values for --value-size; register, append and wr have",
               options.workload));
  }
  return level;
}

void RequireHarmless(const TargetInfo& target, const TestOptions& options,
                     const Workload& workload) {
  const std::string harm = options.running ? HarmOf(workload) : "";
  if (harm.empty()) return;
  std::string advice;
  for (const WorkloadInfo& info : Workloads()) {
    const Workload other = MakeWorkload(info, target, WorkloadOptionsOf(options));
    if (!advice.empty() || other.interface != workload.interface) continue;
    if (HarmOf(other).empty()) advice = Format("; use the workload {}", info.name);
  }
  throw UsageError(Format("workload {} is not safe on a store that is running already: {}{}",
                          options.workload, harm, advice));
}

WorkloadOptions WorkloadOptionsOf(const TestOptions& options) {
  WorkloadOptions workload;
  workload.seed = options.seed;
  workload.concurrency = options.concurrency;
  workload.nodes = options.nodes;
  workload.key_count = options.key_count;
  workload.ops_per_key = options.ops_per_key;
  // A user who sets the keys has a load in mind, and a running store must not fill up.
  workload.writes_once = (options.key_count == 0 && options.ops_per_key == 0 && !options.running) ||
                         AnyFaultHas(options.nemesis, kSendsRequests);
  workload.max_txn_length = options.max_txn_length;
  workload.key_skew = options.key_skew;
  workload.recovery_time = options.recovery_time;
  workload.reads_may_lag = FindConsistencyModel(options.consistency) != nullptr &&
                           !ForbidsStaleReads({options.consistency});
  // The checkers of weaker levels must know which write a read saw, and all deletes look alike.
  const std::string& level = options.consistency;
  if (OnlyConverges(level) || level == kReadAfterWrite) {
    workload.missing.emplace_back("cas");  // These levels promise nothing of its condition.
  } else if (!level.empty() &&
             !CheckNamed(FollowPromise("linearizable", {level}).checker).Has(CheckInfo::kPerKey)) {
    workload.missing.emplace_back("delete");
    workload.missing.emplace_back("create");
  }
  for (const DataType& type : DataTypes()) {
    for (const DataFunction& function : type.functions) {
      if (options.running && !function.harm.empty()) workload.missing.push_back(function.name);
    }
  }
  return workload;
}

Workload MakeWorkload(const WorkloadInfo& info, const TargetInfo& target, WorkloadOptions options) {
  for (const std::string& f : info.on_request) {
    if (target.file.empty()) options.missing.push_back(f);
  }
  Workload whole = info.make(options);
  for (const std::string& f : whole.functions) {
    if (std::ranges::contains(info.insists_on, f)) continue;
    if (!IsOffered(target, whole.interface, f)) options.missing.push_back(f);
  }
  return options.missing.empty() ? whole : info.make(options);
}

bool Offers(const TargetInfo& target, const Workload& workload) {
  if (LacksEffects(target, workload)) return false;
  return std::all_of(workload.functions.begin(), workload.functions.end(),
                     [&](const auto& f) { return IsOffered(target, workload.interface, f); });
}

}  // namespace cleave
