// A response is sorted by what a read shows afterwards, and never by its words.
#include "harness/commands/init/learn/cas.h"

#include <list>

#include "harness/base/format.h"
#include "harness/commands/init/learn/experiment.h"
#include "harness/commands/init/learn/rules.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

Json RuleOfNoResponse() { return {{"match", R"(a\bb)"}, {"means", "mismatch"}}; }

Json& CasOf(Draft* draft) { return draft->json["client"]["register"]["cas"]; }

asio::awaitable<bool> ComesToShow(const RehearsedStore& rehearsed, Node& node, std::string key,
                                  Json value) {
  const Json none;
  for (std::chrono::milliseconds pause(25); pause < std::chrono::seconds(1); pause *= 2) {
    const Completion read = co_await CallOnStage(rehearsed, node, "read", key, none);
    if (read.outcome == Outcome::kOk && read.value == value) co_return true;
    co_await Sleep(pause);
  }
  co_return false;
}

}  // namespace

void DraftCas(const std::string& line, Draft* draft) {
  draft->placeholders = {"old", "new"};
  Json request = DraftRequest(line, draft);
  draft->placeholders.clear();
  request["answers"].push_back(RuleOfNoResponse());
  CasOf(draft) = std::move(request);
}

asio::awaitable<void> LearnCas(const RehearsedStore& rehearsed, Draft* draft) {
  constexpr size_t kRounds = 3;
  std::list<ObservedCall> calls;
  ResponseEvidence evidence;
  for (size_t i = 0; i < kRounds * rehearsed.serving.size(); ++i) {
    const std::string key = Format("k{}", 200 + i), absent = Format("k{}", 3000 + i);
    Node* const writer = co_await AwaitWriter(rehearsed, key);
    if (writer == nullptr) break;
    // Each round meets another value, so that no rule depends on the one that a refusal quotes.
    const auto step = static_cast<int64_t>(7 * i);
    const int64_t met = 5'820'311 + step, wrong = 460'219 + step, next = 91'730'283 + step;
    Node& node = *rehearsed.serving[i % rehearsed.serving.size()];
    const std::pair<std::string, Json> trials[] = {{key, Json::array({kValueOfWriter, met})},
                                                   {key, Json::array({wrong, next})},
                                                   {absent, Json::array({wrong, next})}};
    SeenResponses seen;
    for (const auto& trial : trials) {
      rehearsed.store.responses()->of_answer = [&](const auto&, const RequestAnswer& answer) {
        calls.push_back({node.name(), trial.first, "", answer});
        seen.push_back(SeenIn(calls.back(), DumpJson(met)));
      };
      co_await CallOnStage(rehearsed, node, "cas", trial.first, trial.second);
      rehearsed.store.responses()->of_answer = nullptr;
    }
    // A follower may refuse all three, which says nothing about a mismatch.
    const Json value = met;
    const bool set = co_await ComesToShow(rehearsed, *writer, key, value);
    if (!set || seen.size() != std::size(trials)) continue;
    evidence.stored.push_back(seen[0]);
    evidence.never_seen.push_back(seen[1]);
    evidence.absences.push_back(seen[2]);
  }
  Json request = CasOf(draft);
  request.erase("answers");
  if (evidence.stored.size() > 1 && AddRulesOfCas(evidence, &request)) CasOf(draft) = request;
}

void DropUnlearntCas(Draft* draft) {
  if (CasOf(draft)["answers"].back() != RuleOfNoResponse()) return;
  draft->json["client"]["register"].erase("cas");
  draft->Note(
      "--cas set no value, set one after a wrong {old}, or got the same response either way. So "
      R"(the file has no "cas".)");
}

}  // namespace cleave
