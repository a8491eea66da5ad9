// Judges small reports of etcd's robustness tests, and compares the checker with brute force.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <map>

#include "checkers/checker.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "harness/history/reader.h"

namespace cleave {
namespace etcd_test {
namespace {

using testing::HasSubstr;

Json One(const char* name, Json value) {
  Json map = Json::object();
  map[name] = std::move(value);
  return map;
}
Json Range(const char* start, const char* end = "", int limit = 0, int revision = 0) {
  return {{"Start", start}, {"End", end}, {"Limit", limit}, {"Revision", revision}};
}
Json PutStep(const char* key, const std::string& value, int lease = 0) {
  return {{"Type", "put-operation"},
          {"Put", {{"Key", key}, {"Value", One("Value", value)}, {"LeaseID", lease}}}};
}
Json DeleteStep(const char* key) {
  return {{"Type", "delete-operation"}, {"Delete", One("Key", key)}};
}
Json Txn(std::vector<Json> then, std::vector<Json> conditions = {}, std::vector<Json> other = {}) {
  return {{"Type", "txn"},
          {"Txn",
           {{"Conditions", conditions},
            {"OperationsOnSuccess", then},
            {"OperationsOnFailure", other}}}};
}
Json Put(const char* key, const std::string& value) { return Txn({PutStep(key, value)}); }
Json Get(Json range) { return {{"Type", "range"}, {"Range", std::move(range)}}; }
Json Revoke(int lease) { return {{"Type", "leaseRevoke"}, {"LeaseRevoke", One("LeaseID", lease)}}; }
Json Unchanged(const char* key, int since) { return {{"Key", key}, {"ExpectedRevision", since}}; }

/// etcd, written from its manual. It shares nothing with the checker.
struct PlainEtcd {
  struct Stored {
    std::string value;
    int revision, version, lease;
  };
  using Keys = std::map<std::string, Stored>;
  std::vector<Keys> past{2};  // by revision

  static Json Read(const Keys& keys, const Json& range) {
    const std::string start = range["Start"], end = range["End"];
    Json found = Json::array();
    int count = 0;
    for (const auto& [key, s] : keys) {
      if (end.empty() ? key != start : key < start || key >= end) continue;
      if (++count > range["Limit"] && range["Limit"] != 0) continue;
      found.push_back({{"Key", key},
                       {"Value", One("Value", s.value)},
                       {"ModRevision", s.revision},
                       {"Version", s.version}});
    }
    return {{"KVs", found}, {"Count", count}};
  }

