// Histories in which many clients use one object, and some of their requests time out. The methods
// for these must agree with brute force on tiny histories, and decide long ones in few steps.
#include <gtest/gtest.h>

#include <chrono>
#include <set>
#include <sstream>

#include "checkers/object/guided_searches.h"
#include "checkers/object/object.h"
#include "checkers/register/register_zones.h"
#include "checkers/sessions/session_guarantees.h"
#include "checkers/sessions/sorted_versions.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/model_oracle.h"
#include "checkers/testing/ordinary_run.h"
#include "checkers/testing/random_object.h"
#include "checkers/testing/random_transactions.h"
#include "checkers/transactions/registers/weak_levels.h"
#include "harness/history/reader.h"

namespace cleave::ordinary {
namespace {

History HistoryOfOneObject(const Load& load, const std::function<Request(Clients*)>& next) {
  std::ostringstream text;
  Clients clients(load, &text);
  clients.Run([&](int64_t) { return next(&clients); });
  return ReadHistoryText(text.str(), "simulated");
}

/// A violation is a read of an early value. `percent` of the writes are deletes, and as many cas.
History HotRegister(const Load& load, int64_t percent) {
  int64_t value = -1, early = -1;
  return HistoryOfOneObject(load, [&](Clients* c) -> Request {
    if (c->Below(2) == 0) {
      return {"read", -1, "null", [&, c](Request& r) {
                if (early < 0) early = value;
                r.output = Text(c->Violates() ? early : value);
              }};
    }
    const int64_t dice = c->Below(100), next = c->NextValue(), old = value;
    if (dice < percent) return {"delete", -1, "null", [&](Request&) { value = -1; }};
    if (dice >= 2 * percent)
      return {"write", -1, Text(next), [&, next](Request&) { value = next; }};
    return {"cas", -1, Numbers({old, next}), [&, old, next](Request& r) {
              if (value != old) return r.Fail("mismatch");
              value = next;
            }};
  });
}

History HotStack(const Load& load) {
  std::vector<int64_t> stack;
  return HistoryOfOneObject(load, [&](Clients* c) -> Request {
    if (c->Below(2) == 0) {
      const int64_t value = c->NextValue();
      return {"push", -1, Text(value), [&, value](Request&) { stack.push_back(value); }};
    }
    return {"pop", -1, "null", [&](Request& r) {
              if (stack.empty()) return;
              r.output = Text(stack.back());
              stack.pop_back();
            }};
  });
}

/// A remove may overlap the add of its element, and so be in vain.
History HotSet(const Load& load) {
  std::set<int64_t> set;
  std::vector<int64_t> added;
  return HistoryOfOneObject(load, [&](Clients* c) -> Request {
    if (c->Below(100) < 40) {
      return {"read", -1, "null",
              [&](Request& r) { r.output = Numbers({set.begin(), set.end()}); }};
    }
    if (c->Below(100) < 30 && !added.empty()) {
      std::swap(added[c->Below(std::ssize(added))], added.back());
      const int64_t element = added.back();
      added.pop_back();
      return {"remove", -1, Text(element), [&, element](Request&) { set.erase(element); }};
    }
    const int64_t element = added.emplace_back(c->NextValue());
    return {"add", -1, Text(element), [&, element](Request&) { set.insert(element); }};
  });
}

/// The clock counts steps, so the result does not depend on the machine.
Verdict VerdictInFewSteps(const char* checker, const History& history) {
  constexpr int kStepsPerOperation = 300;
  const StepClock clock;
  CheckOptions options;
  options.timeout = std::chrono::duration_cast<std::chrono::milliseconds>(
      StepClock::kStep * kStepsPerOperation * history.operations().size());
  return RunChecker(*FindChecker(checker), history, options).verdict;
}

TEST(ManyClients, ARegisterWithDeletesIsDecided) {
  for (const bool violation : {false, true}) {
    const History history = HotRegister(
        {.operations = 4000, .clients = 200, .timeout_percent = 10, .violation = violation}, 15);
    EXPECT_EQ(VerdictInFewSteps("linearizable", history),
              violation ? Verdict::kInvalid : Verdict::kValid);
  }
}

TEST(ManyClients, AStackWithCrashedPopsIsDecided) {
  for (uint64_t seed = 0; seed < 20; ++seed) {
    const History history = HotStack({.operations = 2000, .clients = 200, .seed = seed});
    EXPECT_EQ(VerdictInFewSteps("stack", history), Verdict::kValid) << seed;
  }
}

TEST(ManyClients, ASetWithRemovesIsDecided) {
  for (uint64_t seed = 0; seed < 3; ++seed) {
    const History history = HotSet({.operations = 1000, .clients = 25, .seed = seed});
    EXPECT_EQ(VerdictInFewSteps("linearizable-set", history), Verdict::kValid) << seed;
  }
}

TEST(ManyClients, AStaleReadAmongThousandsOfSessionsIsDecided) {
  const History history = HotRegister(
      {.operations = 20'000, .clients = 10, .timeout_percent = 10, .violation = true}, 0);
  EXPECT_EQ(VerdictInFewSteps("sequential-consistency", history), Verdict::kInvalid);
  EXPECT_EQ(VerdictInFewSteps("causal-consistency", history), Verdict::kInvalid);
  EXPECT_EQ(VerdictInFewSteps("monotonic-writes", history), Verdict::kValid);
}

TEST(ManyClients, ZonesWithoutRepeatsAgreeWithBruteForce) {
  TestRandom random(1);
  uint64_t valid = 0, proven = 0, refuted = 0;
  for (uint64_t i = 0; i < 1000 + Scaled(4000); ++i) {
    const Load load = {4 + random.Below(9), 2 + random.Below(4), 15, 0, i % 4 == 0, i};
    const History history = i % 2 == 0
                                ? HotRegister(load, 30)
                                : RandomRegisterHistory(&random, {.values = 2 + random.Below(7)});
    std::vector<uint32_t> scratch;
    const RegisterKey key = ExtractRegister(history, ByKey(history), 0, kNull, &scratch);
    const ZoneResult zones = CheckZonesWithoutRepeats(key, 1);
    const ModelInfo& info = *FindModel("cas-register");
    const auto model = info.make({&history, kNull});
    const bool holds =
        OracleOfModel(*model, ExtractObject(history, ByKey(history), 0, info, *model).ops);
    ASSERT_FALSE(holds ? zones.count > 0 : zones.mismatches_fit) << i;
    valid += holds;
    proven += zones.mismatches_fit;
    refuted += zones.count > 0;
  }
  EXPECT_GT(proven, valid / 2);
  EXPECT_GT(refuted, 0u);
}

TEST(ManyClients, TheSearchOfAStackAgreesWithBruteForce) {
  TestRandom random(2);
  uint64_t valid = 0, proven = 0;
  for (uint64_t i = 0; i < 1000 + Scaled(4000); ++i) {
    const OwnedObject stack =
        RandomObject(&random, {.kind = ObjectKind::kStack, .operations = 11, .crash_percent = 25});
    const auto model = FindModel("stack")->make({stack.history.get()});
    const GuidedResult found =
        SearchStackWithCrashedPops(stack.object, kNull, Budget(std::chrono::minutes(1)));
    ASSERT_TRUE(!found.order || IsLinearization(*model, stack.object.ops, *found.order)) << i;
    valid += OracleOfModel(*model, stack.object.ops);
    proven += found.order.has_value();
  }
  EXPECT_GT(proven, valid * 9 / 10);
}

/// The tests of the oracles compare CheckWeakLevel and the plain demands with the definitions.
TEST(ManyClients, TheShortcutsForSessionsAgreeWithTheFullChecks) {
  using enum ConsistencyLevel;
  TestRandom random(3);
  const Budget budget(std::chrono::minutes(1));
  uint64_t stale = 0, cyclic = 0;
  for (uint64_t i = 0; i < 500 + Scaled(2000); ++i) {
    const History history = RandomTransactionHistory(&random, {.transactions = 9, .operations = 3});
    const IsolationHistory seen = MakeIsolationHistory(RegisterHistory(history, budget));
    if (!FindCausallyStaleRead(seen, true, budget).holds) {
      ++stale;
      ASSERT_FALSE(CheckWeakLevel(seen, {WeakLevel::Kind::kCausal, true}, budget).holds) << i;
    }
    for (const auto level : {kReadYourWrites, kMonotonicWrites, kWritesFollowReads}) {
      const SessionGuarantee orders(seen, level);
      const SortedVersions versions(orders.SharedOrders(), orders.SeenByAny());
      for (uint32_t session = 0; session < seen.sessions; ++session) {
        if (CyclicVersions(orders.SeenBy(session)).empty()) continue;
        ++cyclic;
        ASSERT_TRUE(versions.Contradict(orders.OwnOrders(session), budget)) << i;
      }
    }
  }
  EXPECT_GT(stale, 0u);
  EXPECT_GT(cyclic, 0u);
}

}  // namespace
}  // namespace cleave::ordinary
