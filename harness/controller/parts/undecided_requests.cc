// Repeats each request with "retry" whose outcome is still unknown at the end, as its caller would.
// The history has no operation for that, because the request may take effect at any time anyway.
#include "harness/base/format.h"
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
  UndecidedRequests(const LiveRun& run, const WorkRules& rules)
      : run_(run), book_(rules.book), clock_(rules.clock) {}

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
    WaitClock::Wait wait = {.since = began, .progress = began, .patience = patience};
    for (WaitClock::Ending ending = WaitClock::kNotYet;
         clients->Undecided() > 0 && !*last.recovery.give_up;) {
      waits_for_ = Format("the end of {}", CountOf(clients->Undecided(), "request"));
      const std::string answer = co_await clients->RepeatOne(shows);
      const int64_t now = last.runner.Now();
      if (answer.empty()) {
        wait.progress = now;
        ending = WaitClock::kNotYet;
      } else if (ending == WaitClock::kNotYet) {
        co_await last.BeforeNextRound(nodes);
        ending = co_await LetTimePass(last, wait);
      } else {
        Json value = {{"waited-ms", (now - began) / kMillisecond},
                      {"requests", clients->Undecided()},
                      {"answer", Redact(answer)}};
        if (ending == WaitClock::kUnproven) value["doubt"] = clock_->WhyUnproven();
        run_.setup.mark(kWorkStoppedMark, std::move(value));
        break;
      }
    }
    waits_for_.clear();
  }

  std::string WaitsFor() const override { return waits_for_; }

 private:
  /// Each request goes at the normal rate, or it could outlast a lease. Between two of them, the
  /// nodes wait many times as long as they have until then.
  asio::awaitable<WaitClock::Ending> LetTimePass(const LastPhase& last, WaitClock::Wait wait) {
    constexpr int64_t kGrowth = 16, kFirstRequests = 3 * kSecond;
    int64_t now = last.runner.Now();
    if (!clock_) {
      co_return now - wait.progress < wait.patience ? WaitClock::kNotYet : WaitClock::kOver;
    }
    const bool hurries = clock_->can_hurry() && now - wait.progress > kFirstRequests;
    const int64_t until = hurries ? kGrowth * clock_->NodesTimeSince(wait.progress, now) : 0;
    WaitClock::Ending ending = clock_->Await(wait, now);
    while (ending == WaitClock::kNotYet && clock_->NodesTimeSince(wait.progress, now) < until &&
           !*last.recovery.give_up) {
      co_await Sleep(std::chrono::milliseconds(20));
      now = last.runner.Now();
      ending = clock_->Await(wait, now);
    }
    clock_->Rest(now);
    co_return ending;
  }

  const LiveRun& run_;
  const std::shared_ptr<const WorkBook> book_;  // may be nullptr
  const std::shared_ptr<WaitClock> clock_;      // then too
  std::string waits_for_;
  bool stopped_ = false;
};

}  // namespace

void SetUpUndecidedRequests(const LiveRun& run) {
  if (run.setup.target.described_store() == nullptr) return;
  const WorkRules rules = RulesOfWork(run);
  run.setup.parts.push_back(std::make_shared<UndecidedRequests>(run, rules));
}

}  // namespace cleave
