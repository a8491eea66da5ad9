// Tests what becomes of the commands of a README, and of the responses of a first rehearsal.
#include "harness/commands/init/draft.h"

#include <gmock/gmock.h>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/words.h"
#include "harness/commands/init/learn/roles.h"
#include "harness/commands/init/shell_line.h"
#include "harness/commands/init/store_layout.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;
using TextPairs = std::vector<std::pair<std::string, std::string>>;

TEST(ShellLines, AreSplitAsAShellDoes) {
  setenv("P", "9", 1);
  for (const auto& [line, words] :
       TextPairs{{R"(a 'b c' "d \"e\" \n" f\ g '')", R"(|a,b c,d "e" \n,f g,)"},
                 {"$ A=1 B='x y' ./a C=2", "A=1,B=x y|./a,C=2"},
                 {"nohup a \\\n -p $P:${P} '$P' >log 2>&1 & # why", "|a,-p,9:9,$P"}}) {
    const ShellCommand command = SplitShellLine(line).at(0);
    EXPECT_EQ(Join(command.variables, ",") + "|" + Join(command.words, ","), words);
  }
  for (const char* line : {"a && b", "a; b", "a\nb", "a $(b)", "a `b`", "a <<< b", "a <b", "a $'b'",
                           "a {b,c}", "a /*", "a $RANDOM", "time a", "env -i a", "a > >(b)"}) {
    EXPECT_TRUE(SplitShellLine(line).empty()) << line;
  }
  for (const char* line : {"", "a 'b", "a $NOT_SET_", "a |"}) {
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
    const ShellCommand command = SplitShellLine(line).at(0);
    DraftStart({.nodes = {NodeLayout{9001, command.words, command.variables}}}, &draft_);
    return DumpJson(draft_.json["start"]);
  }

  TemporaryDirectory directory_;
  Draft draft_ = {(directory_ / "kv").parent_path(), {9001}};
};

TEST_F(DraftsTest, AStartCommandKeepsItsPaths) {
  EXPECT_EQ(Start("ID=1 ./kv main.py --dir=data/1 /var/kv"),
            R"(["env","ID=1","./kv","main.py","--dir=data/1","/var/kv"])");
}

TEST_F(DraftsTest, OnlyChosenOptionsAreForTheFirstStart) {
  DraftStart({.nodes = {{9001, {"kv", "--bootstrap", "-j", ":9001", "--new=1", "d"}, {"A=1"}}},
              .once = {{"-j", true}, {"--new"}, {"A"}}},
             &draft_);
  EXPECT_EQ(DumpJson(draft_.json["start"]),
            R"(["env",{"first":["A=1"]},"kv","--bootstrap",{"first":["-j",":9001"]},)"
            R"({"first":["--new=1"]},"d"])");
}

TEST_F(DraftsTest, CommandsThatDifferOnlyInPortAndNumberBecomeOne) {
  StoreLayout layout = {
      .nodes = {{9001, {"kv", ":9001", "d1", "9001"}}, {9002, {"kv", ":9002", "d2", "9001"}}}};
  DraftStart(layout, &draft_);
  EXPECT_EQ(DumpJson(draft_.json["start"]), R"(["kv",":{port}","d{id}","9001"])");
  layout.nodes[1].words[2] = "d3";
  DraftStart(layout, &draft_);
  EXPECT_EQ(DumpJson(draft_.json["start"][1]), R"(["kv",":9002","d3","9001"])");
}

TEST_F(DraftsTest, NodesWithClientsShareOneRole) {
  StoreLayout layout = {.nodes = {{7, {"a"}}, {8, {"b"}}, {9, {"c"}}}};
  layout.nodes[1].has_clients = false;
  DraftStart(layout, &draft_);
  EXPECT_EQ(DumpJson(draft_.json["roles"]), R"({"front":2,"inner":1})");
  EXPECT_EQ(DumpJson(draft_.json["start"]), R"([["a"],["c"],["b"]])");
  EXPECT_THAT(draft_.ports, testing::ElementsAre(7, 9, 8));
}

TEST(LearnedRoles, TheUserIsToldOfNodesWithoutClients) {
  StoreLayout layout = {.nodes = {{7, {"a"}}, {8, {"b"}}, {9, {"b"}}}};
  EXPECT_EQ(NoteOnRoles(layout), "");
  layout.nodes[1].has_clients = layout.nodes[2].has_clients = false;
  EXPECT_THAT(NoteOnRoles(layout), testing::HasSubstr("from port 8, 9, so no client goes there"));
}

TEST(LearnedRoles, OnlyANodeOfAnotherKindLosesItsClients) {
  StoreLayout layout = {.nodes = {{1, {"kv"}}, {2, {"kv"}}, {3, {"kv"}}, {4, {"kv"}}}};
  for (NodeLayout& node : layout.nodes) node.kind.executable = node.port == 4 ? 2 : 1;
  std::vector<ObservedCall> calls;
  const auto add = [&](const char* node, const char* written, int status, const char* body) {
    calls.push_back({node, "k1", written, {}});
    calls.back().answer.response.sense = Response::kUntold;
    calls.back().answer.response.status = status;
    calls.back().answer.response.body = body;
  };
  add("n1", "71001", 200, "");
  add("n2", "71002", 503, "");
  add("n3", "71003", 404, "");
  add("n1", "", 200, "71001");
  LearnRoles(&calls, &layout);
  for (const NodeLayout& node : layout.nodes)
    EXPECT_EQ(node.has_clients, node.port <= 2) << node.port;
}

