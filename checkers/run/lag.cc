// Measures how long an acknowledged write takes to show on every node.
#include <algorithm>
#include <map>

#include "checkers/run/lag_looks.h"
#include "checkers/run/run_checkers.h"
#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr int64_t kNoLagBound = INT64_MAX;
using LagBounds = std::pair<int64_t, int64_t>;

/// The ages at which reads have missed and found writes.
struct LagAges {
  std::vector<int64_t> missed = {0}, found = {kNoLagBound};

  void Add(const LagLook& look) { (look.missed ? missed : found).push_back(look.age); }

  /// From the oldest miss to the next find.
  LagBounds Longest() const {
    LagBounds bounds = {std::ranges::max(missed), kNoLagBound};
    for (const int64_t age : found) {
      if (age >= bounds.first) bounds.second = std::min(bounds.second, age);
    }
    return bounds;
  }

  /// The age at which as many older writes were missed as younger ones were found.
  LagBounds Typical() {
    if (found.size() == 1) return {0, kNoLagBound};
    std::ranges::sort(missed, std::greater());
    std::ranges::sort(found);
    size_t i = 0;
    while (missed[i] > found[i]) ++i;
    if (i == 0) return {missed[0], found[0]};
    return {std::max(missed[i], found[i - 1]), std::min(found[i], missed[i - 1])};
  }
};

struct LagOfFault {
  std::string fault;
  int64_t begin, healed, caught_up;  // an earlier fault may end later
  LagAges ages = {};
};

Json LagInMs(int64_t time) {
  return time == kNoLagBound ? Json() : Json(static_cast<double>(time) / 1e6);
}
Json LagInMs(const LagBounds& lag) { return {LagInMs(lag.first), LagInMs(lag.second)}; }

/// The greatest time that LagWords names: the middle of narrow bounds, or else the upper bound.
int64_t NamedLag(const LagBounds& lag) {
  const auto [low, high] = lag;
  if (high == kNoLagBound) return low;
  return high - low <= low / 4 ? (low + high) / 2 : high;
}

/// Narrow bounds become one time, unless that would be less than `least`.
std::string LagWords(const LagBounds& lag, int64_t least = 0) {
  const auto [low, high] = lag;
  if (high == kNoLagBound) return low == 0 ? "not measured" : Format("at least {}", Duration(low));
  const int64_t named = NamedLag(lag);
  if (low == high || (least <= named && named < high)) return Duration(named);
  return low == 0 ? Format("at most {}", Duration(high))
                  : Format("{} to {}", Duration(low), Duration(high));
}

}  // namespace

CheckResult MeasureLag(const History& history, std::string_view type, int64_t limit,
                       bool during_faults) {
  std::vector<LagLook> looks = FindLagLooks(history, type);
  std::vector<LagOfFault> faults = {{"", INT64_MIN, 0, 0}};  // The first stands for none.
  for (const FaultSpan& span : history.course().faults) {
    const int64_t end = std::max(faults.back().healed, span.healed ? span.healed.time : INT64_MAX);
    if (!span.refused) faults.push_back({span.fault, span.asked.time, end, end});
  }

  constexpr size_t kMostPoints = 2000;
  CheckResult result;
  LagAges calm;
  std::map<uint16_t, LagAges> nodes;  // in calm times
  LagLook worst = {};
  for (size_t i = 0; i < looks.size(); ++i) {
    LagLook& look = looks[i];
    const auto [call, ret] = history.times()[look.read];
    const int64_t written = history.times()[look.write].ret, when = look.missed ? call : ret;
    LagOfFault& fault = *std::prev(std::ranges::upper_bound(faults, ret, {}, &LagOfFault::begin));
    if (during_faults && look.missed && call - written > worst.age) {
      worst = look;
      worst.age = call - written;
    }
    if (call < fault.healed) continue;
    look.age = when - std::max(written, fault.healed);
    if (written < fault.caught_up) {
      fault.ages.Add(look);
      if (look.missed && written < fault.healed) fault.caught_up = call;
    } else {
      calm.Add(look);
      nodes[history.nodes()[look.read]].Add(look);
      // This read has all the elements from the time of the fault.
      if (type == "set" && !look.missed) fault.ages.found.push_back(ret - fault.healed);
    }
    if (look.missed && look.age > worst.age) worst = look;
    if (i % (looks.size() / kMostPoints + 1) != 0) continue;
    result.data["series"].push_back({LagInMs(when), LagInMs(look.age), look.missed});
  }

  LagBounds typical = {0, kNoLagBound};
  for (auto& [node, ages] : nodes) {
    const LagBounds own = ages.Typical();
    const bool slower = typical.second == kNoLagBound || own > typical;
    if (own.second != kNoLagBound && slower) typical = own;
  }
  // An early find on one node does not bound the lag of the slowest node.
  LagBounds longest = calm.Longest();
  if (typical.second != kNoLagBound) longest.second = std::max(longest.second, typical.second);
  const bool endless = EndsWithoutAgreement(history);
  if (endless) longest.second = kNoLagBound;
  result.reason =
      Format("until a write shows on every node: typically {}, longest {}", LagWords(typical),
             endless ? "without a bound, because the replicas never agreed"
                     : LagWords(longest, NamedLag(typical)));
  result.data["calm"] = {{"typical-ms", LagInMs(typical)}, {"longest-ms", LagInMs(longest)}};
  std::pair<LagBounds, std::string> slowest;
  for (const LagOfFault& fault : std::span(faults).subspan(1)) {
    LagBounds lag = fault.ages.Longest();
    if (endless) lag.second = kNoLagBound;
    result.data["faults"].push_back({{"fault", fault.fault}, {"longest-ms", LagInMs(lag)}});
    slowest = std::max(slowest, {lag, fault.fault});
  }
  if (faults.size() > 1)
    result.reason += Format("; after {}: {}", slowest.second, LagWords(slowest.first));

  if (limit > 0) result.data["limit-ms"] = static_cast<double>(limit) / 1e6;
  if (limit > 0 && worst.age > limit) {
    const bool deletes = history.operations()[worst.write].function == kDelete;
    const std::string words =
        Format("A read{} still missed a {} after {}{}, and --max-lag allows {}.",
               OnNode(history, worst.read), deletes ? "delete" : "write", Duration(worst.age),
               during_faults ? "" : " without a fault", Duration(limit));
    result.verdict = Verdict::kInvalid;
    result.anomalies = {{"max-lag", words, {worst.write, worst.read}, kNoKey, Json::object()}};
    result.anomaly_count = 1;
  } else if (limit > 0 && during_faults) {
    result.reason = Format(
        "no read missed a write that was older than {}, also during faults; the oldest was {}",
        Duration(limit), Duration(worst.age));
  } else if (limit > 0 && longest.second > limit) {
    result.verdict = Verdict::kUnknown;
    result.reason += "; the reads do not tell whether that is within --max-lag";
  }
  return result;
}

}  // namespace cleave
