// See plan_actions.h.
#include "harness/plan/plan_actions.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/faults/membership_action.h"
#include "nemesis/actions/action.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

std::vector<std::string> NamesOfActions(const TargetInfo& target) {
  std::vector<std::string> names(target.actions.size());
  std::ranges::transform(target.actions, names.begin(), &StoreAction::name);
  return names;
}

void RequireScheduledActions(const Plan& plan) {
  const std::vector<ScheduledFault>& faults = plan.schedule.faults;
  for (size_t i = 0; i < faults.size(); ++i) {
    const std::string place = Format("{}: faults[{}]", plan.options.schedule.string(), i);
    const std::string awaited = faults[i].after ? faults[i].after->action : "";
    const std::string start = FaultOperation{true, awaited}.name();
    const auto before = std::span(faults).first(i);
    if (!awaited.empty() && (FindAction(plan.target->actions, awaited) == nullptr ||
                             !std::ranges::contains(before, start, &ScheduledFault::f))) {
      throw UsageError(
          Format("{}.after: no step before it starts an admin operation \"{}\"", place, awaited));
    }
    const std::string name = FaultOperation::Parse(faults[i].f).value().fault;
    const StoreAction* action = FindAction(plan.target->actions, name);
    if (action == nullptr) continue;
    const char* wrong = action->undo ? kEveryMs : kUndoAfterMs;
    if (!faults[i].value.contains(wrong)) continue;
    throw UsageError(Format("{}.value: \"{}\" does not fit {}, which has {} \"undo\"", place, wrong,
                            name, action->undo ? "an" : "no"));
  }
}

/// The data type for which the workload uses the target's client; "" if it has its own client.
std::string DataTypeInUse(const Workload& workload) {
  return workload.client_file.empty() ? workload.interface : "";
}

/// CheckActionFits knows only the workloads that are built in.
bool BreaksOwnWorkload(const StoreAction& action, const TargetInfo& target,
                       const std::string& word) {
  const auto file = action.not_with.empty() ? nullptr : FindOwnWorkload(target, word);
  if (file == nullptr) return false;
  const std::shared_ptr<const TargetInfo> not_owned(std::shared_ptr<const TargetInfo>(), &target);
  const std::string type = DataTypeInUse(WorkloadOfFile(file, not_owned, {}));
  return std::ranges::contains(action.not_with, type);
}

bool NamesFault(const std::vector<std::string>& words, const std::string& fault) {
  return std::ranges::any_of(
      words, [&](const std::string& word) { return RequestedFault(word).fault == fault; });
}

void RequireNeedsOfRows(const Plan& plan) {
  for (const FaultInfo* row : plan.faults) {
    if (!row->Has(kNeedsLocalCluster) || IsLocal(plan.options)) continue;
    if (!row->Has(kForcesElections))
      throw UsageError(Format("{} needs a local cluster", row->Word()));
    throw UsageError(
        Format("a {} counts the messages of all links in one place, so it needs a local cluster: "
               "use --nemesis hold with a short --nemesis-interval",
               row->name));
  }
}

/// The one of `words` that removes members which the store may need for `fault`; "" if none does.
std::string ClashingChange(const TargetInfo& target, const std::vector<std::string>& words,
                           const std::string& fault) {
  const std::string name = RequestedFault(fault).fault;
  const StoreAction* action = FindAction(target.actions, name);
  const bool replaces = action != nullptr && action->then == StoreAction::kReplace;
  if (!replaces && !AnyFaultHas({fault}, kNeedsAllMembers)) return "";
  for (const std::string& word : words) {
    const std::string other = RequestedFault(word).fault;
    if (other == name) continue;  // The selectors of one fault take turns.
    const StoreAction* change = FindAction(target.actions, other);
    if (change != nullptr && change->changes_members) return change->name;
  }
  return "";
}

}  // namespace

bool ClashesWithMembership(const TargetInfo& target, const std::vector<std::string>& words,
                           const std::string& fault) {
  return !ClashingChange(target, words, fault).empty();
}

