// No model is valid for values that it cannot read.
#include "checkers/shapes/unread.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "checkers/nothing_checked.h"
#include "checkers/sessions/consistency.h"
#include "checkers/shapes/signatures.h"
#include "checkers/testing/random_history.h"
#include "checkers/testing/verdict_of.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;

/// A valid history of each model. The model depends on the values between < and >, and on the fact
/// that those between ` and ` are not false.
std::map<std::string, std::string> ModelSamples() {
  const std::string one = "p0: write(<1>)=`1` | p0: cas(<[1,2]>)=`[1,2]` | p1: read()=<2>";
  const std::string registers =
      R"(p0: txn(<[["w","x",1]]>) ok | p1: txn(<[["r","x",null]]>)=<[["r","x",1]]>)"
      R"(| p1: read([["r","x",null]])=<[["r","x",1]]> | p2: txn([["r","x",null]])=[<["r","x",1]>])";
  const std::string set = "p0: add(<1>)=`1` | p1: read()=<[1]> | p2: read()=[<1>]";
  const std::string counter = "p0: add(<1>)=`1` | p1: read()=<1> | p2: read()=1";
  const std::string queue = "p0: enqueue(<1>)=`1` | p1: dequeue()=<1>";
  const std::string mutex = "p0: acquire()=`true` | p0: release()=`true`";
  const std::string fenced =
      R"(p0: acquire()=100 | p0: release()=`true` | p1: acquire()=<101> | p1: release() ok)"
      R"(| p2: acquire()={"fence":<102>})";
  const std::string ids = "p0: generate()=1 | p1: generate()=2";  // any value is an identifier
  std::map<std::string, std::string> samples = {
      {"linearizable", one + "| p0: delete(<null>)=<1>"},
      {"versioned-register",
       "p0: write(<[null,4]>)=<[1,4]> | p0: cas(<[null,[4,5]]>)=[<2>,[4,5]] | p1: read()=<[2,5]>"},
      {"etcd", R"(p0: etcd(<{"Type":"range","Range":{"Start":"a"}}>)=<{"Revision":1}>)"
               R"(| p0: etcd({"Type":"range","Range":<{}>})={"Revision":1,"Range":<{}>})"},
      {"mvcc", R"(p0: put(<{"key":"a","value":1}>)=<{"revision":2}>)"
               R"(| p0: get({"key":"a"})={"revision":2,"kvs":[{"key":"a","value":1,"mod":<2>}]})"
               R"(| p0: watch({"id":1,"key":"a"})={"revision":2,"messages":<[]>})"},
      {"sql", R"(p0: create({"table":1,"cells":0})={"table":1,"cells":<0>})"
              R"(| p0: sql({"table":1,"cell":0,"n":1,"do":[<["insert",[0,0,5]]>,["commit"]]}))"
              R"(={"results":[<1>,null]} | p0: dump({"table":1})={"rows":[[0,0,<5>,<"100">]]})"},
      {"rw-register", registers},
      {"multi-register", registers + R"(| p0: write(<{"y":2}>) ok | p1: read()=<{"y":2}>)"},
      {"append", R"(p0: txn(<[["append","x",1]]>) ok | p1: txn([["r","x",null]])=<[["r","x",[1]]]>)"
                 R"(| p1: read([["r","x",null]])=[["r","x",<[1]>]])"},
      {"long-fork",
       R"(p0: write(<[["w",1,1]]>) ok | p1: read([["r",1,null]])=[["r",1,1]])"
       R"(| p2: read([["r",1,null]])=[<["r",1,1]>] | p2: read([["r",1,null]])=<[["r",1,1]]>)"},
      {"kv-append",
       R"(p0: get()=<""> | p0: put(<"a">) ok | p0: append(<"b">) ok | p1: get()=<"ab">)"},
      {"set", set},
      {"eventual-set", set},
      {"eventual-register", "p0: w1 ok | p1: read()=<1>"},
      {"read-after-write", "p0: w1 ok | p1: read()=<1>"},
      {"conditions", one + "| p1: cas([1,3]) mismatch"},
      {"listing", set},
      {"linearizable-set", set},
      {"list", set},
      {"counter", counter},
      {"eventual-counter", counter},
      {"linearizable-counter", counter + "| p0: inc(<1>)=<1> | p1: read()=2"},
      {"unique-ids", ids},
      {"linearizable-ids", ids},
      {"queue", queue + "| p1: drain()=<[]>"},
      {"total-queue", queue + "| p1: drain()=<[]>"},
      {"jobs", queue + "| p1: drain()=<[]>"},
      {"fifo-queue", queue},
      {"unordered-queue", queue},
      {"priority-queue", queue},
      {"stack", "p0: push(<1>)=`1` | p1: pop()=<1>"},
      {"mutex", mutex},
      {"owner-mutex", mutex},
      {"reentrant-mutex", mutex},
      {"semaphore", mutex},
      {"fenced-mutex", fenced},
      {"lock", fenced},
      {"bank", R"(p0: read()={"0":2,"1":0} | p1: transfer(<{"from":0,"to":1,"amount":1}>) ok)"
               R"(| p0: read()=<{"0":1,"1":1}> | p0: read()={"0":<1>,"1":1})"
               R"(| p0: txn([["r",0,null],["r",1,null]])=<[["r",0,1],["r",1,1]]>)"},
      {"monotonic", R"(p0: add()=<[1,100]> | p0: add()=[2,101] | p1: read()=<[[1,100]]>)"
                    R"(| p1: read()=[[1,100],{"val":<2>,"sts":<101>}])"},
      {"sequential", R"(p0: write(7)=`7` | p1: read(7)=[7,["7_0"]] | p1: read(7)=<[7,["7_0"]]>)"},
      {"comments", "p0: write(<1>)=`1` | p1: read()=<[1]> | p1: read()=[<1>]"},
      {"causal", "p0: read-init()=<0> | p0: write(<1>)=`1` | p0: read()=<1>"},
      {"g2", "p0: insert(<[1,[1,null]]>) ok | p1: insert(<[1,[null,2]]>) fail"},
      {"log", R"(p0: a.send(<5>)=<[0,5]> | p1: a.poll(<0>)=<[[0,5]]> | p1: a.poll(0)=[<[0,5]>])"
              R"(| p2: assign(<["b"]>) ok | p0: send([["send","b",6]])=[["send","b",<[0,6]>]])"
              R"(| p0: send([["send","b",7]])=<[["send","b",[1,7]]]>)"
              R"(| p2: poll([["poll"]])=[["poll",<{"b":[[0,6],[1,7]]}>]])"
              R"(| p2: poll([["poll"]])=<[["poll",{}]]>)"},
      {"migration",
       R"(p0: 17.write(<5>)=`5` | p8: scan(source)=<{"orders":[17,5],"payments":[17,5]}>)"
       R"(| p8: scan(destination)={"orders":[17,5],"payments":<[17,5]>})"}};
  for (const ConsistencyLevelInfo& level : ConsistencyLevels()) samples[level.checker] = registers;
  return samples;
}

