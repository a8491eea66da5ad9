// The modules for Python and JavaScript give the same answers for the same client.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "harness/base/environment.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/run/nodes/command.h"
#include "targets/run_awaitable.h"
#include "targets/user/described_environment.h"

namespace cleave {
namespace {

struct ModuleClient {
  const char *interpreter, *source;
};

void PrintTo(const ModuleClient& client, std::ostream* out) { *out << client.interpreter; }

// A read returns the number of its connection. The key of a write says what goes wrong. The third
// connection is refused.
constexpr ModuleClient kModuleClients[] = {{"python3", R"(
import itertools, time
from cleave_client import Fail, serve
numbers = itertools.count(1)
class Client:
    def __init__(self):
        self.number = next(numbers)
        if self.number == 3: raise ConnectionRefusedError()
    async def read(self, key, value):
        print("noise")
        return self.number
    def cas(self, key, value): return False
    def write(self, key, value):
        if key == "fail": raise Fail("conflict")
        if key == "definite": raise KeyError()
        if key == "reset": raise ConnectionResetError()
        if key == "typo": misspelled()
        while key == "hang":
            try: time.sleep(100)
            except Exception: pass
        return self
serve(Client, {KeyError: "abort"}))"},
                                           {"node", R"(
const {Fail, serve} = require('cleave_client');
let numbers = 0;
serve(() => {
  const number = ++numbers;
  if (number === 3) throw new Error('refused');
  return {
    read() { console.log('noise'); return number; },
    cas: () => false,
    async write(key) {
      if (key === 'fail') throw new Fail('conflict');
      if (key === 'definite') throw new RangeError();
      if (key === 'reset') throw Object.assign(new Error(), {code: 'ECONNRESET'});
      if (key === 'typo') misspelled();
      if (key === 'hang') await new Promise(() => {});
      return 1n;
    }};
}, (error) => error instanceof RangeError && 'abort');)"}};

class ClientModuleTest : public testing::TestWithParam<ModuleClient> {
 protected:
  /// Each word is "read", "cas" or the key of a write.
  std::vector<std::string> Answers(const std::vector<std::string>& words) {
    std::string requests;
    for (const std::string& word : words) {
      const Json request = {{"id", 1},
                            {"f", word == "read" || word == "cas" ? word : "write"},
                            {"key", word},
                            {"timeout_ms", word == "hang" ? 200 : 60'000}};
      requests += DumpJson(request) + "\n";
    }
    directory_.Write("requests", requests);
    directory_.Write("client", GetParam().source);
    const ChildOptions options = {
        {"/bin/sh", "-c", "$0 client <requests 2>log", GetParam().interpreter},
        DescribedEnvironment(MinimalEnvironment("/"), "modules", ""),
        directory_.path(),
        -1,
        -1,
        -1};
    asio::io_context io;
    result_ = RunAwaitable(io, RunCommand(options, std::chrono::seconds(60)));
    std::vector<std::string> answers;
    std::istringstream lines(result_.output);
    for (std::string line; std::getline(lines, line);) {
      const Json answer = ParseJson(line);
      answers.push_back(answer.value("type", "") + " " +
                        answer.value("error", DumpJson(answer.value("value", Json()))));
    }
    return answers;
  }

  TemporaryDirectory directory_;
  CommandResult result_;
};

TEST_P(ClientModuleTest, ARefusalKeepsTheConnection) {
  EXPECT_THAT(Answers({"read", "good", "fail", "cas", "read"}),
              testing::ElementsAre("ok 1", "ok null", "fail conflict", "fail mismatch", "ok 1"));
  EXPECT_TRUE(result_.succeeded);
}

TEST_P(ClientModuleTest, OnlyWhatCertainlyDidNotHappenFailsAndEachErrorReconnects) {
  EXPECT_THAT(Answers({"read", "hang", "read", "reset", "good", "definite", "read"}),
              testing::ElementsAre("ok 1", "info timeout", "ok 2", "info connection-closed",
                                   "fail unreachable", "fail abort", "ok 5"));
}

TEST_P(ClientModuleTest, AMistakeInTheClientEndsIt) {
  EXPECT_THAT(Answers({"read", "typo", "read"}), testing::ElementsAre("ok 1"));
  EXPECT_EQ(result_.ending, "exited with 1");
}

INSTANTIATE_TEST_SUITE_P(Languages, ClientModuleTest, testing::ValuesIn(kModuleClients),
                         [](const auto& info) { return std::string(info.param.interpreter); });

}  // namespace
}  // namespace cleave
