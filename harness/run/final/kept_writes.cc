// See kept_writes.h. The history lacks these reads, so this file decides what they show.
#include "harness/run/final/kept_writes.h"

#include <bit>

#include "harness/history/convergence.h"
#include "harness/run/clients/answers.h"
#include "harness/run/final/settling.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

std::string WordsOfRead(const Op& read) {
  const Json& what = read.key.is_null() ? read.value : read.key;
  return "the " + read.f + (what.is_null() ? "" : " " + DumpJson(what));
}

void BlameReadBack(const LastPhase& phase, const std::vector<OpenRead>& open, Recovery* recovery) {
  const auto lacking = std::ranges::find_if(open, &OpenRead::lacks);
  const OpenRead& read = lacking == open.end() ? open.front() : *lacking;
  const std::string what = WordsOfRead(read.op);
  if (read.lacks != nullptr) {
    recovery->unwritable =
        Redact("the store acknowledged a write that " + read.lacks->name() + " never showed (" +
               what + " returned " + Shortened(DumpJson(read.answer)) + ")");
  } else if (!read.answered) {
    recovery->unreadable = Redact("no node answered " + what + " after a write");
  } else {
    recovery->missing[read.silent->name()] = Redact(
        read.silent->name() + " did not answer " + what + " after a write. " +
        (read.silent->Running() ? EndOfNewestLog(*read.silent) : DescribeNode(*read.silent)));
  }
  phase.ExcuseFailure(recovery);
}

}  // namespace

std::string KeptWrites::WhyNot() const {
  const DataForm form = phase_.table.form();
  const bool reads = phase_.workload.file ? phase_.table.has_read() && !HasOwnFinalReads(form)
                                          : HasOwnFinalReads(form) || phase_.table.has_read();
  if (reads && form != DataForm::kOpaque && form != DataForm::kTable) return why_not_;
  return "no read is known to show them";
}

asio::awaitable<void> KeptWrites::Begin() {
  begin_ = phase_.runner.Now();
  phase_.table.BeginLastWrites(begin_, later_);
  const DataForm form = phase_.table.form();
  if (!WhyNot().empty() || (form != DataForm::kCounter && form != DataForm::kBank)) co_return;
  // Among the amounts of unknown outcome, a missing one would not show.
  const std::vector<Op> read(1, MakeOp("read"));
  const NodeRequests answers =
      co_await phase_.clients.AskEach(phase_.nodes, read, phase_.recovery.limit + kLongestLag);
  const auto differ = [](const auto& a, const auto& b) { return a.done.value != b.done.value; };
  if (answers.empty() || std::ranges::adjacent_find(answers, differ) != answers.end()) co_return;
  phase_.table.Rest(read[0], answers[0].done.value);
}

asio::awaitable<bool> KeptWrites::ReadBack(Recovery* recovery) {
  if (!WhyNot().empty()) co_return true;
  if (phase_.table.form() == DataForm::kQueue) co_return co_await TakeOutOfQueue(recovery);
  const int64_t patience = std::max(kLongestLag, phase_.recovery.Limit());
  const AgreementWait wait = {phase_.nodes, patience, patience, Recorded::kNo, readers_, false};
  std::vector<OpenRead> open;
  for (Op& read : phase_.table.TakeReadsOfWrites()) open.push_back({std::move(read)});
  open = co_await ReadAgain(phase_, wait, open);
  open = co_await AwaitAgreement(phase_, wait, open);
  if (open.empty() || *phase_.recovery.give_up) co_return true;
  BlameReadBack(phase_, open, recovery);
  co_return false;
}

asio::awaitable<bool> KeptWrites::TakeOutOfQueue(Recovery* recovery) {
  const int64_t end = phase_.runner.Now() + std::max(kLongestLag, phase_.recovery.Limit());
  const std::set<const Node*> all(phase_.nodes.begin(), phase_.nodes.end());
  const Op dequeue = MakeOp("dequeue");
  EndTable& table = phase_.table;
  for (unsigned idle = 0; !table.queued().empty() && !*phase_.recovery.give_up;) {
    bool took = false;
    for (Node* node : phase_.nodes) {
      if (table.queued().empty() || table.unknown_take() >= begin_) co_return true;
      const Completion done = co_await phase_.Write(*node, dequeue);
      took = took || done.outcome == Outcome::kOk;
    }
    if (table.queued().empty()) break;
    if (idle > 1 && phase_.runner.Now() >= end) {
      recovery->unwritable = "the queue acknowledged the element " + DumpJson(table.queued()[0]) +
                             ", which never came out";
      if (table.unknown_take() > 0)
        recovery->excuses.emplace_back("a dequeue of unknown outcome may have taken it");
      phase_.ExcuseFailure(recovery);
      co_return false;
    }
    if (took && phase_.runner.Now() < end) continue;
    // An idle client may have fetched the element in advance.
    if (std::has_single_bit(++idle)) phase_.clients.Close();
    co_await phase_.BeforeNextRound(all);
  }
  co_return true;
}

}  // namespace cleave
