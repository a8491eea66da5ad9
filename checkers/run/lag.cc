// Measures how long an acknowledged write takes to show on every node.
#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <map>

#include "checkers/by_key.h"
#include "checkers/final_reads.h"
#include "checkers/run/run_checkers.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr int64_t kNoLagBound = INT64_MAX;
using LagBounds = std::pair<int64_t, int64_t>;

/// A read that was called after a write was acknowledged.
struct LagLook {
  uint32_t read, write;
  bool missed;
  int64_t age = 0;
};

/// Only a write that the key ends with counts, because a node need not show the others.
void AddLooks(const History& history, std::string_view type, std::span<const uint32_t> of_key,
              std::vector<LagLook>* looks) {
  const auto ops = history.operations();
  const ValueTable& values = history.values();
  std::vector<uint32_t> reads, writes;
  for (const uint32_t i : of_key) {
    // A read does not tell one delete from another.
    if (ops[i].outcome != Outcome::kOk || ops[i].function == kDelete) continue;
    (ops[i].function == kRead ? reads : writes).push_back(i);
  }
  if (reads.empty()) return;
  const auto shown_by = [&](uint32_t read) {
    const ValueId output = ops[read].output;
    const auto all = values.IsList(output) ? values.Elements(output) : std::span(&output, 1);
    return boost::unordered_flat_set<ValueId>(all.begin(), all.end());
  };
  for (const uint32_t last : LastOfEachReplica(history, reads)) {
    const auto kept = shown_by(last);
    if (type == "counter" || (type == "set" && last != reads.back())) continue;
    std::erase_if(writes, [&](uint32_t write) { return !kept.contains(ops[write].input); });
  }
  std::ranges::sort(writes, {}, [&](uint32_t write) { return ops[write].ret; });
  for (const uint32_t read : reads) {
    const auto shown = shown_by(read);
    int64_t sum = values.IsInt(ops[read].output) ? values.AsInt(ops[read].output) : 0;
    std::optional<LagLook> found;  // the newest write before the first one that is missing
    for (const uint32_t write : writes) {
      if (ops[write].ret > ops[read].call) break;
      // A sum that is too low misses this add or an earlier one, but no sum shows a certain add.
      if (type == "counter") sum -= values.AsInt(ops[write].input);
      if (type == "counter" ? sum < 0 : !shown.contains(ops[write].input)) {
        looks->push_back({read, write, true});
        break;
      }
      if (history.nodes()[write] != history.nodes()[read]) found = {read, write, false};
    }
    if (found && type != "counter") looks->push_back(*found);
  }
}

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

std::string LagWords(const LagBounds& lag) {
  const auto [low, high] = lag;
  if (high == kNoLagBound) return low == 0 ? "not measured" : "at least " + Duration(low);
  if (high - low <= low / 4) return Duration((low + high) / 2);
  return low == 0 ? "at most " + Duration(high) : Duration(low) + " to " + Duration(high);
}

}  // namespace

CheckResult MeasureLag(const History& history, std::string_view type, int64_t limit) {
  std::vector<LagLook> looks;
  const ByKey keys(history);
  for (size_t i = 0; i < keys.size(); ++i) AddLooks(history, type, keys.Operations(i), &looks);
  std::ranges::stable_sort(looks, {}, &LagLook::read);
  std::vector<LagOfFault> faults = {{"", INT64_MIN, 0, 0}};  // The first stands for none.
  for (const FaultSpan& span : FaultSpans(history)) {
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
  result.reason = "until a write shows on every node: typically " + LagWords(typical) +
                  ", longest " + LagWords(calm.Longest());
  result.data["calm"] = {{"typical-ms", LagInMs(typical)}, {"longest-ms", LagInMs(calm.Longest())}};
  std::pair<LagBounds, std::string> slowest;
  for (const LagOfFault& fault : std::span(faults).subspan(1)) {
    const LagBounds longest = fault.ages.Longest();
    result.data["faults"].push_back({{"fault", fault.fault}, {"longest-ms", LagInMs(longest)}});
    slowest = std::max(slowest, {longest, fault.fault});
  }
  if (faults.size() > 1)
    result.reason += "; after " + slowest.second + ": " + LagWords(slowest.first);

  if (limit > 0 && worst.age > limit) {
    const std::string words = "A read" + OnNode(history, worst.read) + " still missed a write " +
                              "after " + Duration(worst.age) +
                              " without a fault, and --max-lag allows " + Duration(limit) + ".";
    result.verdict = Verdict::kInvalid;
    result.anomalies = {{"max-lag", words, {worst.write, worst.read}, kNoKey, Json::object()}};
    result.anomaly_count = 1;
  } else if (limit > 0 && calm.Longest().second > limit) {
    result.verdict = Verdict::kUnknown;
    result.reason += "; the reads do not tell whether that is within --max-lag";
  }
  return result;
}

}  // namespace cleave
