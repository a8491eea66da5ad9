// One small history for each anomaly, and for what looks like one but is allowed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace mvcc_test {
namespace {

using std::to_string;

/// The value of each put is its revision.
std::string Entry(const std::string& key, int mod, const std::string& more = "") {
  return R"({"key":")" + key + R"(","value":)" + to_string(mod) + R"(,"mod":)" + to_string(mod) +
         more + "}";
}
std::string Deletion(const std::string& key, int mod) {
  return R"({"key":")" + key + R"(","deleted":true,"mod":)" + to_string(mod) + "}";
}
std::string At(int revision, const std::string& more = "") {
  return R"(={"revision":)" + to_string(revision) + more + "}|";
}
std::string Putting(const std::string& key, int value, const std::string& more = "") {
  return R"(put({"key":")" + key + R"(","value":)" + to_string(value) + more + "})";
}
std::string Put(const std::string& key, int revision, const std::string& more = "") {
  return "p0: " + Putting(key, revision, more) + At(revision);
}
std::string Delete(const std::string& key, int old, int revision) {
  return R"(p0: delete({"key":")" + key + "\"})" +
         At(revision, R"(,"prev":[)" + Entry(key, old) + "]");
}
std::string Get(int revision, const std::string& entries, const std::string& more = "") {
  return R"(p1: get({"key":"a","end":"z")" + more + "})" +
         At(revision, R"(,"kvs":[)" + entries + "]");
}
std::string Watch(int from) {
  return R"(p2@n2: watch({"id":1,"key":"a","end":"z","from":)" + to_string(from) + "})" + At(1);
}
std::string Events(const std::string& events) {
  return R"(p2: poll({"id":1})={"messages":[{"events":[)" + events + "]}]}|";
}
std::string Progress(int revision, const std::string& more = "") {
  return R"(p2: poll({"id":1})={"messages":[{"progress":)" + to_string(revision) + more + "}]}|";
}
std::string Grant(int ttl) {
  return R"(p0: grant({"lease":7,"ttl":)" + to_string(ttl) + "})" + At(1);
}
const std::string kLeased = R"(,"lease":7)", kRevoke = R"(p0: revoke({"lease":7}))";
const std::string kTwo = Put("a", 2) + Put("b", 3), kA = Entry("a", 2), kB = Entry("b", 3);

/// The kind of the only anomaly, or the verdict.
std::string KindOf(const std::string& history) {
  const CheckResult result = ResultOf("mvcc", history);
  if (result.anomalies.empty()) return VerdictName(result.verdict);
  if (result.anomalies.size() > 1) return result.reason;
  const Anomaly& anomaly = result.anomalies[0];
  return anomaly.kind.empty() ? anomaly.name : anomaly.kind;
}

TEST(Mvcc, WatchesDeliverEveryEventOnceAndInOrder) {
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Events(kA) + Progress(2) + Events(kB)), "valid");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Events(kA)), "valid");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Events(kB)), "missed event");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Events(kA + "," + kB) + Events(kA + "," + kB)),
            "repeated event");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Events(kB + "," + kA)), "events out of order");
  EXPECT_EQ(KindOf(kTwo + Watch(3) + Events(kA + "," + kB)), "event before start");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Progress(2) + Events(kA)), "early progress");
  EXPECT_EQ(KindOf(kTwo + Watch(2) + Progress(2, R"(,"asked":true)")), "early progress");
  EXPECT_EQ(KindOf(Put("zz", 2) + Watch(2) + Events(Entry("zz", 2))), "watch-wrong-key");
}

TEST(Mvcc, AWatchWithoutAStartMayBeginBeforeTheRevisionOfItsAnswer) {
  const std::string watch = kTwo + Put("c", 4) + R"(p2: watch({"id":1,"key":"a","end":"z"}))";
  EXPECT_EQ(KindOf(watch + At(3) + Events(kB)), "valid");
  EXPECT_EQ(KindOf(watch + At(3) + Events(kA + "," + Entry("c", 4))), "missed event");
  EXPECT_EQ(KindOf(watch + At(2) + Events(Entry("c", 4))), "missed event");
}

