// A race needs a stall in which the other nodes go on without this one: several timeouts.
#include "nemesis/points/stall_choice.h"

#include <algorithm>
#include <cmath>

#include "harness/base/random.h"
#include "harness/run/faults/line_kind.h"

namespace cleave {
namespace {

constexpr int64_t kTimeoutsOfShortestStall = 2, kTimeoutsOfLongestStall = 10;
/// A server that is told to stop has five seconds, and must not spend them in one stall.
constexpr int64_t kLongestLogStall = 4000;

int64_t LongestStall(int64_t timeout) {
  return std::min(kTimeoutsOfLongestStall * timeout, kLongestLogStall);
}

}  // namespace

StallCounts StallChoice::Passes() const {
  constexpr size_t kMostPasses = 2;
  Random random = Random::For(seed, DumpJson(taken));
  StallCounts passes;
  for (const auto& [kind, count] : taken) {
    if (random.Chance(0.5)) continue;  // A rare line may not come again.
    passes[kind] = static_cast<int64_t>(random.Below(1 + std::min(taken.size(), kMostPasses)));
  }
  return passes;
}

std::set<std::string> StallChoice::Yielding() const {
  int64_t total = 0, most = 0;
  for (const auto& [kind, count] : taken) {
    total += count;
    most = std::max(most, count);
  }
  // Only every second trap waits, because the server may have no other line.
  if (most < 2 || total % 2 != 0) return {};
  std::set<std::string> kinds;
  for (const auto& [kind, count] : taken) {
    if (3 * count > 2 * most) kinds.insert(kind);
  }
  const bool others = lines.empty() || kinds.size() < std::max(lines.size(), taken.size());
  return others ? kinds : std::set<std::string>();
}

Json StallChoice::Trap(int64_t timeout) const {
  const int64_t patience = LongestStall(timeout) * 4 / 5;
  const int64_t long_wait = std::min(2 * LongestStall(timeout), kLongestLogStall);
  const std::set<std::string> yielding = Yielding();
  StallCounts counts = earlier;
  for (const auto& [kind, count] : taken) counts[kind] += count;
  std::vector<int64_t> sorted;
  for (const auto& [kind, count] : counts) sorted.push_back(count);
  std::ranges::sort(sorted);
  Json delays = Json::array();
  for (const auto& [kind, count] : counts) {
    const int64_t rank = std::ranges::lower_bound(sorted, count) - sorted.begin();
    const int64_t wait = patience * rank / std::ssize(sorted);
    delays.push_back(Json::array({kind, yielding.contains(kind) ? long_wait : wait}));
  }
  const Json at_once = {{"share", 1}, {"ms", 0}, {"common", Json::array()}, {"seed", 0}};
  return {{"passes", Passes()},
          {"calls", Json::array({kLogCall})},
          {"lines", lines},
          {"delays", delays},
          {"new", at_once}};
}

int64_t StallChoice::Take(const std::string& kind, int64_t timeout) {
  const auto longest = static_cast<double>(LongestStall(timeout));
  const double shortest =
      std::min(static_cast<double>(kTimeoutsOfShortestStall * timeout), longest);
  const double share = Random::For(seed, kind + std::to_string(taken[kind]++)).Unit();
  return std::llround(shortest * std::pow(longest / shortest, share));
}

int64_t StallChoice::RestAfter(int64_t length, int nodes, int64_t timeout) {
  // It outlasts the stalls that other nodes have just begun.
  const int64_t rest = LongestStall(timeout) * 3 / 2;
  unrested += length;
  if (unrested < nodes * rest) return 0;
  unrested = 0;
  return rest;
}

}  // namespace cleave
