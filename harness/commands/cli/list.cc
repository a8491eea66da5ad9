// cleave list: prints the targets, workloads, faults and checkers in the registries.
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "checkers/checker.h"
#include "checkers/promise.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/plan/known_models.h"
#include "harness/plan/plan.h"
#include "harness/plan/plan_directory.h"
#include "harness/run/faults/membership_action.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"
#include "reports/html.h"
#include "reports/screen/fit_verdict.h"
#include "reports/screen/wrapped.h"
#include "targets/registry.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

void Line(const std::string& name, const std::string& text, size_t width = 20) {
  const std::string gap(std::max(width, name.size() + 2) - name.size(), ' ');
  std::cout << Wrapped(name + gap + text, 2);
}

void ListFlags(const TargetInfo& target) {
  for (const TargetFlag& flag : target.flags) {
    const std::string values = Join(flag.values, "|");
    if (IsSetting(target, flag.name)) {
      const std::string choices =
          flag.any.empty() ? values : flag.any + " (default: " + values + ")";
      Line("", "--set " + flag.name + "=" +
                   (flag.summary.empty() ? choices : "VALUE: " + flag.summary));
      if (!flag.tries.empty()) Line("", "  explore tries " + Join(flag.tries));
      continue;
    }
    const std::string& placeholder = flag.number.empty() ? flag.folder : flag.number;
    std::string value = placeholder.empty() ? "" : " " + placeholder;
    if (!values.empty()) value = " " + values;
    std::string nodes;
    for (const int number : flag.nodes)
      nodes += (nodes.empty() ? "" : "|") + std::to_string(number);
    if (!nodes.empty()) nodes = "; nodes: " + nodes;
    Line("", "--" + flag.name + value + ": " + flag.summary + nodes);
  }
}

void ListTarget(const TargetInfo& target) {
  Line(target.name, target.summary);
  for (const Offer& offer : target.offers) {
    Line("", offer.interface + ": " + Join(offer.functions) +
                 (offer.promises.empty() ? "" : "; promises " + offer.promises));
  }
  for (const TargetBug& bug : target.bugs) Line("", "--bug " + bug.name + ": " + bug.summary);
  ListFlags(target);
  if (!target.problem.empty()) Line("", target.problem);
  if (target.promises != TargetInfo{}.promises) Line("", "promises: " + target.promises);
  if (target.nodes > 0) Line("", "nodes: " + std::to_string(target.nodes));
  for (const NodeRole& role : target.roles) {
    Line("",
         "role " + role.name + ": " +
             (role.nodes > 0 ? std::to_string(role.nodes) + " of the nodes" : "all other nodes"));
  }
  for (const StoreAction& action : target.actions) {
    Line("", "action " + action.name + ": " + action.summary);
  }
  if (!target.steps.empty()) Line("", "--during " + Join(target.steps, "|"));
  if (!target.packages.empty()) Line("", "packages: " + Join(target.packages));
  if (!target.conda.empty()) Line("", "conda-forge: " + Join(target.conda.front().packages));
}

/// The details of all targets would fill many screens.
void ListTargets() {
  winsize size{};
  const bool brief = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0;
  const size_t room = std::max<size_t>(size.ws_col == 0 ? 100 : size.ws_col, 60) - 24;
  for (const TargetInfo& target : Targets()) {
    if (!brief) ListTarget(target);
    if (brief) Line(target.name, Shorten(target.summary, std::min<size_t>(room, 76)));
  }
  Line(DirectoryTarget().name, DirectoryTarget().summary);
  Line("FILE.json", "your own store, described by a file: see docs/your-own-store.md");
  if (brief) std::cout << "\n`cleave list targets NAME` shows its data types, settings and bugs.\n";
}

/// Names the functions that the workload cannot do without, then the others.
std::string Needs(const WorkloadInfo& info) {
  const Workload whole = info.make(WorkloadOptions{});
  WorkloadOptions nothing_offered;
  nothing_offered.missing = whole.functions;
  const std::vector<std::string> needed = info.make(nothing_offered).functions;
  std::vector<std::string> optional;
  for (const std::string& f : whole.functions) {
    if (std::find(needed.begin(), needed.end(), f) == needed.end()) optional.push_back(f);
  }
  return "needs " + whole.interface + ": " + Join(needed) +
         (optional.empty() ? "" : ", and calls " + Join(optional) + " if the target offers it");
}

