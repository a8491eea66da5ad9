// The rows of a run's end against a store that knows the truth: a state that some order of the
// writes leaves is never blamed, and one that no order leaves always is.
#include "workloads/types/key_end.h"

#include <gtest/gtest.h>

#include <numeric>
#include <set>

#include "harness/base/random.h"

namespace cleave {
namespace {

constexpr int kCasesOfKeyEnd = 3000, kEndOfWrites = 1000;

/// Value 0 is a delete. An unknown outcome has no end.
std::vector<KeyChange> RandomChangesOfKey(KeyUse use, Random& random) {
  std::vector<KeyChange> changes(random.Between(1, 5));
  int64_t value = 0;
  for (KeyChange& change : changes) {
    change.use = use == KeyUse::kAdd && random.Chance(0.3) ? KeyUse::kRemove : use;
    change.value = use == KeyUse::kAdd ? random.Between(1, 2) : random.Chance(0.2) ? 0 : ++value;
    change.call = 2 * random.Between(0, 8);
    change.ret = random.Chance(0.2) ? kUnknownMoment : change.call + 1 + 2 * random.Between(0, 3);
  }
  return changes;
}

/// The states after each order that real time allows. A change of unknown outcome may be left out.
std::set<std::set<int64_t>> PossibleEndsOfKey(const std::vector<KeyChange>& changes) {
  std::set<std::set<int64_t>> ends;
  std::vector<size_t> order(changes.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    std::set<int64_t> state;
    for (size_t done = 0; done <= order.size(); ++done) {
      const auto rest = std::span(order).subspan(done);
      if (std::ranges::none_of(rest, [&](size_t i) { return changes[i].acknowledged(); }))
        ends.insert(state);
      if (rest.empty()) break;
      const KeyChange& next = changes[rest.front()];
      if (std::ranges::any_of(rest, [&](size_t i) { return changes[i].ret < next.call; })) break;
      if (next.use == KeyUse::kReplace) state.clear();
      if (next.use == KeyUse::kRemove) state.erase(next.value);
      if (next.use != KeyUse::kRemove && next.value != 0) state.insert(next.value);
    }
  } while (std::ranges::next_permutation(order).found);
  return ends;
}

bool RowMisses(const std::vector<KeyChange>& changes, const Json& shown, LaterWrites later) {
  KeyEnd row;
  for (KeyChange change : changes) {
    const Json value = change.value == 0 ? Json() : Json(change.value);
    change.value = TokenOf(JsonView(value));
    row.Take(change);
  }
  return !row.MissedBy(KeyReading(JsonView(shown), kEndOfWrites), later).empty();
}

TEST(KeyEnd, ARegisterMissesAWriteExactlyIfNoOrderLeavesItsValue) {
  Random random(1);
  for (int i = 0; i < kCasesOfKeyEnd; ++i) {
    const std::vector<KeyChange> changes = RandomChangesOfKey(KeyUse::kReplace, random);
    const auto ends = PossibleEndsOfKey(changes);
    const int64_t value = changes[random.Below(changes.size())].value * random.Between(0, 1);
    const Json shown = value == 0 ? Json() : Json(value);
    const bool possible = ends.contains(value == 0 ? std::set<int64_t>() : std::set{value});
    EXPECT_EQ(RowMisses(changes, shown, LaterWrites::kByTime), !possible) << i;
    // A weaker promise blames no more.
    EXPECT_FALSE(possible && RowMisses(changes, shown, LaterWrites::kThatSawIt)) << i;
    EXPECT_FALSE(possible && RowMisses(changes, shown, LaterWrites::kInSession)) << i;
  }
}

TEST(KeyEnd, ACollectionMissesAChangeOnlyIfNoOrderLeavesItsElements) {
  Random random(2);
  int blamed = 0;
  for (int i = 0; i < kCasesOfKeyEnd; ++i) {
    const std::vector<KeyChange> changes = RandomChangesOfKey(KeyUse::kAdd, random);
    std::set<int64_t> shown = {random.Between(0, 2), random.Between(0, 2)};
    shown.erase(0);
    const bool misses = RowMisses(changes, Json(shown), LaterWrites::kByTime);
    EXPECT_FALSE(misses && PossibleEndsOfKey(changes).contains(shown)) << i;
    blamed += misses;
  }
  EXPECT_GT(blamed, kCasesOfKeyEnd / 10);
}

TEST(KeyEnd, AmountsOfUnknownOutcomeDoNotHideALaterOneThatIsDropped) {
  KeyEnd row(10);
  const auto misses = [&row](int number) {
    const Json shown = number;
    return !row.MissedBy(KeyReading(JsonView(shown), kEndOfWrites), LaterWrites::kByTime).empty();
  };
  row.Take({.value = -5, .use = KeyUse::kCount});
  row.Take({.value = 1, .ret = 1, .use = KeyUse::kCount});
  EXPECT_FALSE(misses(10));
  EXPECT_TRUE(misses(12));
  row.RestsAt(11);
  row.Take({.value = 1, .ret = 2, .use = KeyUse::kCount});
  EXPECT_TRUE(misses(11));
  EXPECT_FALSE(misses(12));
  EXPECT_FALSE(misses(7));
}

}  // namespace
}  // namespace cleave