TEST(Mvcc, AMissedDeleteIsExplained) {
  const CheckResult result = ResultOf(
      "mvcc", Put("a", 2) + Delete("a", 2, 3) + Put("b", 4) + Watch(3) + Events(Entry("b", 4)));
  ASSERT_EQ(result.anomalies.size(), 1u);
  EXPECT_EQ(result.anomalies[0].kind, "missed delete");
  EXPECT_EQ(result.data["broken"], "correct watches");
  EXPECT_THAT(result.anomalies[0].operations, testing::ElementsAre(1, 3, 4));
  EXPECT_THAT(result.anomalies[0].explanation,
              testing::StartsWith("A watch on n2 left out the deletion of \"a\" at revision 3.\n"));
}

TEST(Mvcc, OneRevisionComesInOneMessage) {
  const std::string both = kTwo + R"(p0: delete({"key":"a","end":"z"}))" +
                           At(4, R"(,"prev":[)" + kA + "," + kB + "]") + Watch(4);
  EXPECT_EQ(KindOf(both + Events(Deletion("a", 4) + "," + Deletion("b", 4))), "valid");
  EXPECT_EQ(KindOf(both + Events(Deletion("a", 4)) + Events(Deletion("b", 4))), "split revision");
}

TEST(Mvcc, APollWithoutAnAnswerMayHaveTakenEvents) {
  EXPECT_EQ(KindOf(kTwo + Watch(2) + R"(p3: poll({"id":1}) fail|)" + Events(kB)), "valid");
}

TEST(Mvcc, ARevisionThatGoesBackIsReportedWithoutItsConsequences) {
  const std::string deleted = Put("a", 2) + Delete("a", 2, 3);
  EXPECT_EQ(KindOf(deleted + Get(2, "") + Put("b", 3) + Get(3, kB)), "revision went back");
  EXPECT_EQ(KindOf(Put("a", 5) + Put("b", 3)), "revision went back");
}

TEST(Mvcc, ReadsShowTheKeysOfTheirRevision) {
  EXPECT_EQ(KindOf(kTwo + Get(3, kA, R"(,"at":2)") + Get(2, kA, R"(,"local":true)")), "valid");
  EXPECT_EQ(KindOf(kTwo + Get(2, kA)), "stale-read");
  EXPECT_EQ(KindOf(kTwo + Put("a", 4) + Get(4, kA + "," + kB)), "stale-read");
  EXPECT_EQ(KindOf(kTwo + Get(3, kB)), "lost-write");
  EXPECT_EQ(KindOf(kTwo + Get(3, kA + "," + kB, R"(,"at":2)")), "future-read");
  EXPECT_EQ(KindOf(kTwo + Get(3, kB + "," + kA)), "wrong-range");
  EXPECT_EQ(KindOf(Put("a", 2) + Get(2, Entry("a", 2, R"(,"version":2)"))), "wrong-metadata");
  EXPECT_EQ(KindOf(kTwo + R"(p0: compact({"at":3})={}|)" + Get(3, kA, R"(,"at":2)")),
            "read-of-compacted");
}

TEST(Mvcc, AnEventHasThePreviousValueOrNone) {
  const std::string puts = Put("a", 2) + Put("a", 3) + Put("a", 4) + Watch(4);
  EXPECT_EQ(KindOf(puts + Events(Entry("a", 4, R"(,"prev":)" + Entry("a", 3)))), "valid");
  EXPECT_EQ(KindOf(puts + Events(Entry("a", 4, R"(,"prev":)" + kA))), "watch-wrong-previous");
}

