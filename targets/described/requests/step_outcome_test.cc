// Tests what responses mean for an operation, and how they are counted.
#include "targets/described/requests/step_outcome.h"

#include <gmock/gmock.h>

#include "harness/base/suggest.h"
#include "targets/described/requests/response_account.h"

namespace cleave {
namespace {

class StepOutcomesTest : public testing::Test {
 protected:
  void Describe(const std::string& f, const std::string& request) {
    Json file = ParseJson(R"({"client": {"register": {"read": "http://{ip}/{key}",
                                                      "write": "http://{ip}/{key}/{value}"}}})");
    file["client"]["register"][f] = ParseJson(request);
    const JsonReader in(file);
    const ClientTable table = ReadClientTable(in, ProbeReader(in, {}));
    function_ = *std::ranges::find(table, f, &TableFunction::name);
    call_.f = f;
    call_.key = "k1";
    call_.value = f == "cas" ? Json::array({5, 6}) : Json(6);
  }

  /// The status of a line is 0.
  RequestAnswer AnswerTo(int status, const std::string& body, size_t step = 0) const {
    Response response = {Response::kOtherError, status, status, "status " + std::to_string(status),
                         body};
    if (status == 200) response.sense = Response::kSuccess;
    if (status == 404) response.sense = Response::kNotFound;
    if (status == 0) response = {.body = body};
    const Json given = {{"key", call_.key}};
    return Interpret(function_.probe.requests()[step], RequestFiller({}, given), response);
  }

  std::string After(int status, const std::string& body, size_t step = 0) const {
    const StepOutcome outcome = OutcomeOfStep(function_, step, call_, AnswerTo(status, body, step));
    if (!outcome.completion) return "next";
    const Completion& done = *outcome.completion;
    if (done.outcome == Outcome::kOk) return "ok " + DumpJson(done.value);
    if (outcome.understood.grade == Understanding::kMisfit) return "misfit";
    return (done.outcome == Outcome::kFail ? "fail " : "info ") + done.error +
           (done.observed ? " " + DumpJson(*done.observed) : "");
  }

  TableFunction function_;
  Invocation call_;
};

TEST_F(StepOutcomesTest, AReadNeedsItsValue) {
  Describe("read", R"({"url": "http://{ip}/{key}", "value": "$.{key}", "answers": [
      {"status": 404, "means": "absent"}, {"where": {"$": ""}, "means": "absent"}]})");
  EXPECT_EQ(After(200, R"({"k1": "5"})"), "ok 5");
  EXPECT_EQ(After(200, ""), "ok null");
  EXPECT_EQ(After(404, "{}"), "ok null");
  EXPECT_EQ(After(200, R"({"found": false})"), "misfit");
  EXPECT_EQ(After(200, R"({"k1": {}})"), "misfit");
  EXPECT_EQ(After(404, "<html>"), "fail status-404");
  EXPECT_EQ(After(500, ""), "fail status-500");
}

TEST_F(StepOutcomesTest, AnErrorIsNoEmptyList) {
  for (const std::string value :
       {R"j({"match": "Key=([0-9]+)", "all": true})j", R"({"path": "$.items", "default": []})"}) {
    const std::string request = R"({"url": "http://{ip}/{key}", "value": )" + value;
    Describe("read", request + "}");
    EXPECT_NE(OffersOf({function_})[0].refusal, "") << value;
    Describe("read", request + R"(, "expect": "complete"})");
    EXPECT_EQ(OffersOf({function_})[0].refusal, "") << value;
    EXPECT_EQ(After(200, R"({"error": "busy"})"), "fail nonsense") << value;
  }
}

