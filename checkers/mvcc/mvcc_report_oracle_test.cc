// Compares the checker with brute force on seeded random reports of etcd's robustness tests.
#include <gtest/gtest.h>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/plain_etcd.h"
#include "checkers/testing/random_history.h"

namespace cleave {
namespace etcd_test {
namespace {

Json RandomRequest(TestRandom* random) {
  const auto below = [&](uint32_t bound) { return static_cast<int>(random->Below(bound)); };
  const bool first = below(2) == 0;
  const char *key = first ? "a" : "b", *other = first ? "b" : "a";
  const Json put = PutStep(key, std::to_string(below(3)), below(3) == 0 ? 7 : 0);
  const Json list = {{"Type", "range-operation"}, {"Range", Range("a", "c")}};
  switch (below(10)) {
    case 0: return Get(Range(key));
    case 1: return Get(Range("a", "c", below(2), below(4)));
    case 2: return Txn({DeleteStep(key)});
    case 3: return Revoke(7);
    case 4: return Txn({put}, {Unchanged(key, below(4))}, {list});
    case 5: return Txn({DeleteStep(other)}, {{{"Key", key}, {"ExpectedVersion", 1}}}, {put});
    case 6: return Txn({list, put, DeleteStep(other), list});
    default: return Txn({put});
  }
}

/// etcd answers rightly, but in half of the runs a request is hidden, repeated or out of its time.
Calls RandomCalls(TestRandom* random) {
  PlainEtcd etcd;
  Calls calls;
  const uint32_t count = 2 + random->Below(5), spoilt = random->Below(2 * count);
  for (uint32_t i = 0; i < count; ++i) {
    const uint32_t at = 10 + 2 * i;
    Call c{RandomRequest(random), {}, at - random->Below(4), at + random->Below(4)};
    const bool lost = i > 0 && random->Below(4) == 0;
    const PlainEtcd before = etcd;
    c.response = etcd.Do(c.request);
    if (lost && random->Below(2) == 0) etcd = before;
    if (lost) c.response = One("Error", "timeout");
    const uint32_t how = i == spoilt && i > 0 ? random->Below(4) : 4;
    if (how == 0) etcd.Do(RandomRequest(random));
    if (how == 1) etcd = before;
    if (how == 2) c.ret = c.call = 1 + random->Below(30);
    if (how == 3 && etcd.past.size() > 2) etcd.past.back() = etcd.past[etcd.past.size() - 2];
    calls.push_back(c);
  }
  return calls;
}

bool Possible(const Calls& calls, const PlainEtcd& etcd, uint32_t done) {
  const auto waits = [&](size_t i) { return (done >> i & 1) == 0 && !calls[i].lost(); };
  bool finished = true;
  for (size_t i = 0; i < calls.size(); ++i) {
    finished = finished && !waits(i);
    bool may = (done >> i & 1) == 0;
    for (size_t j = 0; j < calls.size(); ++j) may &= !waits(j) || calls[j].ret >= calls[i].call;
    if (!may) continue;
    PlainEtcd next = etcd;
    const bool right = next.Do(calls[i].request) == calls[i].response || calls[i].lost();
    if (right && Possible(calls, next, done | 1U << i)) return true;
  }
  return finished;
}

TEST(Etcd, AWatchOfARandomReportIsValidUnlessItLacksAnAnsweredWrite) {
  TestRandom random(1);
  for (int run = 0; run < 25; ++run) {
    PlainEtcd etcd;
    Calls calls = InTurn({Put("a", "first")});
    etcd.Do(calls[0].request);
    while (calls.size() < 10) {
      const Json request = RandomRequest(&random);
      const auto at = static_cast<uint32_t>(2 * calls.size() + 1);
      calls.push_back({request, etcd.Do(request), at, at + 1});
      if (random.Below(3) == 0) calls.back().response = One("Error", "timeout");
    }
    Json watch = {{"Request", {{"Key", ""}, {"Revision", 2}, {"WithPrefix", true}}},
                  {"Responses", EveryChange(etcd)}};
    ASSERT_EQ(FirstAnomaly(JudgeFolder(calls, DumpJson(watch))), "valid") << Lines(calls);
    watch["Responses"].erase(0);
    ASSERT_EQ(FirstAnomaly(JudgeFolder(calls, DumpJson(watch))), "watch-missed-event");
  }
}

TEST(Etcd, AgreesWithBruteForce) {
  TestRandom random(1);
  const uint64_t runs = AskedHistories().value_or(100'000) / 5;  // Each is read from JSON.
  uint64_t invalid = 0;
  for (uint64_t run = 0; run < runs; ++run) {
    Calls calls = RandomCalls(&random);
    // This shows that etcd was new.
    calls.push_back({Get(Range("a")), PlainEtcd().Do(Get(Range("a"))), 1, 1});
    const bool possible = Possible(calls, {}, 0);
    invalid += !possible;
    const CheckResult result = JudgeFolder(calls);
    ASSERT_EQ(result.verdict, possible ? Verdict::kValid : Verdict::kInvalid)
        << Lines(calls) << result.reason;
    if (!possible) continue;
    calls.erase(calls.begin() + random.Below(static_cast<uint32_t>(calls.size() - 1)));
    ASSERT_NE(JudgeFile(calls).verdict, Verdict::kInvalid) << Lines(calls);
  }
  EXPECT_GT(invalid, runs / 20);
  EXPECT_LT(invalid, runs / 2);
}

void FindObjects(Json* json, std::vector<Json*>* objects) {
  if (json->is_object() && !json->empty()) objects->push_back(json);
  if (!json->is_structured()) return;
  for (Json& part : *json) FindObjects(&part, objects);
}

TEST(Etcd, ARenamedOrAddedFieldNeverGivesTheOppositeVerdict) {
  TestRandom random(2);
  uint64_t decided = 0;
  const uint64_t runs = std::max<uint64_t>(Scaled(2000), 200);
  for (uint64_t run = 0; run < runs; ++run) {
    Calls calls = RandomCalls(&random);
    calls.push_back({Get(Range("a")), PlainEtcd().Do(Get(Range("a"))), 1, 1});
    const bool possible = Possible(calls, {}, 0);
    Call& call = calls[random.Below(static_cast<uint32_t>(calls.size()))];
    std::vector<Json*> objects;
    FindObjects(&call.request, &objects);
    if (!call.lost()) FindObjects(&call.response, &objects);
    Json& object = *objects[random.Below(static_cast<uint32_t>(objects.size()))];
    const std::string name =
        std::next(object.begin(), random.Below(static_cast<uint32_t>(object.size()))).key();
    const bool renames = random.Below(2) == 0;
    const Json value = renames ? object[name] : Json(7);
    object["Novel"] = value;
    if (renames) object.erase(name);
    const CheckResult result = JudgeFolder(calls);
    ASSERT_NE(result.verdict, possible ? Verdict::kInvalid : Verdict::kValid)
        << Lines(calls) << result.reason;
    decided += result.verdict != Verdict::kUnknown;
  }
  EXPECT_GT(decided, runs / 4);
}

}  // namespace
}  // namespace etcd_test
}  // namespace cleave
