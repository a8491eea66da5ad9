// The names of actions. They are interned like symbols: the table only grows.
#include <algorithm>
#include <list>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "nemesis/actions/action.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

std::list<FaultInfo>& DeclaredActionRows() {
  static std::list<FaultInfo> rows;
  return rows;
}

}  // namespace

void DeclareAction(const std::string& name) {
  if (FindDeclaredAction(name) != nullptr) return;
  const bool sequence = std::ranges::contains(FaultSequences(), name, &FaultSequence::name);
  if (FindFault(name) != nullptr || IsPackage(name) || sequence || name == kAllActions ||
      name == kAnyAction || name == "none") {
    throw UsageError(
        Format("an admin operation cannot be called \"{}\", because Cleave uses this word for "
               "faults: choose another name",
               name));
  }
  FaultInfo& row = DeclaredActionRows().emplace_back();
  row.name = name;
  row.package = kAllActions;
  row.shapes = {"one", "leader", "follower"};
  row.make = [name] { return MakeAction(name); };
  row.strikes = Strikes::kNothing;
  // The plan decides for each target whether a running store may get the action.
  row.traits = kSparesRunningStore | kNeedsNoMachine;
}

std::vector<FaultInfo> FaultsAndActions() {
  std::vector<FaultInfo> rows(Faults().begin(), Faults().end());
  rows.append_range(DeclaredActionRows());
  return rows;
}

const FaultInfo* FindDeclaredAction(std::string_view name) {
  const auto row = std::ranges::find(DeclaredActionRows(), name, &FaultInfo::name);
  return row == DeclaredActionRows().end() ? nullptr : &*row;
}

const StoreAction* FindAction(std::span<const StoreAction> actions, std::string_view name) {
  const auto action = std::ranges::find(actions, name, &StoreAction::name);
  return action == actions.end() ? nullptr : &*action;
}

}  // namespace cleave