/// A value that is in no sample, and has the shape of none.
std::string AlienValue(TestRandom* random, int depth = 0) {
  const char* const plain[] = {"42", "-2.5", "false", "\"junk\"", "\"2024-01-01\""};
  const auto part = [&] { return AlienValue(random, depth + 1); };
  switch (random->Below(depth < 2 ? 5 : 1)) {
    case 1: return "[[" + part() + "]]";
    // Three plain values would be the name of a log.
    case 2: return "[[\"store\"," + part() + ",[" + part() + "]]]";
    case 3: return "{\"other\":" + part() + "}";
    default: return plain[random->Below(std::size(plain))];
  }
}

/// The sample with another value in the place that begins at `begin`, if that is not npos.
std::string SampleWith(std::string sample, size_t begin = std::string::npos,
                       const std::string& value = "") {
  if (begin != std::string::npos) {
    sample.replace(begin, sample.find_first_of(">`", begin + 1) + 1 - begin, value);
  }
  std::erase_if(sample, [](char c) { return c == '<' || c == '>' || c == '`'; });
  return sample;
}

TEST(Unread, EveryModelHasSignaturesAndAValidSample) {
  const auto samples = ModelSamples();
  for (const CheckerInfo& checker : Checkers()) {
    const std::string name = checker.name;
    if (name == "stats" || name == "availability" || name == "vacuous") continue;
    EXPECT_FALSE(SignaturesOf(name).empty()) << "add " << name << " to signatures.cc";
    ASSERT_TRUE(samples.contains(name)) << "add " << name << " to ModelSamples";
    const CheckResult result = ResultOf(name, SampleWith(samples.at(name)));
    EXPECT_EQ(result.verdict, Verdict::kValid) << name << ": " << result.reason;
  }
}

TEST(Unread, NoModelIsValidForAValueOfAWrongShape) {
  TestRandom random(1);
  for (const auto& [model, sample] : ModelSamples()) {
    for (size_t at = sample.find_first_of("<`"); at != std::string::npos;) {
      for (int n = sample[at] == '<' ? 12 : 1; n > 0; --n) {
        const std::string value = sample[at] == '<' ? AlienValue(&random) : "false";
        const std::string history = SampleWith(sample, at, value);
        EXPECT_NE(ResultOf(model, history).verdict, Verdict::kValid) << model << ": " << history;
      }
      at = sample.find_first_of("<`", sample.find_first_of(">`", at + 1) + 1);
    }
  }
}