  Json Do(const Json& request) {
    Keys keys = past.back();
    const int next = static_cast<int>(past.size());
    Json response = Json::object();
    bool changed = false;
    if (request["Type"] == "range") {
      const int at = request["Range"]["Revision"];
      if (at >= next) return One("Error", "future revision");
      response["Range"] = Read(at == 0 ? keys : past[at], request["Range"]);
    } else if (request["Type"] == "leaseRevoke") {
      const int lease = request["LeaseRevoke"]["LeaseID"];
      changed = std::erase_if(keys, [&](const auto& key) { return key.second.lease == lease; }) > 0;
    } else {
      bool failure = false;
      for (const Json& c : request["Txn"]["Conditions"]) {
        const Stored now = keys.contains(c["Key"]) ? keys[c["Key"]] : Stored{};
        failure |= c.contains("ExpectedVersion") ? c["ExpectedVersion"] != now.version
                                                 : c["ExpectedRevision"] != now.revision;
      }
      Json results = Json::array();
      for (const Json& step :
           request["Txn"][failure ? "OperationsOnFailure" : "OperationsOnSuccess"]) {
        if (step.contains("Put")) {
          Stored& s = keys[step["Put"]["Key"]];
          s = {step["Put"]["Value"]["Value"], next, s.version + 1, step["Put"]["LeaseID"]};
          results.push_back(Json::object());
          changed = true;
        } else if (step.contains("Delete")) {
          const size_t deleted = keys.erase(step["Delete"]["Key"].get<std::string>());
          results.push_back(One("Deleted", deleted));
          changed |= deleted > 0;
        } else {
          results.push_back(Read(keys, step["Range"]));
        }
      }
      response["Txn"] = {{"Failure", failure}, {"Results", results}};
    }
    if (changed) past.push_back(keys);
    response["Revision"] = past.size() - 1;
    return response;
  }
};

struct Call {
  Json request, response;
  uint32_t call, ret;
  bool lost() const { return response.contains("Error"); }
};
using Calls = std::vector<Call>;

std::string Lines(const Calls& calls) {
  std::string text;
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& c = calls[i];
    text += DumpJson({{"ClientId", i},
                      {"Input", c.request},
                      {"Call", c.call},
                      {"Output", c.response},
                      {"Return", c.lost() ? -1 : int64_t{c.ret}}}) +
            "\n";
  }
  return text;
}

CheckResult JudgeFile(const Calls& calls) {
  return RunChecker(*FindChecker("etcd"), ReadHistoryText(Lines(calls), "h"), {});
}

/// As a folder with two clients, of which the second has the watches.
CheckResult JudgeFolder(const Calls& calls, const std::string& watches = "") {
  const auto folder = std::filesystem::temp_directory_path() / ("etcd-" + std::to_string(getpid()));
  for (const size_t client : {1, 2}) {
    const auto own = folder / ("client-" + std::to_string(client));
    std::filesystem::create_directories(own);
    const auto middle = calls.begin() + std::ssize(calls) / 2;
    std::ofstream(own / "operations.json")
        << Lines(client == 1 ? Calls(calls.begin(), middle) : Calls(middle, calls.end()));
  }
  if (!watches.empty()) std::ofstream(folder / "client-2/watch.json") << watches;
  const History history = ReadHistory(folder);
  std::filesystem::remove_all(folder);
  return RunChecker(*FindChecker("etcd"), history, {});
}

/// One request after the other, with the right answers.
Calls InTurn(const std::vector<Json>& requests) {
  PlainEtcd etcd;
  Calls calls;
  for (const Json& request : requests) {
    const auto at = static_cast<uint32_t>(2 * calls.size() + 1);
    calls.push_back({request, etcd.Do(request), at, at + 1});
  }
  return calls;
}

std::string FirstAnomaly(const CheckResult& result) {
  return result.anomalies.empty() ? VerdictName(result.verdict) : result.anomalies[0].name;
}

TEST(Etcd, TheWatchesOfAReportAreJudged) {
  Calls calls = InTurn({Put("a", "1"), Txn({DeleteStep("a")}), Put("b", "2"), Put("ab", "3")});
  calls[3].response = One("Error", "timeout");
  const auto event = [](const char* key, const char* value, int revision) {
    return Json{{"Type", *value == 0 ? "delete-operation" : "put-operation"},
                {"Key", key},
                {"Value", One("Value", value)},
                {"Revision", revision},
                {"IsCreate", *value != 0},
                {"PrevValue", nullptr}};
  };
  const auto judge = [&](const std::vector<Json>& events) {
    Json watch = {{"Request", {{"Key", "a"}, {"Revision", 3}, {"WithPrefix", true}}}};
    for (const Json& one : events) {
      watch["Responses"].push_back({{"Events", Json::array({one})}, {"Time", 100}});
    }
    return JudgeFolder(calls, DumpJson(watch, 2));
  };
  const Json deleted = event("a", "", 3), unanswered = event("ab", "3", 5);
  EXPECT_EQ(FirstAnomaly(judge({deleted, unanswered})), "valid");
  EXPECT_EQ(FirstAnomaly(judge({deleted, deleted})), "watch-repeated-event");
  EXPECT_EQ(FirstAnomaly(judge({deleted, event("ab", "4", 5)})), "read-of-unwritten");
  const CheckResult missed = judge({unanswered});
  ASSERT_EQ(FirstAnomaly(missed), "watch-missed-delete");
  EXPECT_THAT(missed.anomalies[0].explanation, HasSubstr("The watch (client-2/watch.json:1)"));
}

TEST(Etcd, AStaleReadNamesBothFilesAndLines) {
  Calls calls = InTurn({Put("a", "1"), Get(Range("a")), Put("a", "2"), Get(Range("a"))});
  EXPECT_EQ(FirstAnomaly(JudgeFolder(calls)), "valid");
  calls[3].response = calls[1].response;
  const CheckResult result = JudgeFolder(calls);
  ASSERT_EQ(FirstAnomaly(result), "stale-read");
  EXPECT_EQ(result.anomalies[0].explanation,
            "The read (client-2/operations.json:2) saw revision 2, although the put "
            "(client-2/operations.json:1) had returned revision 3 before it was called.");
}

TEST(Etcd, OneClientsFileIsNoFalseAlarm) {
  Calls calls = InTurn({Put("a", "1"), Put("a", "2"), Get(Range("a"))});
  calls.erase(calls.begin() + 1);
  const CheckResult result = JudgeFile(calls);
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("give the folder of the whole report: the read (line 2)"));
  EXPECT_EQ(JudgeFolder(calls).verdict, Verdict::kInvalid);
}

TEST(Etcd, KeysFromBeforeTheTestAreNoFalseAlarm) {
  Calls calls = InTurn({Put("a", "1"), Put("b", "2"), Get(Range("a"))});
  calls.erase(calls.begin());
  EXPECT_EQ(JudgeFolder(calls).verdict, Verdict::kUnknown);
}

TEST(Etcd, WhatTheModelDoesNotKnowIsUnknown) {
  Calls calls = InTurn({Put("a", "1"), Txn({DeleteStep("a")}), Get(Range("a"))});
  calls[1].request["Txn"]["OperationsOnSuccess"][0]["Delete"]["End"] = "z";
  const CheckResult result = JudgeFolder(calls);
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("\"End\" of event 2 (client-2/operations.json:1)"));
}

