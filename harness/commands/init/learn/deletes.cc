// A response is a success only if a read then finds the key absent. It deletes no absent key,
// because the response to that may look like a refusal.
#include "harness/commands/init/learn/deletes.h"

#include <list>

#include "harness/base/format.h"
#include "harness/commands/init/learn/experiment.h"
#include "harness/commands/init/learn/rules.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

asio::awaitable<bool> BecomesAbsent(const RehearsedStore& rehearsed, Node& node, std::string key) {
  const Json none;
  for (std::chrono::milliseconds pause(25); pause < std::chrono::seconds(1); pause *= 2) {
    const Completion read = co_await CallOnStage(rehearsed, node, "read", key, none);
    if (read.outcome == Outcome::kOk && read.value.is_null()) co_return true;
    co_await Sleep(pause);
  }
  co_return false;
}

}  // namespace

asio::awaitable<void> LearnDeletes(const RehearsedStore& rehearsed, Json* request) {
  constexpr size_t kRounds = 2;
  const Json none;
  std::list<ObservedCall> calls;
  ResponseEvidence evidence;
  for (size_t i = 0; i < kRounds * rehearsed.serving.size(); ++i) {
    Node& node = *rehearsed.serving[i % rehearsed.serving.size()];
    const std::string key = Format("k{}", 100 + i);
    Node* const writer = co_await AwaitWriter(rehearsed, key);
    if (writer == nullptr) break;
    const size_t before = calls.size();
    rehearsed.store.responses()->of_answer = [&](const auto&, const RequestAnswer& answer) {
      if (answer.response.sense <= Response::kUntold)
        calls.push_back({node.name(), key, "", answer});
    };
    co_await CallOnStage(rehearsed, node, "delete", key, none);
    rehearsed.store.responses()->of_answer = nullptr;
    if (calls.size() == before) continue;
    const bool gone = co_await BecomesAbsent(rehearsed, *writer, key);
    (gone ? evidence.stored : evidence.never_seen).push_back(SeenIn(calls.back(), ""));
  }
  // Otherwise the rehearsal of the file says that no delete works.
  if (!evidence.stored.empty()) AddRulesOfWrite(evidence, SeenPlace(), request);
}

}  // namespace cleave
