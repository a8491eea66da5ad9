// Tests what becomes of the commands of a README, and of the responses of a first rehearsal.
#include "harness/init/draft.h"

#include <gmock/gmock.h>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/words.h"
#include "harness/init/observed.h"
#include "harness/init/shell_line.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;
using TextPairs = std::vector<std::pair<std::string, std::string>>;

TEST(ShellLines, AreSplitAsAShellDoes) {
  for (const auto& [line, words] :
       TextPairs{{R"(a 'b c' "d \"e\" \n" f\ g '')", R"(|a,b c,d "e" \n,f g,)"},
                 {"$ A=1 B='x y' ./a C=2", "A=1,B=x y|./a,C=2"},
                 {"nohup a \\\n -p $P:${P} '$P' >log 2>&1 & # why", "|a,-p,9:9,$P"}}) {
    const ShellCommand command = SplitShellLine(line, {{"P", "9"}}).at(0);
    EXPECT_EQ(Join(command.variables, ",") + "|" + Join(command.words, ","), words);
  }
  for (const char* line :
       {"", "a 'b", "a && b", "a; b", "a $(b)", "a $NOT_SET_", "a |", "a || b", "a >"}) {
    EXPECT_THROW(SplitShellLine(line), UsageError) << line;
  }
}

class DraftsTest : public testing::Test {
 protected:
  DraftsTest() {
    for (const char* folder : {"conf", "data/1", "serve"}) create_directories(directory_ / folder);
    for (const char* file : {"conf/1.yaml", "data/1/state.json", "old.db", "main.py", "kv"}) {
      directory_.Write(file, "port: 9001\n");
    }
    permissions(directory_ / "kv", std::filesystem::perms::owner_all);
  }

  std::string Start(const std::string& line) {
    DraftStart({line}, true, &draft_);
    return DumpJson(draft_.json["start"]);
  }

  TemporaryDirectory directory_;
  Draft draft_ = {(directory_ / "kv").parent_path(), {9001}};
};

TEST_F(DraftsTest, AStartCommandKeepsItsPaths) {
  EXPECT_EQ(Start("ID=1 ./kv main.py --dir=data/1 /var/kv"),
            R"(["env","ID=1","./kv","main.py","--dir=data/1","/var/kv"])");
}

TEST_F(DraftsTest, FoundingAndJoiningAreForTheFirstStart) {
  EXPECT_EQ(
      Start("./kv --bootstrap -join :9001 --bootstrap-expect 3"),
      R"(["./kv",{"first":["--bootstrap"]},{"first":["-join",":9001"]},"--bootstrap-expect","3"])");
  EXPECT_TRUE(draft_.json.contains("start_in_order"));
}

TEST_F(DraftsTest, AClientsCommandBecomesARequest) {
  for (const auto& [line, request] : TextPairs{
           {"curl -sSL localhost:9001/{key} | jq .v", R"({"url": "http://{ip}:{port}/{key}"})"},
           {"curl -XPUT -u a:b http://127.0.0.1:9001 -d k={key} --data-urlencode 'v=a {value}'",
            R"({"method": "PUT", "url": "http://a:b@{ip}:{port}/",
                "headers": {"content-type": "application/x-www-form-urlencoded"},
                "body": "k={key}&v=a%20{value}"})"},
           {"curl -G localhost:9001/a?b -d k={key} -H 'X-A: b'",
            R"({"url": "http://{ip}:{port}/a?b&k={key}", "headers": {"x-a": "b"}})"},
           {"./kv -s localhost:9001 {key}",
            R"({"command": ["./kv", "-s", "{ip}:{port}", "{key}"]})"},
           {R"(grpcurl -plaintext -proto=kv.proto -d '{"v": {value}}' :9001 kv.Store.Put)",
            R"({"url": "grpc://{ip}:{port}/kv.Store/Put", "body": {"v": "{value}"}})"},
           {"echo GET {key} | nc localhost 9001",
            R"({"url": "tcp://{ip}:{port}", "send": "GET {key}", "expect": "^"})"}}) {
    EXPECT_EQ(DraftRequest(line, &draft_), ParseJson(request));
  }
  for (const auto& row : TextPairs{{"curl --retry 3 localhost:9001", "--retry"},
                                   {"curl -sF a=b localhost:9001", "option -F"},
                                   {"curl -d @body localhost:9001", "@body"},
                                   {"curl localhost:80", "--ports"},
                                   {"curl example.invalid:9001", "on localhost"}}) {
    EXPECT_THAT([&] { DraftRequest(row.first, &draft_); },
                ThrowsMessage<UsageError>(HasSubstr(row.second)));
  }
}

RequestAnswer AnswerWith(const RequestForm& form, const std::string& key, const std::string& body) {
  const Json given = {{"key", key}};
  return Interpret(form, RequestFiller({}, given), {Response::kSuccess, 200, 200, "", body});
}

/// All responses have status 200, which is the hardest case.
TEST(ObservedResponses, TellValuesAbsenceAndRefusalsApart) {
  struct Store {
    std::string stored, value, absent, refusal;
  };
  const std::vector<Store> stores = {
      {"", "7341", "", "not the leader"},
      {"", R"({"k1": "7341"})", R"({"k0": ""})", R"({"error": "no leader"})"},
      {"set k1 at index 4", "k1 = 7341 (v4)", "key k0 not found", "ask 9002"},
      {R"({"ok": true, "leader": "b"})", R"({"ok": true, "kvs": [{"v": "NzM0MQ=="}]})",
       R"({"ok": false, "error": "no key k0"})", R"({"ok": false, "error": "no leader"})"},
      {R"({"code": "success"})", R"({"code": "success", "data": {"value": 7341}})",
       R"({"code": "fail", "data": {"key": "k0"}})",
       R"({"code": "fail", "data": {"key": "k0", "message": "http://localhost:5000"}})"},
      {R"({"index": 4})", R"({"v": 7341})", "{}", R"({"message": "ask another node"})"}};
  for (const Store& store : stores) {
    Json requests = {{"read", {{"url", "http://{ip}"}}}, {"write", {{"url", "http://{ip}"}}}};
    ASSERT_TRUE(FillInObserved({{"n1", "k1", "7341", AnswerWith({}, "k1", store.stored)},
                                {"n2", "k2", "7342", AnswerWith({}, "k2", store.refusal)},
                                {"n2", "k0", "", AnswerWith({}, "k0", store.refusal)},
                                {"n1", "k0", "", AnswerWith({}, "k0", store.absent)},
                                {"n1", "k1", "", AnswerWith({}, "k1", store.value)}},
                               &requests));
    SCOPED_TRACE(DumpJson(requests));
    const JsonReader file(requests);
    const RequestForm read = ReadRequestForm(JsonReader(requests["read"]), file, {"value"}, {});
    const RequestForm write = ReadRequestForm(JsonReader(requests["write"]), file, {}, {});
    EXPECT_TRUE(AnswerWith(write, "k1", store.stored).ok());
    EXPECT_TRUE(AnswerWith(read, "k1", store.value).ok());
    EXPECT_EQ(At(AnswerWith(read, "k1", store.value).taken, "value"), 7341);
    EXPECT_EQ(AnswerWith(read, "k0", store.absent).means, "absent");
    for (const RequestForm* form : {&read, &write}) {
      EXPECT_THAT(AnswerWith(*form, "k1", store.refusal).means, testing::AnyOf("", "crash"));
    }
  }
}

}  // namespace
}  // namespace cleave
