// See plan_points.h.
#include "harness/plan/plan_points.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "harness/base/format.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/points/point_book.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

constexpr char kPointsVariable[] = "CLEAVE_POINTS", kPointsFolder[] = "points";

bool NamesPointFault(const std::string& word) {
  const FaultInfo* fault = ResolveFault(word);
  return fault != nullptr && StrikesAtPoints(*fault);
}

}  // namespace

bool WaitsForACall(const Schedule& schedule) {
  return std::ranges::any_of(schedule.faults, [](const ScheduledFault& fault) {
    return fault.after && !fault.after->call.empty();
  });
}

void PlanPoints(Plan* plan) {
  TestOptions& options = plan->options;
  if (options.running && WaitsForACall(plan->schedule)) {
    throw UsageError(
        Format("{} waits for a system call, but Cleave sees only the calls of servers that it "
               "starts, and this store is running already",
               options.schedule.string()));
  }
  const std::vector<std::string> avoid = AvoidedOnAnyNode(*plan->target);
  if (avoid.empty() || !options.schedule.empty()) return;
  std::vector<std::string> words;
  for (const std::string& word : options.nemesis) {
    std::vector<std::string> left;
    if (NamesPointFault(word) && !RequestedFault(word).shape) {
      left = ShapesLeft(word, {options.nodes, {}, avoid});
      if (left == ShapesLeft(word, {options.nodes, {}})) left.clear();
    }
    if (left.empty()) left.push_back(word);
    words.append_range(left);
  }
  options.nemesis = std::move(words);
}

std::filesystem::path FolderOfPoints(const Plan& plan) {
  if (std::ranges::none_of(plan.options.nemesis, NamesPointFault)) return {};
  const char* shared = std::getenv(kPointsVariable);
  return shared != nullptr && *shared != 0 ? shared : plan.options.store / kPointsFolder;
}

void OpenPointBook(const Plan& plan, PointBook* book) {
  if (plan.options.nemesis_interval > 0) book->interval = plan.options.nemesis_interval;
  const std::filesystem::path folder = FolderOfPoints(plan);
  if (folder.empty()) return;
  const std::string name = std::filesystem::path(plan.target->name).filename();
  const std::string problem = book->Remember(folder / (name + ".json"));
  if (!problem.empty()) std::cerr << "cleave: note: " << problem << "\n";
}

void SharePoints(const std::filesystem::path& store) {
  setenv(kPointsVariable, std::filesystem::absolute(store / kPointsFolder).c_str(), 0);
}

}  // namespace cleave
