// Turns the faults of --nemesis into one generator. Each fault has its own rhythm, as long as
// enough nodes are left.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/test_record.h"
#include "harness/run/fault.h"
#include "harness/run/generator.h"
#include "harness/run/nodes/roles.h"

namespace cleave {

class PointBook;

/// The names that stand for several faults: "network", "crash", …, "all".
std::vector<std::string> Packages();

/// Whether the word names a package. A fault may have the same name; then it means the fault.
bool IsPackage(const std::string& word);

/// Replaces each package, e.g. "network", by its faults, and "all" by every fault: those that are
/// possible with this number of nodes, and for which `usable` returns true. Other words stay as
/// they are, also a package that is called like a fault.
std::vector<std::string> ExpandPackages(
    const std::vector<std::string>& faults, int nodes,
    const std::function<bool(const FaultInfo&)>& usable = [](const FaultInfo&) { return true; });

/// Checks faults such as "partition", "kill:leader" or "partition:halves-one-way". Returns why one
/// of them is unknown (with the nearest known word) or impossible with this number of nodes, or
/// nothing if all are possible. For a fault without a shape, one possible shape is enough. `roles`
/// has the role of each node. A role is a shape, too: see role_selectors.h.
std::optional<std::string> ValidateNemesis(const std::vector<std::string>& faults, int nodes,
                                           const std::vector<NodeRole>& roles = {});

/// Each fault starts within the first half interval, lasts half to one and a half intervals, stops,
/// starts again after a time in the same range, and so on without end. `interval` is in
/// nanoseconds; 0 means 5 s. Each start chooses a random shape: one of those that the fault is
/// named with, or without a shape, one of those that `nodes` allow. `faults` must pass
/// ValidateNemesis. Returns nullptr if there are no faults. Only the nemesis gets the operations.
///
/// `overlap` says how far faults of different kinds may overlap:
///   "none"      One fault at a time.
///   "minority"  Together they take away a minority of the nodes (LargestMinority) at the most.
///   "any"       Each fault keeps its own rhythm, even if no node is left.
/// Unless it is "any", a start waits until there is room, and nodes count as missing until half an
/// interval after their fault stopped, because they need time to recover. A fault without a shape
/// then chooses only shapes that take away a minority, except that "kill" may also choose "all". A
/// single kind of fault has nothing to overlap, so `overlap` does not change it.
///
/// An action stops as soon as `actions` says that its work is done. Unless it disrupts or `overlap`
/// is "none", it starts without regard to the faults. `actions` must outlive the generator.
/// So must `points`. With it, a fault at points stops once it has struck, and starts again at once.
/// The faults in `minority_shapes` never choose a shape beyond a minority, unless it is named.
/// `tolerated` says how many nodes each replica group can do without, which may be less.
GeneratorPtr NemesisGenerator(const std::vector<std::string>& faults, int nodes, int64_t interval,
                              uint64_t seed, const std::string& overlap = "minority",
                              const std::vector<NodeRole>& roles = {},
                              const ActionBoard* actions = nullptr,
                              const PointBook* points = nullptr,
                              const std::vector<std::string>& minority_shapes = {},
                              const std::function<int()>& tolerated = nullptr);

/// The parameters from which NemesisGenerator chooses when it starts this one of `faults`.
std::vector<Json> ShapesOfStarts(const std::string& fault, const std::vector<std::string>& faults,
                                 int nodes, const std::vector<NodeRole>& roles,
                                 std::span<const StoreAction> actions,
                                 const std::vector<std::string>& minority_shapes);

/// Faults start only while `may_start` returns true. The generator is asked for the first time when
/// that is so, and counts its times from there. Stops are never held back.
GeneratorPtr OnlyWhile(std::function<bool()> may_start, GeneratorPtr nemesis);

/// The interval for a run of `time_limit` nanoseconds, short enough that each fault starts and
/// stops at least once, even one after the other: at most a fifth of the run, and 5 s.
int64_t NemesisInterval(int64_t time_limit, const std::vector<std::string>& faults);

/// Those of options.nemesis that are not there only because a package has them.
std::vector<std::string> FaultsByName(const TestOptions& options);

}  // namespace cleave
