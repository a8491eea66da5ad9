// See selection.h. A window's radius counts operations, not time. So its cost is known, and it
// reaches across an outage, in which clients call little.
#include "reports/selection.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kLeastRadius = 20;     // a smaller window explains nothing
constexpr size_t kAnomalyWeight = 20;   // an anomaly's radius, in radii of a fault
constexpr size_t kMostCentres = 32;     // cited operations of one anomaly that get a window
constexpr size_t kKeyNeighbours = 500;  // on either side of an anomaly

/// At most `most` of the items, evenly spread.
template <class T>
std::vector<T> EvenSample(const std::vector<T>& items, size_t most) {
  if (items.size() <= most) return items;
  std::vector<T> sample(most);
  for (size_t i = 0; i < most; ++i) sample[i] = items[i * items.size() / most];
  return sample;
}

struct WindowCentre {
  size_t operation = 0, weight = 1;
};

/// The first operation after each event of the nemesis, by the event's function.
std::map<FunctionId, std::vector<size_t>> NemesisCentres(const History& history) {
  std::map<FunctionId, std::vector<size_t>> centres;
  const auto operations = history.operations();
  for (const auto& [function, moments] : history.course().moments) {
    for (const FaultMoment& event : moments) {
      const auto next = std::ranges::lower_bound(operations, event.position, {}, &Operation::call);
      centres[function].push_back(next - operations.begin());
    }
  }
  return centres;
}

std::vector<OperationWindow> WindowsAround(const std::vector<WindowCentre>& centres, size_t radius,
                                           size_t operations) {
  std::vector<OperationWindow> windows, merged;
  for (const auto& [at, weight] : centres) {
    const size_t reach = radius * weight;
    if (reach > 0) windows.push_back({at - std::min(at, reach), std::min(at + reach, operations)});
  }
  std::sort(windows.begin(), windows.end(),
            [](const auto& a, const auto& b) { return a.begin < b.begin; });
  for (const OperationWindow& window : windows) {
    if (merged.empty() || merged.back().end < window.begin) merged.push_back(window);
    merged.back().end = std::max(merged.back().end, window.end);
  }
  return merged;
}

/// The largest radius with which the windows hold at most `most` operations.
size_t LargestRadius(const std::vector<WindowCentre>& centres, size_t operations, size_t most) {
  size_t low = 0, high = most;
  while (low < high) {
    const size_t radius = (low + high + 1) / 2;
    size_t held = 0;
    for (const auto& [begin, end] : WindowsAround(centres, radius, operations)) held += end - begin;
    if (held <= most) {
      low = radius;
    } else {
      high = radius - 1;
    }
  }
  return low;
}

/// If not every event of the nemesis can have a window, the frequent kinds are thinned out first.
Selection SelectWindows(const History& history, const std::vector<WindowCentre>& fixed,
                        size_t most) {
  const size_t operations = history.operations().size();
  const auto by_function = NemesisCentres(history);
  size_t all = 0;
  for (const auto& [function, events] : by_function) all += events.size();
  for (size_t each = all;; each /= 2) {
    std::vector<WindowCentre> centres = fixed;
    for (const auto& [function, events] : by_function) {
      for (const size_t at : EvenSample(events, each)) centres.push_back({at});
    }
    const size_t radius = LargestRadius(centres, operations, most);
    if (radius < kLeastRadius && each > 0) continue;
    const bool every_fault = centres.size() == fixed.size() + all;
    return {WindowsAround(centres, radius, operations), {}, every_fault};
  }
}

/// Marks the operations of the windows, and earlier ones that were still open when a window began.
void MarkWindows(const History& history, const std::vector<OperationWindow>& windows,
                 std::vector<bool>* marked) {
  const Clock clock(history);
  size_t i = 0;
  for (const OperationWindow& window : windows) {
    const int64_t begins = clock.Call(window.begin);
    for (; i < window.end; ++i) {
      if (i >= window.begin || clock.Return(i) > begins) (*marked)[i] = true;
    }
  }
}

/// A workload may return to a key hours later, so the key's operations can be far from any window.
void MarkKey(const History& history, uint32_t around, size_t neighbours,
             std::vector<bool>* marked) {
  const auto operations = history.operations();
  const KeyId key = operations[around].key;
  if (key == kNoKey) return;
  for (const int step : {-1, 1}) {
    size_t left = neighbours;
    for (int64_t i = around; i >= 0 && i < std::ssize(operations) && left > 0; i += step) {
      if (operations[i].key != key) continue;
      (*marked)[i] = true;
      --left;
    }
  }
}

}  // namespace

Selection SelectOperations(const History& history, const Judgement& results, size_t most) {
  const size_t count = history.operations().size();
  std::vector<bool> marked(count, count <= most);
  Selection selection{{{0, count}}, {}, true};
  if (count > most) {
    std::vector<WindowCentre> centres = {{0}, {count}};
    for (const auto& [check, anomaly] : AnomaliesOf(results)) {
      const std::vector<uint32_t>& cited = anomaly->operations;
      if (cited.empty()) continue;
      for (const uint32_t i : EvenSample(cited, most)) marked[i] = true;
      for (const uint32_t i : EvenSample(cited, kMostCentres))
        centres.push_back({i, kAnomalyWeight});
      MarkKey(history, cited.back(), std::min(kKeyNeighbours, most / 100), &marked);
    }
    selection = SelectWindows(history, centres, most);
    MarkWindows(history, selection.windows, &marked);
  }
  for (uint32_t i = 0; i < count; ++i) {
    if (marked[i]) selection.operations.push_back(i);
  }
  return selection;
}

std::vector<size_t> SelectFaults(const History& history, const Judgement& results,
                                 const std::vector<FaultSpan>& faults, size_t most) {
  constexpr size_t kBefore = 8;  // faults that began last before a cited operation
  std::vector<bool> near(faults.size());
  for (const auto& [check, anomaly] : AnomaliesOf(results)) {
    for (const uint32_t i : EvenSample(anomaly->operations, kMostCentres)) {
      const Operation& op = history.operations()[i];
      const Position end = op.ret == kNever ? op.call : op.ret;
      const auto earlier = [end](const FaultSpan& fault) { return fault.asked.position < end; };
      const size_t next =
          std::partition_point(faults.begin(), faults.end(), earlier) - faults.begin();
      for (size_t f = next - std::min(next, kBefore); f < next; ++f) near[f] = true;
    }
  }
  std::vector<size_t> ranks[3], selected;
  for (size_t f = 0; f < faults.size(); ++f) {
    ranks[near[f] ? 0 : faults[f].failed || !faults[f].healed ? 1 : 2].push_back(f);
  }
  for (const std::vector<size_t>& rank : ranks) {
    for (const size_t f : EvenSample(rank, most - selected.size())) selected.push_back(f);
  }
  std::sort(selected.begin(), selected.end());
  return selected;
}

std::string RowsNote(size_t rows, const std::string& which) {
  if (rows <= kMostTableRows) return "";
  return Format("<p class=\"note\">This table shows {} of {} rows: {}.</p>",
                Grouped(kMostTableRows), Grouped(rows), Escape(which));
}

}  // namespace cleave
