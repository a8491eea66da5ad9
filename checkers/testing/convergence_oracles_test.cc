// Compares the checkers eventual-counter, eventual-set and unique-ids with brute force.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/testing/tiny_run.h"

namespace cleave {
namespace {

/// A set of the operations of a run, with a bit for each index.
using TinyAdds = uint32_t;

TinyAdds TinyAddsThat(const TinyRun& run, const std::function<bool(const TinyCall&)>& counts) {
  TinyAdds adds = 0;
  for (size_t i = 0; i < run.size(); ++i) {
    if (run[i].f == "add" && !run[i].failed() && counts(run[i])) adds |= 1u << i;
  }
  return adds;
}

/// Tries every set of adds for each read from `i` on. A read may show any that were called before
/// it returned. A final read shows at least the `known` ones.
bool TinyReadsConverge(const TinyRun& run, const std::function<Json(TinyAdds)>& answer, size_t i,
                       TinyAdds known) {
  if (i == run.size()) return true;
  const TinyCall& read = run[i];
  if (read.f != "read" || !read.ok()) return TinyReadsConverge(run, answer, i + 1, known);
  const TinyAdds called = TinyAddsThat(run, [&](auto& add) { return add.call < read.ret; });
  for (TinyAdds shown = 0; shown <= called; ++shown) {
    if ((shown & ~called) != 0 || (read.final && (known & ~shown) != 0)) continue;
    // A sum does not say which adds it counts, so only a final one makes them known.
    const bool tells = read.final || read.output.is_array();
    if (answer(shown) == read.output &&
        TinyReadsConverge(run, answer, i + 1, tells ? known | shown : known)) {
      return true;
    }
  }
  return false;
}

/// Adds and lagging reads, then so many final reads. `answer` says what a read returns.
TinyRun RandomLaggingRun(TestRandom* random, uint32_t final_reads, bool lagging_reads,
                         const std::function<Json(size_t)>& added,
                         Json (*answer)(const TinyRun&, TinyAdds)) {
  TinyRun run = RandomTinyRun(random, 3);
  for (size_t i = 0; i < run.size(); ++i) {
    run[i].f = lagging_reads && random->Below(3) == 0 ? "read" : "add";
    if (run[i].f == "add") run[i].input = run[i].output = added(i);
  }
  for (uint32_t i = 0; i < final_reads; ++i) AddFinalRead(&run);
  for (TinyCall& read : run) {
    if (read.f != "read") continue;
    TinyAdds shown = TinyAddsThat(run, [&](const TinyCall& add) {
      return add.call < read.ret && ((read.final && add.ok()) || random->Below(3) > 0);
    });
    const uint32_t other = random->Below(30);
    if (other < run.size() && run[other].f == "add") shown ^= 1u << other;
    read.output = answer(run, shown);
  }
  return run;
}

Json TinySum(const TinyRun& run, TinyAdds adds) {
  int sum = 0;
  for (size_t i = 0; i < run.size(); ++i) sum += (adds >> i & 1) != 0 ? run[i].input.get<int>() : 0;
  return sum;
}

Json TinyElements(const TinyRun& run, TinyAdds adds) {
  Json elements = Json::array();
  for (size_t i = 0; i < run.size(); ++i) {
    if ((adds >> i & 1) != 0) elements.push_back(run[i].input);
  }
  return elements;
}

bool TinyRunConverges(const TinyRun& run, Json (*answer)(const TinyRun&, TinyAdds)) {
  const TinyAdds acknowledged = TinyAddsThat(run, &TinyCall::ok);
  return TinyReadsConverge(
      run, [&](TinyAdds adds) { return answer(run, adds); }, 0, acknowledged);
}

// The checker is exact for a counter that adds 1, and for one final read after any adds.
TEST(ConvergenceOracles, EventualCounter) {
  const auto make = [](TestRandom* random) {
    const bool ones = random->Below(2) == 0;
    const auto added = [&](size_t) {
      return Json(ones ? 1 : static_cast<int>(random->Below(9)) - 4);
    };
    return RandomLaggingRun(random, ones ? 1 + random->Below(3) : 1, ones, added, TinySum);
  };
  const auto possible = [](const TinyRun& run) { return TinyRunConverges(run, TinySum); };
  EXPECT_EQ(FirstDisagreement("eventual-counter", {}, make, possible), "");
}

TEST(ConvergenceOracles, EventualSet) {
  const auto make = [](TestRandom* random) {
    const auto added = [](size_t i) { return Json(i); };
    return RandomLaggingRun(random, 1 + random->Below(2), true, added, TinyElements);
  };
  const auto possible = [](const TinyRun& run) { return TinyRunConverges(run, TinyElements); };
  EXPECT_EQ(FirstDisagreement("eventual-set", {}, make, possible), "");
}

TEST(ConvergenceOracles, UniqueIds) {
  const auto make = [](TestRandom* random) {
    TinyRun run = RandomTinyRun(random, 3);
    for (TinyCall& op : run) {
      const uint32_t id = random->Below(4);
      op.f = "generate";
      op.output = random->Below(2) == 0 ? Json(id) : Json(std::to_string(id));
    }
    return run;
  };
  const auto possible = [](const TinyRun& run) {
    return AnyTinyOrder(run, [](const std::vector<const TinyCall*>& before, const TinyCall& op) {
      return std::ranges::none_of(before, [&](auto* other) { return other->output == op.output; });
    });
  };
  EXPECT_EQ(FirstDisagreement("unique-ids", {}, make, possible), "");
}

}  // namespace
}  // namespace cleave