TEST(Mvcc, AnUnansweredWriteHappensAtMostOnceAndAFailedOneNever) {
  const std::string put = "p9: " + Putting("a", 2);
  EXPECT_EQ(KindOf(put + " info|" + Get(1, "") + Get(2, kA)), "valid");
  EXPECT_EQ(KindOf(Get(2, kA) + put + " info"), "unexplained-change");
  EXPECT_EQ(KindOf(Get(2, kA)), "read-of-unwritten");
  EXPECT_EQ(KindOf(put + " info|" + Get(2, kA) + Get(3, R"({"key":"a","value":2,"mod":3})")),
            "duplicate");
  // The member that refused it gives its revision to the next write.
  EXPECT_EQ(KindOf(put + " fail compacted|" + Get(2, kA) + Put("b", 2)), "failed write");
}

TEST(Mvcc, AKeyMayVanishInAGapOnlyIfSomethingCanHaveDeletedIt) {
  const std::string gone = Put("a", 2) + R"(p9: delete({"key":"a"}) info|)" + Get(3, "");
  EXPECT_EQ(KindOf(gone), "valid");
  EXPECT_EQ(KindOf(Put("a", 2) + Get(3, "")), "lost-write");
  EXPECT_EQ(KindOf(gone + Get(3, kA)), "stale-read");
  EXPECT_EQ(KindOf(gone + Watch(3) + Progress(3)), "missed delete");
}

TEST(Mvcc, ConditionsDecideTheBranch) {
  const auto transact = [](int mod, const std::string& succeeded) {
    return Put("a", 2) + R"(p0: transact({"if":[{"key":"a","mod":)" + to_string(mod) + "}]})" +
           At(2, R"(,"succeeded":)" + succeeded);
  };
  EXPECT_EQ(KindOf(transact(2, "true")), "valid");
  EXPECT_EQ(KindOf(transact(0, "true")), "lost-update");
  EXPECT_EQ(KindOf(transact(2, "false")), "wrong-condition");
}

TEST(Mvcc, KeysEndWithTheirLeaseAndNotBefore) {
  const std::string leased = Grant(60) + Put("a", 2, kLeased);
  EXPECT_EQ(KindOf(leased + kRevoke + At(3) + Get(3, "")), "valid");
  EXPECT_EQ(KindOf(leased + kRevoke + At(2)), "key-outlived-lease");
  EXPECT_EQ(KindOf(leased + kRevoke + At(3) + kRevoke + At(3)), "revived-lease");
  EXPECT_EQ(KindOf(leased + kRevoke + " fail lease-not-found"), "lost-lease");
  const std::string expired = leased + "+60000ms|" + kRevoke + " fail lease-not-found|";
  EXPECT_EQ(KindOf(expired + Get(3, "")), "valid");
  EXPECT_EQ(KindOf(expired + Get(2, Entry("a", 2, kLeased))), "key-outlived-lease");
  EXPECT_EQ(KindOf(leased + Get(3, "")), "lost-write");
  EXPECT_EQ(KindOf(leased + "+60000ms|" + Get(3, "")), "valid");
  EXPECT_EQ(
      KindOf(leased + Put("b", 3, kLeased) + "+60000ms|" + Watch(4) + Events(Deletion("a", 4))),
      "unexplained-change");
}

TEST(Mvcc, OnlyAFaultThatStrikesClocksMayEndALeaseEarly) {
  const std::string leased = Grant(60) + Put("a", 2, kLeased), gone = Get(3, "");
  const std::string marked = R"(nemesis: info start-skew {"evidence":{"clocks":true}}|)";
  EXPECT_EQ(KindOf(leased + marked + gone), "valid");
  EXPECT_EQ(KindOf(leased + "nemesis: info start-clock {}|" + gone), "valid");
  EXPECT_EQ(KindOf(leased + "nemesis: info start-show-clock {}|" + gone), "lost-write");
  EXPECT_EQ(KindOf(leased + gone + marked), "lost-write");
  EXPECT_EQ(KindOf(marked + "nemesis: info stop-skew {}|" + leased + gone), "lost-write");
}