Status CheckActionFits(const StoreAction& action, const TestOptions& options) {
  if (options.running && !action.on_running_store) {
    return std::unexpected(
        "it is only for servers that Cleave starts, and this store is running already");
  }
  if (options.nodes < action.nodes)
    return std::unexpected(Format("it needs {} nodes", action.nodes));
  const WorkloadInfo* workload = FindWorkload(options.workload);
  if (workload != nullptr && std::ranges::contains(action.not_with, workload->make({}).interface)) {
    return std::unexpected(Format("it would break the workload {}", options.workload));
  }
  return {};
}

std::vector<std::string> ExpandActions(const TargetInfo& target, const TestOptions& options) {
  std::vector<std::string> words = options.nemesis;
  if (std::erase(words, kAllActions) == 0) return words;
  if (target.actions.empty()) {
    throw UsageError(Format(
        "target {} has no admin operations: see docs/reference/admin-operations.md", target.name));
  }
  const bool adopted = OnMachines(options) && ClusterFileAt(options.cluster).running();
  if (adopted || !options.connect.empty()) {
    std::vector<std::string> possible;
    for (const StoreAction& action : target.actions) {
      if (action.on_running_store) possible.push_back(action.name);
    }
    throw UsageError(
        Format("this store is running already, so name each admin operation that it may get: {}",
               possible.empty() ? "there is none" : Join(possible)));
  }
  bool any = false;
  for (const StoreAction& action : target.actions) {
    if (!CheckActionFits(action, options)) continue;
    if (IsAvoided(AvoidedOnAnyNode(target), action.name)) continue;
    if (BreaksOwnWorkload(action, target, options.workload)) continue;
    if (action.changes_members || ClashesWithMembership(target, words, action.name)) continue;
    any = true;
    if (!NamesFault(words, action.name)) words.push_back(action.name);
  }
  if (any) return words;
  throw UsageError(Format("all admin operations of {} are avoided or impossible in this run: {}",
                          target.name, Join(NamesOfActions(target))));
}

void RequireActions(const Plan& plan) {
  const std::vector<std::string>& words = plan.options.nemesis;
  for (const std::string& word : words) {
    const std::string name = RequestedFault(word).fault;
    if (const std::string change = ClashingChange(*plan.target, words, word); !change.empty()) {
      throw UsageError(
          Format("{} cannot be combined with {}, because the store may need all of its members for "
                 "that: make two runs",
                 change, name));
    }
    if (FindDeclaredAction(name) == nullptr) continue;
    const StoreAction* action = FindAction(plan.target->actions, name);
    if (action == nullptr && name == kMembership) {
      throw UsageError(
          Format("target {} cannot change its members. A target file needs \"join\" and \"leave\" "
                 "for that: see docs/membership.md",
                 plan.target->name));
    }
    if (action == nullptr) {
      throw UsageError(Format("target {} has no admin operation {}", plan.target->name, name));
    }
    Status fits = CheckActionFits(*action, plan.options);
    if (fits && std::ranges::contains(action->not_with, DataTypeInUse(plan.workload))) {
      fits = std::unexpected(Format("it would break the workload {}", plan.options.workload));
    }
    if (!fits)
      throw UsageError(Format("the admin operation {} is impossible: {}", name, fits.error()));
  }
  RequireScheduledActions(plan);
  RequireNeedsOfRows(plan);
}

std::vector<std::string> AnnounceActions(const Plan& plan) {
  std::vector<std::string> lines;
  for (const std::string& word : plan.options.nemesis) {
    const StoreAction* action = FindAction(plan.target->actions, RequestedFault(word).fault);
    if (action == nullptr) continue;
    lines.push_back(Format("run the admin operation {} again and again, which {}", word,
                           Redact(action->summary)));
    if (action->undo && plan.options.running) {
      lines.push_back(
          Format("undo {} each time, but NOT if Cleave is killed meanwhile", action->name));
    }
  }
  return lines;
}

}  // namespace cleave
