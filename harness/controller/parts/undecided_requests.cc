// Repeats each request with "retry" whose outcome is still unknown at the end, as its caller would.
// The history has no operation for that, because the request may take effect at any time anyway.
#include "harness/controller/parts/work_watch.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/sleep.h"
#include "targets/described/requests/table_client.h"
#include "targets/described/running.h"

namespace cleave {
namespace {

class UndecidedRequests : public RunPart {
 public:
  UndecidedRequests(const LiveRun& run, std::shared_ptr<const WorkBook> book)
      : run_(run), book_(std::move(book)) {}

  void TakeMark(const Event& event) override { stopped_ |= event.f == kWorkStoppedMark; }
  void AfterRecovery(bool all_ready) override { stopped_ |= !all_ready; }

  asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
    const TableClients* const clients = run_.setup.target.described_store()->retrying_clients();
    if (clients == nullptr || stopped_ || last.recovery.limit == 0) co_return;
    if (!last.recovery.unhealed.empty()) co_return;
    std::function<bool(const Json&)> shows;
    if (book_ && book_->has_effects())
      shows = [this](const Json& job) { return book_->HasRun(job); };
    const int64_t began = last.runner.Now();
    const int64_t patience = std::max(last.recovery.limit, 2 * run_.plan.target->traits.lease);
    const std::set<const Node*> nodes(last.nodes.begin(), last.nodes.end());
    for (int64_t progress = began; clients->Undecided() > 0 && !*last.recovery.give_up;) {
      waits_for_ = "the end of " + CountOf(clients->Undecided(), "request");
      const std::string answer = co_await clients->RepeatOne(shows);
      const int64_t now = last.runner.Now();
      if (answer.empty()) {
        progress = now;
      } else if (now - progress < patience) {
        co_await last.BeforeNextRound(nodes);
      } else {
        run_.setup.mark(kWorkStoppedMark, {{"waited-ms", (now - began) / kMillisecond},
                                           {"requests", clients->Undecided()},
                                           {"answer", Redact(answer)}});
        break;
      }
    }
    waits_for_.clear();
  }

  std::string WaitsFor() const override { return waits_for_; }

 private:
  const LiveRun& run_;
  const std::shared_ptr<const WorkBook> book_;  // may be nullptr
  std::string waits_for_;
  bool stopped_ = false;
};

}  // namespace

void SetUpUndecidedRequests(const LiveRun& run) {
  if (run.setup.target.described_store() == nullptr) return;
  const WorkRules rules = RulesOfWork(run);
  run.setup.parts.push_back(std::make_shared<UndecidedRequests>(run, rules.book));
}

}  // namespace cleave
