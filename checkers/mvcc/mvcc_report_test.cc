// Judges small reports of etcd's robustness tests.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/etcd_traffic.h"
#include "checkers/testing/plain_etcd.h"
#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace etcd_test {
namespace {

using testing::HasSubstr;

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
  EXPECT_THAT(result.anomalies[0].explanation,
              HasSubstr("The put (client-2/operations.json:1) returned revision 3. After that, the "
                        "read (client-2/operations.json:2) was called and saw revision 2."));
}

TEST(Etcd, OneClientsFileIsNoFalseAlarm) {
  Calls calls = InTurn({Put("a", "1"), Put("a", "2"), Get(Range("a"))});
  calls.erase(calls.begin() + 1);
  const CheckResult result = JudgeFile(calls);
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("give the folder of the whole report"));
  EXPECT_THAT(result.reason, HasSubstr("The read (line 2)"));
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

/// "a" is put, deleted and put again, "b" is put, and a watch delivers all four changes.
struct WatchedReport {
  Calls calls = InTurn({Get(Range("a")), Put("a", "1"), Txn({DeleteStep("a")}), Put("a", "2"),
                        Put("b", "3"), Get(Range("a", "c"))});
  Json watch = {{"Request", {{"Key", ""}, {"Revision", 2}, {"WithPrefix", true}}}};

  WatchedReport() {
    PlainEtcd etcd;
    for (const Call& call : calls) etcd.Do(call.request);
    watch["Responses"] = EveryChange(etcd);
  }
  Json& Event(size_t response) { return watch["Responses"][response]["Events"][0]; }
  std::string Verdict(const std::string& more = "") const {
    return FirstAnomaly(JudgeFolder(calls, DumpJson(watch) + more));
  }
};

TEST(Etcd, AWatchFromANegativeRevisionMayBeRefused) {
  WatchedReport report;
  EXPECT_EQ(report.Verdict(R"({"Request":{"Key":"a","Revision":-37},"Responses":[{"Error":"x"}]})"),
            "valid");
  report.watch["Request"]["Revision"] = -37;
  EXPECT_EQ(report.Verdict(), "valid");
  report.watch["Responses"].erase(0);
  EXPECT_EQ(report.Verdict(), "watch-missed-event");
}

TEST(Etcd, ARangeOfKeysOnlyIsJudgedWithoutItsValues) {
  WatchedReport report;
  report.calls[5].request["Range"]["KeysOnly"] = true;
  EXPECT_EQ(report.Verdict(), "non-linearizable");
  Json& entries = report.calls[5].response["Range"]["KVs"];
  for (Json& entry : entries) entry["Value"] = Json::object();
  EXPECT_EQ(report.Verdict(), "valid");
  report.calls[4].response = One("Error", "timeout");
  EXPECT_EQ(FirstAnomaly(JudgeFolder(report.calls)), "valid");
  entries[0]["ModRevision"] = 2;
  EXPECT_EQ(report.Verdict(), "stale-read");
}

TEST(Etcd, ProgressNeverGoesBack) {
  WatchedReport report;
  report.watch["Responses"].push_back({{"IsProgressNotify", true}, {"Revision", 5}});
  EXPECT_EQ(report.Verdict(), "valid");
  report.watch["Responses"].back()["Revision"] = 4;
  EXPECT_EQ(report.Verdict(), "watch-progress-regressed");
}

TEST(Etcd, AnEventSaysWhetherItCreatesItsKeyIfAnyEventDoes) {
  WatchedReport report;
  report.calls.pop_back();
  report.Event(2).erase("IsCreate");
  EXPECT_EQ(report.Verdict(), "wrong-metadata");
  for (const size_t i : {0, 1, 3}) report.Event(i).erase("IsCreate");
  EXPECT_EQ(report.Verdict(), "valid");
  report.Event(2)["IsCreate"] = false;
  EXPECT_EQ(report.Verdict(), "wrong-metadata");
}

TEST(Etcd, AnUnknownFieldCostsOnlyTheChecksThatDependOnIt) {
  const auto verdicts = [](auto place) {
    WatchedReport report;
    (*place(report))["Novel"] = 1;
    const std::string right = report.Verdict();
    report.watch["Responses"].erase(2);
    return right + ", " + report.Verdict();
  };
  using R = WatchedReport;
  const std::string unknown = "unknown, watch-missed-event", valid = "valid, watch-missed-event";
  EXPECT_EQ(verdicts([](R& r) { return &r.calls[5].request["Range"]; }), unknown);
  EXPECT_EQ(verdicts([](R& r) { return &r.calls[1].request; }), unknown);
  EXPECT_EQ(
      verdicts([](R& r) { return &r.calls[3].request["Txn"]["OperationsOnSuccess"][0]["Put"]; }),
      unknown);
  EXPECT_EQ(verdicts([](R& r) { return &r.calls[3].response; }), valid);
  EXPECT_EQ(verdicts([](R& r) { return &r.calls[5].response["Range"]["KVs"][0]; }), valid);
  EXPECT_EQ(verdicts([](R& r) { return &r.Event(0); }), valid);
  // It may be a filter.
  EXPECT_EQ(verdicts([](R& r) { return &r.watch["Request"]; }), "unknown, unknown");
}

TEST(Etcd, AnUnknownFieldOfAnAnswerIsNamed) {
  Calls calls = InTurn({Put("a", "1")});
  calls[0].response["MemberID"] = 7;
  EXPECT_THAT(JudgeFolder(calls).reason, HasSubstr("unknown fields were left out: \"MemberID\""));
}

TEST(Etcd, ARevisionWithoutAnEventNeedsAKeyOutsideOfTheWatch) {
  WatchedReport report;
  report.calls.back() = {Get(Range("z")), One("Revision", 5), 20, 21};
  report.calls[4].response = One("Error", "timeout");
  report.watch["Responses"].erase(3);
  EXPECT_EQ(report.Verdict(), "non-linearizable");
  report.watch["Request"]["Key"] = "a";
  EXPECT_EQ(report.Verdict(), "valid");
}

TEST(Etcd, DamagedJsonIsAnErrorWithItsLine) {
  const std::string line = Lines(InTurn({Put("ä\"", "1")}));
  EXPECT_EQ(ReadHistoryText("[" + line + "," + line + "]", "h").operations().size(), 2u);
  for (const std::string& rest : {line.substr(0, 70), line.substr(0, 70) + "\n" + line}) {
    EXPECT_THAT([&] { ReadHistoryText(line + rest, "h"); },
                testing::ThrowsMessage<HistoryError>(HasSubstr("h:2")));
  }
}

TEST(Etcd, LongCorrectReportsAreValid) {
  using Keys = EtcdTraffic::Keys;
  using Watches = EtcdTraffic::Watches;
  for (const Keys keys : {Keys::kCreatedAndDeleted, Keys::kMany}) {
    for (const Watches watches : {Watches::kNone, Watches::kOfAllKeys, Watches::kOfEachKey}) {
      const TemporaryDirectory directory;
      WriteEtcdReport({keys, watches, 3000, 10}, directory.path());
      const CheckResult result =
          RunChecker(*FindChecker("etcd"), ReadHistory(directory.path()), {});
      EXPECT_EQ(result.verdict, Verdict::kValid) << result.reason;
      EXPECT_GT(result.data["gaps"], 50);
    }
  }
}

}  // namespace
}  // namespace etcd_test
}  // namespace cleave