TEST(Etcd, ALongValueIsTheSameAsItsHash) {
  Calls calls = InTurn({Put("a", std::string(20, 'x')), Get(Range("a"))});
  Json& read = calls[1].response["Range"]["KVs"][0]["Value"];
  read = One("Hash", 1525680021U);
  EXPECT_EQ(FirstAnomaly(JudgeFile(calls)), "valid");
  read = One("Hash", 1);
  EXPECT_EQ(FirstAnomaly(JudgeFile(calls)), "read-of-unwritten");
}

TEST(Etcd, ACompactedRevisionCannotBeRead) {
  Calls calls = InTurn({Put("a", "1"), Put("a", "2"), Get(Range("a")), Get(Range("a", "", 0, 2))});
  calls[2].request = {{"Type", "compact"}, {"Compact", One("Revision", 3)}};
  calls[2].response = {{"Compact", Json::object()}, {"Revision", -1}};
  EXPECT_EQ(FirstAnomaly(JudgeFile(calls)), "read-of-compacted");
  calls[3].response = One("ClientError", "mvcc: required revision has been compacted");
  EXPECT_EQ(FirstAnomaly(JudgeFile(calls)), "valid");
}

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

/// The responses of a watch of all keys from revision 2 on.
Json EveryChange(const PlainEtcd& etcd) {
  Json responses = Json::array();
  for (size_t at = 2; at < etcd.past.size(); ++at) {
    Json events = Json::array();
    for (const char* key : {"a", "b"}) {
      const bool was = etcd.past[at - 1].contains(key), is = etcd.past[at].contains(key);
      if (is ? etcd.past[at].at(key).revision != static_cast<int>(at) : !was) continue;
      Json event = {{"Type", is ? "put-operation" : "delete-operation"}, {"Key", key}};
      if (is) event["Value"] = One("Value", etcd.past[at].at(key).value);
      if (was) event["PrevValue"] = PlainEtcd::Read(etcd.past[at - 1], Range(key))["KVs"][0];
      event["Revision"] = at;
      event["IsCreate"] = !was;
      events.push_back(event);
    }
    responses.push_back(One("Events", events));
  }
  responses.push_back({{"IsProgressNotify", true}, {"Revision", etcd.past.size() - 1}});
  return responses;
}

TEST(Etcd, AWatchOfARandomReportIsValidUnlessItLacksAnAnsweredWrite) {
  TestRandom random(1);
  for (int run = 0; run < 25; ++run) {
    PlainEtcd etcd;
    Calls calls = InTurn({Put("a", "first")});
    etcd.Do(calls[0].request);
    for (bool revoked = false; calls.size() < 10;) {
      const Json request = RandomRequest(&random);
      if (revoked && DumpJson(request).find("\"LeaseID\":7") != std::string::npos) continue;
      revoked = revoked || request == Revoke(7);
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
  const uint64_t runs = AskedHistories().value_or(500'000) / 5;  // Each is read from JSON.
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

}  // namespace
}  // namespace etcd_test
}  // namespace cleave
