// Learns rules from drawn dialects, and tries them on fresh responses as a run would.
#include "harness/commands/init/learn/observed.h"

#include <gmock/gmock.h>

#include <fstream>

#include "harness/base/temporary_directory_test.h"
#include "targets/described/requests/grpc/grpc_method.h"
#include "targets/described/requests/step_outcome.h"

namespace cleave {
namespace {

/// A store without a server.
class SpokenDialect {
 public:
  explicit SpokenDialect(std::string transport, const Json& proto = nullptr)
      : transport_(std::move(transport)) {
    if (proto.is_string()) draft_.json["grpc"]["proto"].push_back(folder_.Write("kv.proto", proto));
    for (const std::string f : {"read", "write"}) {
      const std::string words = f == "read" ? "{key}" : "{key}/{value}";
      const Json requests = {
          {"http", {{"url", "http://{ip}/" + words}}},
          {"grpc", {{"url", "grpc://{ip}:1/S/" + f}, {"metadata", {{"x", words}}}}},
          {"command", {{"command", {"kv", words}}}},
          {"lines", {{"url", "tcp://{ip}:1"}, {"send", words}, {"expect", "^"}}}};
      draft_.json["client"]["register"][f] = requests[transport_];
    }
  }

  /// A call is [node, key, written, calm, status, body, errors], and perhaps the node's side of a
  /// partition. Returns the doubt.
  std::string Learn(const Json& calls) {
    std::vector<ObservedCall> seen;
    for (const Json& call : calls) {
      const Response response = ResponseOf({call[4], call[5], call[6]});
      seen.push_back(
          {call[0], call[1], call[2], Interpret({}, RequestFiller({}, {}), response), call[3]});
      if (call.size() > 7) seen.back().side = call[7].get<ObservedCall::Side>();
    }
    std::string doubt = FillInObserved(seen, &draft_);
    const JsonReader in(draft_.json);
    if (doubt.empty()) table_ = ReadClientTable(in, ProbeReader(in, {}));
    return doubt;
  }

  /// The value, "stored", "absent", "refused", or "unknown" if the run would be that.
  std::string Meaning(bool reads, const Json& key, const Json& response) const {
    Invocation call;
    call.f = reads ? "read" : "write";
    call.key = key;
    const TableFunction& function = *std::ranges::find(table_, call.f, &TableFunction::name);
    const RequestAnswer answer = Interpret(function.probe.requests()[0],
                                           RequestFiller({}, {{"key", key}}), ResponseOf(response));
    const StepOutcome outcome = OutcomeOfStep(function, 0, call, answer);
    if (!outcome.completion || outcome.understood.grade == Understanding::kMisfit) return "unknown";
    const Completion& done = *outcome.completion;
    if (done.outcome != Outcome::kOk) return "refused";
    if (!reads) return "stored";
    return done.value.is_null() ? "absent" : PlainText(done.value);
  }

  Json& Request(const char* function) { return draft_.json["client"]["register"][function]; }
  std::string Rules() const { return DumpJson(draft_.json["client"].front()); }

 private:
  Response ResponseOf(const Json& parts) const {
    const int status = parts[0];
    Response response = {Response::kOtherError, status, status, "", parts[1], parts[2]};
    if (status == 0 || status == 200) response.sense = Response::kSuccess;
    if (status == 5 || status == 404) response.sense = Response::kNotFound;
    if (transport_ == "grpc") response.status_in_file = GrpcStatusNames().at(status);
    return transport_ == "lines" ? Response{.body = parts[1]} : response;
  }