TEST_F(StepOutcomesTest, NoAdviceCallsAMatchedListingAbsent) {
  Describe("read", R"j({"url": "http://{ip}/{key}", "value": {"match": "Key=([0-9]+)"}})j");
  function_.type = "set";
  function_.absent = Json::array();
  EXPECT_EQ(OutcomeOfStep(function_, 0, call_, AnswerTo(200, "Key=1 Key=2")).understood.mend,
            R"(add "all": true to "value", which makes a list of all matches)");
}

TEST_F(StepOutcomesTest, NoAdviceCallsACutNumberAbsent) {
  Describe("read", R"j({"url": "http://{ip}/{key}", "value": {"match": "v=([0-9])"}})j");
  EXPECT_EQ(OutcomeOfStep(function_, 0, call_, AnswerTo(200, "v=12")).understood.mend,
            R"(correct "value")");
}

TEST_F(StepOutcomesTest, AValueIsJudgedAlthoughItsResponseMissesExpect) {
  Describe("read", R"({"url": "http://{ip}/{key}", "value": "$.v", "expect": {"$.down": []}})");
  EXPECT_EQ(After(200, R"({"v": 5, "down": [1]})"), "ok 5");
  EXPECT_EQ(After(200, R"({"v": 0, "down": [1]})"), "fail nonsense");
  EXPECT_EQ(After(200, R"({"v": "no leader"})"), "fail nonsense");
  EXPECT_EQ(After(500, R"({"v": 5, "down": [1]})"), "fail status-500");
}

TEST_F(StepOutcomesTest, AWriteIsInDoubtOnlyIfAGuessRejectsItsSuccess) {
  const auto doubtful = [this](int status, const char* body) {
    return OutcomeOfStep(function_, 0, call_, AnswerTo(status, body)).understood.doubtful;
  };
  Describe("write", R"({"url": "http://{ip}/{key}/{value}", "expect": "^OK", "guessed": true,
      "answers": [{"text": "busy", "means": "crash"},
                  {"text": "later", "means": "crash", "guessed": true}]})");
  EXPECT_TRUE(doubtful(200, "hinted"));
  EXPECT_TRUE(doubtful(200, "OK, later"));
  EXPECT_FALSE(doubtful(200, "OK"));
  EXPECT_FALSE(doubtful(200, "busy"));
  EXPECT_FALSE(doubtful(503, "later"));
  Describe("write", R"({"url": "http://{ip}/{key}/{value}", "expect": "^OK"})");
  EXPECT_FALSE(doubtful(200, "hinted"));
}

TEST_F(StepOutcomesTest, AWriteFailsOnlyIfTheFileSaysSo) {
  Describe("write", R"({"url": "http://{ip}/{key}/{value}", "expect": {"$.ok": true},
                        "answers": [{"text": "no leader", "means": "temporarily-unavailable"}]})");
  EXPECT_EQ(After(200, R"({"ok": true})"), "ok null");
  EXPECT_EQ(After(200, R"({"ok": false})"), "info nonsense");
  EXPECT_EQ(After(400, ""), "info status-400");
  EXPECT_EQ(After(500, "no leader"), "fail temporarily-unavailable");
}

TEST_F(StepOutcomesTest, AnObjectWithTheKeyMatchIsComparedWhole) {
  Describe("write", R"({"url": "http://{ip}/{key}/{value}", "expect": {"$.r": {"match": "a+b"}}})");
  EXPECT_EQ(After(200, R"({"r": {"match": "a+b"}})"), "ok null");
  EXPECT_EQ(After(200, R"({"r": {"match": "aab"}})"), "info nonsense");
  EXPECT_EQ(After(200, R"({"r": "aab"})"), "ok null");
}

TEST_F(StepOutcomesTest, ALineIsASuccessOnlyIfTheFileSaysSo) {
  EXPECT_THROW(Describe("write", R"({"url": "tcp://{ip}:1", "send": "{key} {value}"})"),
               UsageError);
  Describe("write", R"({"url": "tcp://{ip}:1", "send": "{key} {value}", "expect": "^OK$"})");
  EXPECT_EQ(After(0, "OK\r"), "ok null");
  EXPECT_EQ(After(0, "NOT OK"), "info nonsense");
  Describe("read",
           R"j({"url": "tcp://{ip}:1", "send": "{key}", "value": {"match": "{key}=(.*)"}})j");
  EXPECT_EQ(After(0, "k1=5"), "ok 5");
  EXPECT_EQ(After(0, "k2=5"), "fail nonsense");
}

TEST_F(StepOutcomesTest, AConflictOfVersionsSaysNothingOfTheValue) {
  Describe("cas", R"([{"url": "http://{ip}/{key}", "before": "$.v", "values": {"rev": "$.rev"},
                       "answers": [{"status": 404, "means": "absent"}]},
                      {"url": "http://{ip}/{key}/{new}/{rev}", "answers": [
                       {"status": 409, "means": "mismatch"},
                       {"status": 404, "means": "absent"}]}])");
  EXPECT_EQ(After(200, R"({"v": 5, "rev": 1})"), "next");
  EXPECT_EQ(After(200, R"({"v": 4, "rev": 1})"), "fail mismatch 4");
  EXPECT_EQ(After(404, ""), "fail mismatch null");
  EXPECT_EQ(After(500, ""), "fail status-500");
  EXPECT_EQ(After(200, "", 1), "ok null");
  EXPECT_EQ(After(409, "", 1), "fail conflict");
  EXPECT_EQ(After(404, "", 1), "fail conflict");
  EXPECT_EQ(After(500, "", 1), "info status-500");
}

TEST_F(StepOutcomesTest, NothingIsDefiniteAfterTheRequestThatWrites) {
  Describe("write", R"(["http://{ip}/{key}/{value}",
      {"url": "http://{ip}/sync", "answers": [{"status": 503, "means": "abort"}]}])");
  EXPECT_EQ(After(500, ""), "info status-500");
  EXPECT_EQ(After(503, "", 1), "info abort");
}

TEST_F(StepOutcomesTest, ACasThatComparesNothingIsRefused) {
  for (const char* cas :
       {R"([{"url": "http://{ip}/{key}", "before": "$"}, "http://{ip}/{key}/{new}"])",
        R"([{"url": "http://{ip}/{key}", "values": {"r": "$"}}, "http://{ip}/{key}/{new}/{r}"])",
        R"("http://{ip}/{key}/{old}/{new}")"}) {
    EXPECT_THROW(Describe("cas", cas), UsageError) << cas;
  }
}

TEST_F(StepOutcomesTest, TheAdvisedRuleMendsTheFile) {
  const std::vector<std::pair<int, std::string>> absences = {
      {404, "x"},     {404, "<html><title>404 Not Found</title>"}, {200, ""},
      {200, "{}"},    {200, R"({"found": false, "took": 3})"},     {200, R"({"k1": ""})"},
      {200, "(nil)"}, {500, R"({"error": "key k1 not found"})"}};
  for (const auto& [status, body] : absences) {
    Json read = {{"url", "http://{ip}/{key}"}, {"value", "$.v"}};
    Describe("read", DumpJson(read));
    read["answers"][0] = RuleFor(AnswerTo(status, body), "k1");
    read["answers"][0]["means"] = "absent";
    Describe("read", DumpJson(read));
    EXPECT_EQ(After(status, body), "ok null") << read;
    EXPECT_EQ(After(200, R"({"found": true, "v": 5})"), "ok 5") << read;
    EXPECT_EQ(After(500, R"({"error": "no leader"})"), "fail status-500") << read;
  }
}

TEST_F(StepOutcomesTest, TheAccountCountsEveryResponseInFewKinds) {
  Describe("read", R"("http://{ip}/{key}")");
  ResponseAccount account;
  const auto note = [&](int status, const std::string& body) {
    account.Note({function_.probe.requests()[0], "n1", &call_}, AnswerTo(status, body), {});
  };
  note(200, R"({"v": 1, "id": "a-17f", "token": "made-up"})");
  note(200, R"({"v": 22, "id": "9c", "token": "made-up"})");
  note(200, R"({"message": "stored"})");
  note(200, R"({"message": "ask another node"})");
  note(200, R"({"code": 0})");
  note(200, R"({"code": 1})");
  ASSERT_EQ(account.Kinds().size(), 5U);
  EXPECT_EQ(account.Kinds()[0].count, 2U);
  EXPECT_EQ(account.Kinds()[0].Quote(),
            R"(status 200: {"v": 1, "id": "a-17f", "token": "*******"})");

  for (int i = 0; i < 1000; ++i) note(500 + i % 20, std::string(i + 1, 'x'));
  uint64_t counted = 0;
  for (const ResponseKind& kind : account.Kinds()) counted += kind.count;
  EXPECT_EQ(counted, 1006U);
  EXPECT_LT(account.Kinds().size(), 50U);
}

TEST_F(StepOutcomesTest, AnErrorIsNoLongerSuspectedOfAbsenceOnceAnAbsentKeyWasSeen) {
  Describe("read", R"("http://{ip}/{key}")");
  ResponseAccount account;
  const std::string node = "n1";
  const ResponseAccount::Sent sent = {function_.probe.requests()[0], node, &call_};
  const RequestAnswer error = AnswerTo(404, "page not found");
  const std::string advice = AdviceOnAbsence(sent.form, call_, error);
  account.Note(sent, error, {Understanding::kUnexplained, "failed", advice});
  EXPECT_EQ(account.Kinds()[0].understood.mend, advice);
  account.Note(sent, AnswerTo(404, "no such key"), {Understanding::kAbsent, "absent"});
  EXPECT_EQ(account.Kinds()[0].understood.mend, "");
}

}  // namespace
}  // namespace cleave
