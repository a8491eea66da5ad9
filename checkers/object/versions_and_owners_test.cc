// Compares the paths for locks with owners and for versions, and the guided searches, with brute
// force. The stores here use every form of request that their model knows, and sometimes lie.
#include <gmock/gmock.h>

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "checkers/object/fast_paths.h"
#include "checkers/object/hard_models.h"
#include "checkers/object/object.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/model_oracle.h"
#include "checkers/testing/ordinary_stores.h"
#include "harness/history/reader.h"

namespace cleave::ordinary {
namespace {

using Simulation = std::function<void(Clients*)>;

History Simulated(const Simulation& store, const Load& load) {
  std::ostringstream text;
  Clients clients(load, &text);
  store(&clients);
  return ReadHistoryText(text.str(), "simulated");
}

bool Lies(Clients* c) { return c->load.violation && c->Below(8) == 0; }

void RefusingLock(Clients* c, int64_t most_holds, bool fenced) {
  int64_t owner = -1, holds = 0, token = 1;
  c->Run([&](int64_t client) -> Request {
    const int64_t process = c->process(client);
    const bool acquires = c->Below(10) < (owner == process ? 3 : 9);
    return {acquires ? "acquire" : "release", -1, "null", [&, process, acquires](Request& r) {
              const bool mine = holds > 0 && owner == process;
              const bool possible = acquires ? holds == 0 || (mine && holds < most_holds) : mine;
              if (possible == Lies(c)) return r.Fail("mismatch");
              if (possible) holds += acquires ? 1 : -1;
              if (possible) owner = holds > 0 ? process : -1;
              if (acquires && fenced && c->Below(5) != 0)
                r.output = Text(Lies(c) ? token : ++token);
            }};
  });
}

void VersionsInEveryForm(Clients* c) {
  int64_t version = 0, held = -1;
  const auto told = [&](int64_t number) { return number + (Lies(c) ? 2 * c->Below(2) - 1 : 0); };
  c->Run([&](int64_t) -> Request {
    const int64_t dice = c->Below(10), value = c->NextValue(), old = held;
    if (dice < 3) {
      return {"read", -1, "null", [&, dice](Request& r) {
                r.output = Numbers({dice == 0 ? -1 : told(version), told(held)});
              }};
    }
    const bool cas = dice >= 6, compares = dice >= 7;
    const int64_t wanted = cas && (!compares || dice == 7) ? version + 1 : -1;
    const std::string what = !cas       ? Text(value)
                             : compares ? Numbers({old, value})
                                        : Numbers({value});
    return {cas ? "cas" : "write", -1, List({Text(wanted), what}),
            [=, &version, &held](Request& r) {
              const bool fits = (wanted < 0 || wanted == version + 1) && (!compares || old == held);
              if (cas && fits == Lies(c)) return r.Fail("mismatch");
              held = value;
              r.output = List({Text(told(++version)), what});
            }};
  });
}

void RegistersInEveryForm(Clients* c) {
  std::map<std::string, std::vector<int64_t>> written{{"\"x\"", {-1}}, {"\"y\"", {-1}}};
  const auto read = [&](const std::string& key) {
    return Text(Lies(c) ? written[key][c->Below(std::ssize(written[key]))] : written[key].back());
  };
  c->Run([&](int64_t) -> Request {
    const int64_t dice = c->Below(6), value = c->NextValue();
    const std::string a = c->Below(2) == 0 ? "\"x\"" : "\"y\"",
                      b = c->Below(2) == 0 ? "\"x\"" : "\"y\"";
    if (dice < 2) {
      return {"read", -1, "null", [&](Request& r) {
                r.output = "{\"x\":" + read("\"x\"") + ",\"y\":" + read("\"y\"") + "}";
              }};
    }
    const auto write = [&, a, value](Request&) { written[a].push_back(value); };
    if (dice == 2) return {"write", -1, "{" + a + ":" + Text(value) + "}", write};
    const auto steps = [=](const std::string& seen) {
      const std::string w = List({dice == 3 ? "\"write\"" : "\"w\"", a, Text(value)});
      return dice == 3 ? List({w, List({"\"read\"", b, seen})})
                       : List({List({"\"r\"", b, seen}), w});
    };
    return {"txn", -1, steps("null"), [=](Request& r) {
              if (dice == 3) write(r);
              r.output = steps(read(b));
              if (dice != 3) write(r);
            }};
  });
}

void OneWayCounter(Clients* c) {
  const int64_t sign = c->Below(2) == 0 ? 1 : -1;
  int64_t sum = 0;
  c->Run([&](int64_t) -> Request {
    const int64_t amount = sign * c->Below(4);
    if (c->Below(2) == 0)
      return {"add", -1, std::to_string(amount), [&, amount](Request&) { sum += amount; }};
    return {"read", -1, "null", [&](Request& r) { r.output = std::to_string(sum - Lies(c)); }};
  });
}

void SetWithRemoves(Clients* c) {
  std::set<int64_t> set;
  int64_t latest = 0;
  c->Run([&](int64_t) -> Request {
    const int64_t dice = c->Below(10);
    if (dice < 4) {
      return {"read", -1, "null", [&](Request& r) {
                std::vector<int64_t> all(set.begin(), set.end());
                if (Lies(c))
                  all.empty() || c->Below(2) == 0 ? all.push_back(latest) : all.pop_back();
                r.output = Numbers(all);
              }};
    }
    const int64_t element = dice < 7 ? latest = c->NextValue() : c->Below(latest + 1);
    if (dice < 7)
      return {"add", -1, Text(element), [&, element](Request&) { set.insert(element); }};
    return {"remove", -1, Text(element), [&, element](Request&) { set.erase(element); }};
  });
}

/// What the model's own method says; the general search takes no part.
GuidedResult WithoutGeneralSearch(const char* name, const Model& model,
                                  const ObjectHistory& object) {
  if (const HardModel* hard = FindHardModel(name)) {
    GuidedResult found = hard->search(object, kNull, Budget(std::chrono::minutes(1)));
    if (hard->refuter.empty()) return found;
    CheckOptions options;
    options.consistency_models = {"linearizable"};
    const CheckResult part = RunChecker(*FindChecker(hard->refuter), *object.history, options);
    if (!part.anomalies.empty()) found.violation = part.anomalies[0];
    return found;
  }
  std::vector<uint32_t> order;
  const FastResult fast = CheckFastPath(name, object, 1, &order);
  if (fast.linearizable()) return {.order = order};
  if (!fast.applicable) return {};
  std::vector<ModelOp> cited;
  for (const uint32_t i : fast.evidence) cited.push_back(object.ops[i]);
  EXPECT_FALSE(OracleOfModel(model, cited)) << "the evidence is possible: " << fast.explanation;
  return {.violation = Anomaly{fast.anomaly, fast.explanation, {}, kNoKey, {}}};
}

/// The method must also decide at least these shares of the valid and the invalid histories.
void ExpectAgreement(const char* name, const Simulation& store, double of_valid,
                     double of_invalid) {
  const ModelInfo& info = *FindModel(name);
  double valid = 0, invalid = 0, proven = 0, refuted = 0;
  const uint64_t count = AskedHistories().value_or(20'000);
  for (uint64_t seed = 0; seed < count; ++seed) {
    TestRandom random(~seed);
    const Load load{3 + random.Below(10),          1 + random.Below(4),
                    int64_t{15} * random.Below(3), random.Below(4) == 0 ? 2 : 0,
                    random.Below(3) != 0,          seed};
    const History history =
        Simulated([&](Clients* c) { c->ViolateInFinalReads(), store(c); }, load);
    const auto model = info.make({&history});
    const ObjectHistory object = ExtractObject(history, ByKey(history), 0, info, *model);
    const bool holds = OracleOfModel(*model, object.ops);
    const GuidedResult found = WithoutGeneralSearch(name, *model, object);
    ASSERT_FALSE(holds && found.violation) << seed << ": " << found.violation->explanation;
    ASSERT_TRUE(!found.order || IsLinearization(*model, object.ops, *found.order)) << seed;
    ASSERT_FALSE(testing::Test::HasFailure()) << seed;
    ++(holds ? valid : invalid);
    proven += found.order.has_value();
    refuted += found.violation.has_value();
  }
  EXPECT_GT(invalid, valid / 20);
  EXPECT_GE(proven, of_valid * valid);
  EXPECT_GE(refuted, of_invalid * invalid);
}

TEST(OwnedLockPath, DecidesEveryLockAsBruteForceDoes) {
  ExpectAgreement("owner-mutex", [](Clients* c) { RefusingLock(c, 1, false); }, 1, 1);
  ExpectAgreement("reentrant-mutex", [](Clients* c) { RefusingLock(c, 2, false); }, 1, 1);
  ExpectAgreement("fenced-mutex", [](Clients* c) { RefusingLock(c, 1, true); }, 1, 1);
}

TEST(OwnedLockPath, AlsoDecidesAMutexThatRefuses) {
  ExpectAgreement("mutex", [](Clients* c) { RefusingLock(c, 1, false); }, 0.3, 0.1);
}

TEST(VersionedPath, AgreesWithBruteForce) {
  ExpectAgreement("versioned-register", VersionsInEveryForm, 0.9, 0.6);
}

TEST(GuidedSearch, OfTransactionsAgreesWithBruteForce) {
  ExpectAgreement("multi-register", RegistersInEveryForm, 0.7, 0.6);
}

TEST(GuidedSearch, OfACounterAgreesWithBruteForce) {
  ExpectAgreement("linearizable-counter", OneWayCounter, 0.8, 0.4);
}

TEST(GuidedSearch, OfASetAgreesWithBruteForce) {
  ExpectAgreement("linearizable-set", SetWithRemoves, 0.9, 0.7);
}

TEST(GuidedSearch, AnUndecidedCounterNamesTheCheckerOfItsBounds) {
  const StepClock clock;
  const auto up_and_down = [](Clients* c) { Counters(c, Count::kEventual); };
  CheckOptions options;
  options.timeout = std::chrono::milliseconds(2);
  const CheckResult result =
      RunChecker(*FindChecker("linearizable-counter"), Simulated(up_and_down, {}), options);
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, testing::HasSubstr("--model counter --consistency linearizable"));
}

}  // namespace
}  // namespace cleave::ordinary