  std::string transport_;
  TemporaryDirectory folder_;
  Draft draft_ = {folder_.path(), {1}};
  ClientTable table_;
};

/// CLEAVE_DIALECTS="FIRST COUNT" chooses other dialects.
TEST(DrawnDialects, AreLearnedOrLeftToTheUser) {
  const TemporaryDirectory folder;
  const std::string script = std::filesystem::path(__FILE__).parent_path() /
                             "../../../tests/described/testdata/dialects.py";
  const std::string lines = folder / "dialects";
  const std::string usual = getenv("CLEAVE_NIGHTLY") != nullptr ? "0 1000" : "0 100";
  const std::string draw =
      "python3 -B '" + script + "' ${CLEAVE_DIALECTS:-" + usual + "} >" + lines;
  ASSERT_EQ(std::system(draw.c_str()), 0);
  int dialects = 0, unclear = 0, surprised = 0;
  std::ifstream file(lines);
  for (std::string line; std::getline(file, line); ++dialects) {
    const Json drawn = ParseJson(line);
    SpokenDialect dialect(drawn["transport"], drawn["proto"]);
    if (const std::string doubt = dialect.Learn(drawn["calls"]); !doubt.empty()) {
      std::cout << drawn["seed"] << ": " << doubt << "\n";
      ++unclear;
      continue;
    }
    bool unknown = false;
    for (const Json& one : drawn["fresh"]) {
      const std::string meaning = dialect.Meaning(one["reads"], one["key"], one["response"]);
      // New words in the place of a value may be damage, so a run must not call them a refusal.
      if (meaning == "unknown" && one["new"] == true) {
        unknown = true;
        continue;
      }
      EXPECT_EQ(Json(meaning), one[one["meaning"] == "value" ? "value" : "meaning"])
          << "seed " << drawn["seed"] << ": " << one << " by " << dialect.Rules();
    }
    surprised += int{unknown};
  }
  std::cout << dialects << " dialects, " << unclear << " left to the user, " << surprised
            << " in which a new refusal makes a run unknown\n";
  EXPECT_LT(20 * unclear, dialects);
}

/// n1 serves, and n2 is cut off. All responses have status 200, which is the hardest case.
Json CallsOfOneKey(const std::string& stored, const std::string& value, const std::string& absent,
                   const std::string& cut_off) {
  return {{"n1", "k1", "", true, 200, absent, ""},
          {"n1", "k1", "73401", true, 200, stored, ""},
          {"n1", "k1", "", true, 200, value, ""},
          {"n2", "k2", "73402", false, 200, cut_off, ""},
          {"n2", "k1", "", false, 200, cut_off, ""}};
}

TEST(LearnedRules, TellValuesAbsenceAndRefusalsApart) {
  const std::vector<std::array<std::string, 4>> stores = {
      {"", "73401", "", "not the leader"},
      {"", R"({"k1": "73401"})", R"({"k1": ""})", R"({"error": "no leader"})"},
      {"set k1 at index 4", "k1 = 73401 (v4)", "key k1 not found", "ask 9002"},
      {"OK", "k1\n73401", "", "Error: deadline"},
      {R"({"code": "success"})", R"({"code": "success", "data": {"value": 73401}})",
       R"({"code": "fail", "data": {"key": "k1"}})",
       R"({"code": "fail", "data": {"key": "k1", "message": "http://localhost:5000"}})"},
      {R"({"r": [{"rows": 1}]})", R"({"r": [{"c": ["v"], "values": [[73401]]}]})",
       R"({"r": [{"c": ["v"]}]})", R"({"r": [{"error": "locked"}]})"},
      {R"({"r": "OK"})", R"({"r": "73401"})", R"({"r": "nil"})", R"({"r": "busy"})"},
      {R"({"index": 4})", R"({"v": 73401})", "{}", R"({"message": "ask another node"})"}};
  for (const auto& [stored, value, absent, refusal] : stores) {
    SpokenDialect store("http");
    ASSERT_EQ(store.Learn(CallsOfOneKey(stored, value, absent, refusal)), "");
    SCOPED_TRACE(store.Rules());
    EXPECT_EQ(store.Meaning(false, "k1", {200, stored, ""}), "stored");
    EXPECT_EQ(store.Meaning(true, "k1", {200, value, ""}), "73401");
    EXPECT_EQ(store.Meaning(true, "k1", {200, absent, ""}), "absent");
    for (const bool reads : {true, false}) {
      EXPECT_EQ(store.Meaning(reads, "k1", {200, refusal, ""}), "refused");
    }
  }
}

TEST(LearnedRules, OnlyRefusedOverwritesMakeEachKeyBeWrittenOnce) {
  const auto only_creates = [](const char* transport, int status, const char* body, bool shows) {
    Json calls = Json::array();
    for (const std::string n : {"1", "2"}) {
      calls.push_back({"n1", "k" + n, "", true, 404, "NONE", ""});
      calls.push_back({"n1", "k" + n, "7340" + n, true, 200, "STORED", ""});
      calls.push_back({"n1", "k" + n, "", true, 200, "IS 7340" + n, ""});
      calls.push_back({"n1", "k" + n, "8620" + n, true, status, body, ""});
      calls.push_back({"n1", "k" + n, "", true, 200, (shows ? "IS 8620" : "IS 7340") + n, ""});
    }
    SpokenDialect store(transport);
    EXPECT_EQ(store.Learn(calls), "");
    return store.Request("write").contains("replaces");
  };
  EXPECT_TRUE(only_creates("http", 409, "", false));
  EXPECT_TRUE(only_creates("lines", 0, "BELEGT", false));
  EXPECT_FALSE(only_creates("lines", 0, "EXISTS", true));
  EXPECT_FALSE(only_creates("lines", 0, "STORED", false));
  EXPECT_FALSE(only_creates("http", 200, "UPDATED", false));
}

TEST(LearnedRules, ALostWriteAndAStaleReadTeachNothing) {
  const std::string calm = R"({"ok": true, "down": []})", cut_off = R"({"ok": true, "down": [1]})";
  Json calls = CallsOfOneKey(calm, R"({"ok": true, "v": 73401, "down": []})", calm, cut_off);
  calls.push_back({"n3", "k1", "", false, 200, R"({"ok": true, "v": 73401, "down": [2]})", ""});
  SpokenDialect store("http");
  ASSERT_EQ(store.Learn(calls), "");
  EXPECT_EQ(store.Meaning(false, "k5", {200, cut_off, ""}), "stored");
  EXPECT_EQ(store.Meaning(true, "k5", {200, cut_off, ""}), "absent");
  EXPECT_EQ(store.Meaning(false, "k5", {200, R"({"ok": false})", ""}), "refused");
}

/// The leader n1 and four followers read a new key, and then its value. The responses are for the
/// new key, and have a status and a body.
Json CallsWithFollowers(const Json& of_leader, const Json& of_follower) {
  Json calls = Json::array();
  const std::vector<std::string> nodes = {"n1", "n2", "n3", "n4", "n5"};
  for (const std::string& node : nodes) {
    const Json& absent = node == "n1" ? of_leader : of_follower;
    calls.push_back({node, "k1", "", true, absent[0], absent[1], ""});
  }
  calls.push_back({"n1", "k1", "73401", true, 200, "OK", ""});
  for (const std::string& node : nodes) {
    calls.push_back({node, "k1", "", true, 200, R"({"v": 73401})", ""});
  }
  return calls;
}

TEST(LearnedRules, AFollowersErrorIsNoAbsenceIfTheLeaderHasAnotherForm) {
  SpokenDialect store("http");
  ASSERT_EQ(store.Learn(CallsWithFollowers({404, "none"}, {503, "unreachable"})), "");
  EXPECT_EQ(store.Meaning(true, "k5", {404, "none", ""}), "absent");
  EXPECT_EQ(store.Meaning(true, "k5", {503, "unreachable", ""}), "refused");
}

TEST(LearnedRules, WhatANodeSaysWhenItIsCutOffIsNoAbsence) {
  const std::string none = R"({"e": "none"})", failed = R"({"e": "failed"})";
  Json calls = CallsWithFollowers({200, none}, {200, failed});
  calls.push_back({"n2", "k1", "", false, 200, failed, "", ObservedCall::kCutOff});
  SpokenDialect store("http");
  ASSERT_EQ(store.Learn(calls), "");
  EXPECT_EQ(store.Meaning(true, "k5", {200, none, ""}), "absent");
  EXPECT_EQ(store.Meaning(true, "k5", {200, failed, ""}), "refused");
}

TEST(LearnedRules, AnOnlyFormOfAbsenceThatAPartitionCausesIsLeftToTheUser) {
  for (const auto& [status, side, asks] : {std::tuple(404, ObservedCall::kCutOff, true),
                                           std::tuple(500, ObservedCall::kWithTheRest, true),
                                           std::tuple(404, ObservedCall::kWithTheRest, false),
                                           std::tuple(500, ObservedCall::kNoPartition, false)}) {
    Json calls = CallsWithFollowers({status, "no"}, {status, "no"});
    calls.push_back({"n2", "k1", "", false, status, "no", "", side});
    const std::string doubt = SpokenDialect("http").Learn(calls);
    EXPECT_EQ(doubt.contains("during a partition"), asks) << status << doubt;
    EXPECT_EQ(doubt.empty(), !asks) << status << doubt;
  }
}

TEST(LearnedRules, TwoErrorsForAnAbsentKeyAreLeftToTheUser) {
  Json calls = CallsWithFollowers({400, "none"}, {503, "unreachable"});
  calls[1][4] = 400;
  EXPECT_THAT(SpokenDialect("http").Learn(calls), testing::HasSubstr(R"("means":"?")"));
}

TEST(LearnedRules, AnErrorWhoseWriteArrivesIsNoSuccess) {
  const std::string error = R"({"ok": false})";
  Json calls = CallsOfOneKey(R"({"ok": true})", "73401", "", error);
  calls.push_back({"n1", "k2", "", false, 200, "73402", ""});
  SpokenDialect store("http");
  ASSERT_EQ(store.Learn(calls), "");
  EXPECT_EQ(store.Meaning(false, "k5", {200, error, ""}), "refused");
}

TEST(LearnedRules, AReadWithoutAKeyNeedsAFieldThatIsNamedAfterIt) {
  SpokenDialect store("http");
  store.Request("read")["url"] = "http://{ip}/all";
  EXPECT_THAT(store.Learn(CallsOfOneKey("OK", R"({"last": 73401})", "{}", "busy")),
              testing::HasSubstr("--read has no {key}"));
}

TEST(LearnedRules, AWriteThatNeverShowsIsQuoted) {
  SpokenDialect store("http");
  store.Request("write")["body"] = "{v:{value}}";
  EXPECT_THAT(store.Learn(CallsOfOneKey("bad json", "none", "none", "none")),
              testing::HasSubstr("sent `{v:73401}`"));
}

TEST(LearnedRules, HaveNoColourCodes) {
  const auto green = [](const std::string& text) { return "\x1b[1;32m" + text + "\x1b[0m"; };
  SpokenDialect store("lines");
  ASSERT_EQ(store.Learn(CallsOfOneKey(green("stored"), "is " + green("73401"), green("none"),
                                      green("busy"))),
            "");
  EXPECT_THAT(store.Rules(), testing::Not(testing::HasSubstr("u001b")));
  EXPECT_EQ(store.Meaning(true, "k5", {0, "is " + green("71"), ""}), "71");
  EXPECT_EQ(store.Meaning(true, "k5", {0, green("none"), ""}), "absent");
  EXPECT_EQ(store.Meaning(false, "k5", {0, green("stored"), ""}), "stored");
  EXPECT_EQ(store.Meaning(false, "k5", {0, green("busy"), ""}), "refused");
}

TEST(LearnedRules, AnotherKeysResponseHasAValue) {
  SpokenDialect store("lines");
  ASSERT_EQ(store.Learn(CallsOfOneKey("OK", "VALUE k1 73401", "NONE", "ERROR")), "");
  EXPECT_EQ(store.Meaning(true, "k5", {0, "VALUE k0 71", ""}), "71");
  EXPECT_EQ(store.Meaning(true, "k5", {0, "VALUE k5 junk", ""}), "unknown");
}

}  // namespace
}  // namespace cleave