void ListWorkloads() {
  for (const WorkloadInfo& info : Workloads()) {
    Line(info.name, info.summary);
    Line("", Needs(info) + "; checked by " + Join(info.make(WorkloadOptions{}).checkers));
    const std::string proven = ProvenBy(info.make(WorkloadOptions{}).checkers.front(), {});
    if (!proven.empty()) Line("", "proves only that " + proven);
  }
  Line(kApiWorkload, "random requests from the store's whole API, without a model");
  Line("", "needs the target's file of requests; checked by the audit, crashes and recovery");
}

void ListFaults() {
  // A terminal gets the manual's words, and a pipe those that scripts know.
  const std::string group = PrintsToScreen() ? "fault group" : "package";
  const std::string selectors = PrintsToScreen() ? "selectors" : "shapes";
  for (const FaultInfo& fault : Faults()) {
    Line(fault.name, fault.summary);
    const std::string also = fault.also_in.empty() ? "" : ", " + fault.also_in;
    if (!fault.only_by_name) Line("", group + ": " + fault.package + also);
    const std::vector<std::string> shapes = UsualShapes(fault);
    if (!shapes.empty()) Line("", selectors + ": " + Join(shapes));
    if (!fault.only_named.empty()) Line("", "only if named: " + Join(fault.only_named));
    if (fault.only_by_name) Line("", "not part of a " + group + ": name it");
  }
  Line(kMembership, MembershipAction().summary);
  Line("", selectors + ": one, leader, follower");
  Line("", "not part of a " + group + ": name it");
}

void ListCheckers() {
  size_t width = 0;
  for (const CheckerInfo& checker : Checkers()) {
    width = std::max(width, std::string_view(checker.name).size() + 2);
  }
  for (const CheckerInfo& checker : Checkers()) {
    Line(checker.name, checker.summary, width);
    std::vector<std::string> aliases;
    for (const CheckerAlias& alias : CheckerAliases()) {
      if (alias.name == checker.name) aliases.emplace_back(alias.alias);
    }
    if (!aliases.empty()) Line("", "also called " + Join(aliases), width);
  }
}

/// Which target runs which workload. The names of the columns stand in steps, to keep them narrow.
void ListMatrix() {
  size_t width = 0;
  for (const TargetInfo& target : Targets()) width = std::max(width, target.name.size() + 2);
  std::string columns;
  for (const WorkloadInfo& info : Workloads()) {
    Line("", columns + info.name, width);
    columns += "│ ";
  }
  for (const TargetInfo& target : Targets()) {
    std::vector<std::string> cells;
    for (const WorkloadInfo& info : Workloads()) {
      cells.emplace_back(Offers(target, MakeWorkload(info, target, {})) ? "✓" : "·");
    }
    Line(target.name, Join(cells, " "), width);
  }
}

int List(const std::string& what, const std::string& name) {
  if (!name.empty()) {
    if (what != "targets") throw UsageError("only `list targets` takes a name");
    const auto target = RequireTarget(name);
    if (const std::string why = WhyUnknownPromise(*target); !why.empty()) throw UsageError(why);
    ListTarget(*target);
  } else if (what == "targets") {
    ListTargets();
  } else if (what == "workloads") {
    ListWorkloads();
  } else if (what == "faults") {
    ListFaults();
  } else if (what == "sequences") {
    for (const FaultSequence& sequence : FaultSequences()) {
      Line(sequence.name, sequence.summary + (sequence.usual ? " (usual)" : ""), 22);
    }
  } else if (what == "checkers") {
    ListCheckers();
  } else if (what == "matrix") {
    ListMatrix();
  } else {
    throw UsageError(UnknownWord("list", what, ListableKinds()));
  }
  return 0;
}

}  // namespace

std::vector<std::string> ListableKinds() {
  return {"targets", "workloads", "matrix", "faults", "checkers", "sequences"};
}

void AddList(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand("list", "List targets, workloads, faults or checkers");
  auto what = std::make_shared<std::string>();
  command
      ->add_option("what", *what,
                   "targets, workloads, matrix (which target runs which workload), faults, "
                   "sequences or checkers")
      ->required();
  auto name = std::make_shared<std::string>();
  command->add_option("name", *name, "a target or a target file, to show only its details");
  command->footer("Examples:\n  cleave list matrix\n  cleave list targets raft");
  command->callback(
      [action, what, name] { *action = [what, name] { return List(*what, *name); }; });
}

}  // namespace cleave