TEST(Unread, EveryModelNamesAFunctionThatItDoesNotKnow) {
  for (const auto& [model, sample] : ModelSamples()) {
    const CheckResult result = ResultOf(model, "p9: frobnicate(1) ok |" + SampleWith(sample));
    EXPECT_EQ(result.verdict, Verdict::kUnknown) << model;
    EXPECT_THAT(result.reason, HasSubstr("\"frobnicate\" of event 0")) << model;
  }
}

TEST(Unread, TheReasonNamesTheValueAndItsEvent) {
  EXPECT_EQ(
      ResultOf("kv-append", "p0: get()=\"\" | p3: put(42) ok").reason,
      "this model cannot read the value 42 of process 3's put (event 2); it expects a string");
}

TEST(Unread, AnAnomalyStandsOnlyIfTheUnreadEventsCannotExplainIt) {
  const CheckResult stands = ResultOf("counter", "p0: a1 ok | p1: r=5 | p1: r=[1]");
  EXPECT_EQ(stands.verdict, Verdict::kInvalid);
  EXPECT_THAT(stands.reason, HasSubstr("(event 5)"));
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p1: r=5 | p2: add(\"4\") ok"), "unknown");
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p1: r=1 | p1: r=[1]"), "unknown");
  EXPECT_EQ(VerdictOf("eventual-set", "p0: a1 ok | p0: a2 ok | p1: r=[2] | p1: r=3"), "unknown");
}

TEST(Unread, ElementsWithoutAnOrderHaveNoPriority) {
  EXPECT_EQ(VerdictOf("priority-queue", "p0: enqueue(b) ok | p0: enqueue(a) ok | p1: dequeue()=b"),
            "unknown");
}

TEST(Unread, ACounterDoesNotWrapAround) {
  const std::string add = "p0: add(9223372036854775807) ok |";
  EXPECT_EQ(VerdictOf("linearizable-counter", add + add + "p1: read()=-2"), "unknown");
}

TEST(Unread, AReadOnlyTransactionMayBeNamedRead) {
  const std::string read = R"(| p1: read([["r","x",null]])=[["r","x",)";
  EXPECT_EQ(VerdictOf("rw-register", "p0: wx1 ok" + read + "1]]"), "valid");
  EXPECT_EQ(VerdictOf("rw-register", "p0: wx1 ok" + read + "2]]"), "unwritten");
  EXPECT_EQ(VerdictOf("append", "p0: ax1 ok" + read + "[1]]]"), "valid");
  EXPECT_EQ(ResultOf("append", "p0: ax1 ok" + read + "[]]]").verdict, Verdict::kInvalid);
}

/// Two processes hold a lock one after the other, with these answers in EDN.
CheckResult ResultOfTokens(const char* model, const std::string& first, const std::string& second) {
  const History history = ReadHistoryText(
      "{:process 0 :type :invoke :f :acquire} {:process 0 :type :ok :f :acquire :value " + first +
          "} {:process 0 :type :invoke :f :release} {:process 0 :type :ok :f :release}"
          "{:process 1 :type :invoke :f :acquire} {:process 1 :type :ok :f :acquire :value " +
          second + "}",
      "h");
  CheckResult result = RunChecker(*FindChecker(model), history, {});
  DoubtIfNothingWasChecked(history, &result);
  return result;
}

TEST(Unread, TokensAreComparedInEveryForm) {
  const std::pair<const char*, const char*> rising[] = {
      {"{:client \"a\" :fence 4}", "{:fence 9 :client \"b\"}"},
      {"\"9\"", "\"10\""},
      {"9", "{:token \"10\"}"},
      {"18446744073709551616", "18446744073709551617N"},
      {"1.00000000000000000001M", "1.00000000000000000002M"}};
  for (const char* model : {"lock", "fenced-mutex"}) {
    for (const auto& [low, high] : rising) {
      EXPECT_EQ(ResultOfTokens(model, low, high).verdict, Verdict::kValid) << low;
      EXPECT_EQ(ResultOfTokens(model, high, low).verdict, Verdict::kInvalid) << low;
      EXPECT_EQ(ResultOfTokens(model, low, low).verdict, Verdict::kInvalid) << low;
    }
    EXPECT_EQ(ResultOfTokens(model, "\"lease-9\"", "\"lease-4\"").verdict, Verdict::kUnknown);
  }
}

TEST(Unread, AFencedMutexWithoutAnyTokenIsUnknown) {
  EXPECT_THAT(ResultOfTokens("fenced-mutex", "nil", "nil").reason,
              HasSubstr("no acquire returned"));
}

TEST(Unread, TheLastDigitOfALongStampCounts) {
  const CheckResult result = RunChecker(
      *FindChecker("monotonic"),
      ReadHistoryText("{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read :value ["
                      "[1 1700000000000000000.0000000002M] [2 1700000000000000000.0000000001M]]}",
                      "h"),
      {});
  EXPECT_THAT(result.anomalies.at(0).explanation,
              HasSubstr("earlier stamp 1700000000000000000.0000000001"));
}

}  // namespace
}  // namespace cleave