TEST_F(DraftsTest, ProgramsDifferByTheirExecutablesAndScriptsAndNotByNames) {
  for (const auto& [name, text] : TextPairs{{"python", "A"},
                                            {"copy", "A"},
                                            {"ruby", "B"},
                                            {"store", "serve(1)"},
                                            {"twin.py", "serve(2)"},
                                            {"monitor", "watch()"},
                                            {"a.js", "port 9001 a"},
                                            {"b.js", "port 9001 b"}}) {
    directory_.Write(name, text);
  }
  const auto kind = [this](const std::string& line) {
    SeenProgram program = {.words = SplitShellLine(line).at(0).words, .folder = draft_.folder};
    program.file = program.executable = draft_.folder / program.words.front();
    for (const std::string& word : program.words) program.opened.insert(draft_.folder / word);
    return KindOfServer(program, {9001});
  };
  for (const auto& [one, other] : TextPairs{{"python -S store", "python -S monitor"},
                                            {"python store", "ruby store"},
                                            {"python store", "python -m other"}}) {
    EXPECT_TRUE(AreOtherPrograms(kind(one), kind(other))) << one << " | " << other;
  }
  for (const auto& [one, other] : TextPairs{{"python store", "copy twin.py"},
                                            {"python store a.js", "python store monitor"},
                                            {"ruby a.js", "ruby b.js"}}) {
    EXPECT_FALSE(AreOtherPrograms(kind(one), kind(other))) << one << " | " << other;
  }
  EXPECT_FALSE(AreOtherPrograms(kind("python store"), {}));
}

TEST_F(DraftsTest, APortInTheInputGoesToEachNode) {
  EXPECT_EQ(DraftRequest("echo connect 127.0.0.1 9001 | ./kv", &draft_)["input"],
            "connect 127.0.0.1 {port}");
}

TEST_F(DraftsTest, ATextWithoutANewlineGetsNone) {
  for (const std::string print : {"printf", "echo -n", "echo -e -n"}) {
    const Json request = DraftRequest(print + " 'GET {key}' | nc localhost 9001", &draft_);
    EXPECT_EQ(At(request, "send"), "GET {key}");
    EXPECT_EQ(At(request, "newline"), "");
  }
}

TEST_F(DraftsTest, BashRunsWhatHasNoExactTranslation) {
  for (const std::string line :
       {"curl -sF a=b ", "curl -d @body ", "curl -X MERGE ", "cd conf && ../kv 2>&1 ",
        "printf {key} | ./kv ", R"(printf '%s\n' {key} | nc )", "echo {key} | nc -u ",
        "echo {value} | curl -d @- ", "echo >v{client_number}; ./kv v{client_number} "}) {
    EXPECT_THAT(TextAt(DraftRequest(line + "localhost:9001", &draft_), "command"),
                testing::EndsWith(line + "localhost:{port}"));
  }
}

TEST_F(DraftsTest, ALineForBashGetsItsVariablesAndKeepsSecretsOut) {
  setenv("KV_PORT", "9001", 1);
  setenv("KV_TOKEN", "not for the file", 1);
  EXPECT_EQ(DraftRequest("./kv $KV_PORT \"${KV_TOKEN}\" {key} | ./kv '{v}'", &draft_)["command"],
            "KV_PORT='{port}'; ./kv $KV_PORT \"${{KV_TOKEN}}\" {key} | ./kv '{{v}}'");
  EXPECT_EQ(DumpJson(draft_.json["environment"]), R"({"KV_TOKEN":{"from":"KV_TOKEN"}})");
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
            R"({"command": ["./kv", "-s", "localhost:{port}", "{key}"]})"},
           {R"(grpcurl -plaintext -proto=kv.proto -d '{"v": {value}}' :9001 kv.Store.Put)",
            R"({"url": "grpc://{ip}:{port}/kv.Store/Put", "body": {"v": "{value}"}})"},
           {"grpcurl -plaintext -proto=kv.proto localhost:9001 kv.Store.Put",
            R"({"url": "grpc://localhost:{port}/kv.Store/Put"})"},
           {"echo GET {key} | nc localhost 9001",
            R"({"url": "tcp://{ip}:{port}", "send": "GET {key}", "expect": "^"})"}}) {
    EXPECT_EQ(DraftRequest(line, &draft_), ParseJson(request));
  }
  for (const auto& row : TextPairs{{"curl --retry 3 localhost:9001", "--retry"},
                                   {"cd . && curl --retry 3 localhost:9001", "--retry"},
                                   {"./kv {key} || true", "one attempt"},
                                   {"until ./kv {key}; do :; done", "one attempt"},
                                   {"curl localhost:9001?a=1&b=2", "quote that"},
                                   {"echo {value} >v && ./kv {key} <v", "share the file v"},
                                   {"curl localhost:80", "--ports"},
                                   {"curl example.invalid:9001", "on localhost"}}) {
    EXPECT_THAT([&] { DraftRequest(row.first, &draft_); },
                ThrowsMessage<UsageError>(HasSubstr(row.second)));
  }
}

}  // namespace
}  // namespace cleave
