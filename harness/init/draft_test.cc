// Tests what becomes of the commands of a README, and of the responses of a first rehearsal.
#include "harness/init/draft.h"

#include <gmock/gmock.h>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/words.h"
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
           {"curl -sSL localhost:9001/{key} | jq .v",
            R"({"url": "http://localhost:{port}/{key}"})"},
           {"curl -XPUT -u a:b http://127.0.0.1:9001 -d k={key} --data-urlencode 'v=a {value}'",
            R"({"method": "PUT", "url": "http://a:b@127.0.0.1:{port}/",
                "headers": {"content-type": "application/x-www-form-urlencoded"},
                "body": "k={key}&v=a%20{value}"})"},
           {"curl -G localhost:9001/a?b -d k={key} -H 'X-A: b'",
            R"({"url": "http://localhost:{port}/a?b&k={key}", "headers": {"x-a": "b"}})"},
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

}  // namespace
}  // namespace cleave