TEST(Mvcc, ALeaseMayHaveAnyId) {
  for (const std::string id : {"7587861234567890123", "-5", "18446744073709551615", "\"694d\""}) {
    const std::string lease = R"(,"lease":)" + id;
    const std::string put = R"(p0: grant({"ttl":60)" + lease + "})" + At(1) + Put("a", 2, lease);
    EXPECT_EQ(KindOf(put + Get(2, Entry("a", 2, lease))), "valid") << id;
    EXPECT_EQ(KindOf(put + Get(2, Entry("a", 2, kLeased))), "wrong-metadata") << id;
    EXPECT_EQ(KindOf(put + Get(3, "")), "lost-write") << id;
  }
}

TEST(Mvcc, NullIsAnAbsentFieldAndNumbersMayBeStrings) {
  const std::string put = Grant(60) + Put("a", 2, kLeased) + Put("a", 3, R"(,"lease":null)");
  const auto get = [](const std::string& entry) {
    return R"(p1: get({"key":"a","end":null,"at":"2"})={"revision":"3","count":null,"kvs":[)" +
           entry + "]}";
  };
  EXPECT_EQ(KindOf(put + get(R"({"key":"a","value":2,"mod":"2","lease":"7"})")), "valid");
  EXPECT_EQ(KindOf(put + get(R"({"key":"a","value":3,"mod":"3","lease":null})")), "future-read");
}

TEST(Mvcc, ProgressNeverGoesBack) {
  const std::string both = kTwo + Watch(2) + Events(kA + "," + kB);
  EXPECT_EQ(KindOf(both + Progress(3) + Progress(3)), "valid");
  EXPECT_EQ(KindOf(both + Progress(2)), "progress went back");
  EXPECT_EQ(KindOf(both + Progress(5) + Progress(4)), "progress went back");
}

TEST(Mvcc, OneGapHasRoomForOneUnansweredRequest) {
  const std::string deletes = R"(p8: delete({"key":"a"}) info|p9: delete({"key":"b"}) info|)";
  EXPECT_EQ(KindOf(kTwo + deletes + Get(5, "")), "valid");
  EXPECT_EQ(KindOf(kTwo + deletes + Get(4, "")), "non-linearizable");
}

TEST(Mvcc, ARunWhoseWatchesDeliverNothingIsVacuous) {
  std::string run, silent = R"(p3@n3: watch({"id":2,"key":"a"}))" + At(11);
  for (int revision = 2; revision < 12; ++revision) run += Put("a", revision);
  run += Get(11, Entry("a", 11)) + Watch(2);
  for (int n = 0; n < 20; ++n) silent += R"(p3@n3: poll({"id":2})={"messages":[]}|)";
  EXPECT_EQ(VerdictOf("vacuous", run + Events(kA)), "valid");
  EXPECT_EQ(VerdictOf("mvcc", run + Progress(1)), "valid");
  EXPECT_EQ(VerdictOf("vacuous", run + Progress(1)), "vacuous");
  EXPECT_THAT(ResultOf("vacuous", run + Events(kA) + silent).reason,
              testing::StartsWith("no watch on n3 delivered an event"));
}

TEST(Mvcc, AFieldThatItDoesNotKnowCostsOnlyItsRequest) {
  EXPECT_EQ(KindOf(kTwo + Get(3, kB, R"(,"sort":1)") + Watch(2) + Events(kB)), "missed event");
  EXPECT_EQ(KindOf(Put("a", 2, R"(,"sync":1)") + Get(2, kA)), "unknown");
}

TEST(Mvcc, AFieldThatItDoesNotKnowIsNamed) {
  const CheckResult result = ResultOf("mvcc", Get(1, "", R"(,"sort":"DESCEND")"));
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, testing::HasSubstr("of process 1's get (event 0); it expects a map"));
}

}  // namespace
}  // namespace mvcc_test
}  // namespace cleave
