// See fault_outages.h.
#include "harness/record/fault_outages.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace cleave {
namespace {

std::optional<int64_t> MeasuredTime(const Json& figures, std::string_view key) {
  const Json& ms = At(figures, key);
  if (!ms.is_number()) return {};
  return std::llround(std::clamp(ms.get<double>(), 0.0, 1e12) * 1e6);
}

FaultOutage OutageOfFigures(const Json& figures) {
  FaultOutage outage;
  outage.downtime = MeasuredTime(figures, "longest-gap-ms");
  outage.write_downtime = MeasuredTime(figures, "write-gap-ms");
  // Among overlapping faults the two figures have different ends, but no answer means no write.
  if (outage.write_downtime)
    outage.write_downtime = std::max(outage.write_downtime, outage.downtime);
  outage.alone = At(figures, "alone") != false;
  // It does not wait for nodes that had never served, nor for those of which only one serves.
  const std::optional<int64_t> all = MeasuredTime(figures, "all-recovered-ms");
  for (const auto& [node, own] : At(figures, "nodes").items()) {
    const std::optional<int64_t> time = MeasuredTime(own, "recovery-ms");
    if (!time && !all) outage.silent.push_back(node);
    if (time <= outage.recovery || (all && time > all)) continue;
    outage.recovery = time;
    outage.slowest = node;
  }
  if (all) outage.recovery = all;
  return outage;
}

}  // namespace

std::vector<FaultOutage> OutagesOfFaults(const Judgement& judgement,
                                         std::span<const FaultSpan> faults) {
  std::map<uint64_t, const Json*> by_event;
  for (const Json& figures : ListAt(judgement.DataOf("availability"), "faults"))
    by_event[CountAt(figures, "event")] = &figures;
  std::vector<FaultOutage> outages;
  for (const FaultSpan& fault : faults) {
    // A power loss is dated to before the event that the checker knows it by.
    const auto own = std::find_if(
        by_event.lower_bound(fault.asked.position), by_event.end(), [&fault](const auto& one) {
          return one.first > fault.last() || TextAt(*one.second, "fault") == fault.fault;
        });
    const bool measured = own != by_event.end() && own->first <= fault.last();
    outages.push_back(measured ? OutageOfFigures(*own->second) : FaultOutage());
  }
  return outages;
}

}  // namespace cleave
