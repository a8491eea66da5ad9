// See recovery_write.h. The user's commands must not see the write. In SQL it has a table of its
// own, which is dropped again. Any other write stays, so it comes after the last --check.
#include "harness/controller/driver/recovery_write.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/sleep.h"
#include "targets/described/borrowed/sql_login.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kTimeForOwnWrite{10}, kTimeForFirstTry{5};

asio::awaitable<void> WriteIntoOwnTable(StoreUrl url) {
  const auto session = co_await LogInToBorrowedSql(std::move(url));
  co_await session->Run("DROP TABLE IF EXISTS cleave_recovery");
  co_await session->Run("CREATE TABLE cleave_recovery (n INT PRIMARY KEY)");
  co_await session->Run("INSERT INTO cleave_recovery VALUES (1)");
  co_await session->Run("DROP TABLE cleave_recovery");
}

const Offer* OfferForWrites(const TargetInfo& target, const std::string& interface) {
  const auto offer = std::ranges::find(target.offers, interface, &Offer::interface);
  return offer == target.offers.end() || !offer->refusal.empty() ? nullptr : &*offer;
}

/// Those of a built-in workload on this data type; nullptr if the store has no client for any.
decltype(Workload::write_again) WritesOfOffer(const Offer* offer) {
  for (const WorkloadInfo& info : Workloads()) {
    if (offer == nullptr) break;
    const Workload workload = info.make({});
    if (workload.interface != offer->interface || !workload.write_again || workload.calls) continue;
    if (std::ranges::contains(offer->functions, workload.write_again(0).front().f))
      return workload.write_again;
  }
  return nullptr;
}

class RecoveryWrite : public RunPart {
 public:
  explicit RecoveryWrite(const LiveRun& run)
      : setup_(run.setup),
        offer_(OfferForWrites(*run.plan.target, setup_.workload.interface)),
        writes_(WritesOfOffer(offer_)),
        clients_({.open = std::bind_front(&Target::Open, &setup_.target),
                  .timeout = std::chrono::nanoseconds(kTimeForOwnWrite).count()}) {}

  /// A client that does not work on the healthy store can show nothing.
  asio::awaitable<void> BeforeClients() override {
    const std::string url = setup_.target.Access(*NodesWithClients(setup_).front())["URL"];
    sql_ = url.starts_with("postgres") || url.starts_with("mysql:");
    usable_ = setup_.nemesis_generator && (sql_ || writes_);
    tried_ = usable_ && (sql_ || std::ranges::contains(offer_->functions, "read"));
    const bool never = false;
    if (tried_) {
      const std::string error = co_await TryFor(kTimeForFirstTry, /*writes=*/false, &never);
      usable_ = error.empty();
    }
    clients_.Close();
  }

  asio::awaitable<void> AtRest(const LastPhase& last, Rest rest, TestOutcome* outcome) override {
    Recovery& recovery = outcome->recovery;
    // The audit's restart could mend a store that is stuck, so the first write comes before it.
    const bool early = sql_ || setup_.options.check.empty();
    const bool due = rest == kBeforeLastWrites ? early : !early || last.restarted;
    if (due && usable_ && FirstFault::HasBegun() && !violated_ && !outcome->interrupted &&
        last.recovery.limit > 0 && recovery.missing.empty() && recovery.unwritable.empty()) {
      co_await Write(last, &recovery);
    }
    if (!written_) co_return;
    std::erase_if(recovery.left_out, [](const Unchecked& gap) { return gap.subject == "writes"; });
  }

  bool AtViolation(const std::string&) override {
    violated_ = true;
    return false;
  }

  void BeforeStop() override { clients_.Close(); }
  std::string WaitsFor() const override { return waits_ ? "the store to take a write" : ""; }

 private:
  asio::awaitable<void> Write(const LastPhase& last, Recovery* recovery) {
    waits_ = true;
    const std::string error = co_await TryFor(std::chrono::nanoseconds(last.recovery.limit),
                                              /*writes=*/true, last.recovery.give_up);
    waits_ = false;
    written_ = error.empty();
    if (written_ || *last.recovery.give_up) co_return;
    recovery->unwritable =
        Format("no node took a write of Cleave's own client ({})", Redact(error));
    last.ExcuseFailure(recovery);
    if (!tried_) recovery->excuses.emplace_back("that client was not tried before the faults");
  }

  /// Asks each node in turn, because only the leader may serve. Returns the last error, or "".
  asio::awaitable<std::string> TryFor(std::chrono::nanoseconds time, bool writes,
                                      const bool* give_up) {
    for (const auto end = std::chrono::steady_clock::now() + time;;) {
      std::string error;
      for (Node* node : NodesWithClients(setup_)) {
        error = co_await Try(*node, writes);
        if (error.empty() || *give_up) co_return error;
      }
      if (std::chrono::steady_clock::now() > end) co_return error;
      co_await Sleep(std::chrono::milliseconds(200));
    }
  }

  asio::awaitable<std::string> Try(Node& node, bool writes) {
    try {
      if (sql_) {
        const StoreUrl url = ParseStoreUrls(setup_.target.Access(node).at("URL")).front();
        co_await FinishWithin(kTimeForOwnWrite, WriteIntoOwnTable(url));
        co_return "";
      }
      const Op write = writes_(number_++).front();
      const Completion done =
          co_await clients_.Ask(node, writes ? write : MakeOp("read", nullptr, write.key));
      if (done.outcome == Outcome::kOk) co_return "";
      co_return done.error + (done.text.empty() ? "" : ": " + done.text);
    } catch (const std::exception& error) {
      co_return error.what();
    }
  }

  TestSetup& setup_;
  const Offer* const offer_;
  const decltype(Workload::write_again) writes_;
  NodeClients clients_;
  int64_t number_ = 2'000'000'000;  // A user's keys are unlikely to be so large.
  bool sql_ = false, usable_ = false, tried_ = false;
  bool violated_ = false, waits_ = false, written_ = false;
};

}  // namespace

/// The user has not agreed to such a write on a store that was running before.
void SetUpRecoveryWrite(const LiveRun& run) {
  if (!run.plan.options.running) run.setup.parts.push_back(std::make_shared<RecoveryWrite>(run));
}

}  // namespace cleave
