// See kept_writes.h. The history lacks these reads, so this file decides what they show.
#include "harness/controller/phases/final/kept_writes.h"

#include <bit>

#include "harness/base/format.h"
#include "harness/controller/phases/final/settling.h"
#include "harness/history/convergence.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"
#include "harness/run/live/service_survey.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

constexpr char kMayRedeliver[] = "at-least-once";  // a promise: see checkers/promise.h

std::string WordsOfRead(const Op& read) {
  const Json& what = read.key.is_null() ? read.value : read.key;
  return Format("the {}{}", read.f, what.is_null() ? "" : " " + DumpJson(what));
}

void BlameReadBack(const LastPhase& phase, const std::vector<OpenRead>& open, Recovery* recovery) {
  const auto lacking = std::ranges::find_if(open, &OpenRead::lacks);
  const OpenRead& read = lacking == open.end() ? open.front() : *lacking;
  const std::string what = WordsOfRead(read.op);
  if (read.lacks != nullptr) {
    recovery->unwritable =
        Redact(Format("the store acknowledged a write that {} never showed ({} returned {})",
                      read.lacks->name(), what, Shortened(DumpJson(read.answer))));
  } else if (!read.answered) {
    recovery->unreadable = Redact(Format("no node answered {} after a write", what));
  } else {
    recovery->missing[read.silent->name()] = Redact(
        Format("{} did not answer {} after a write. {}", read.silent->name(), what,
               read.silent->Running() ? EndOfNewestLog(*read.silent) : DescribeNode(*read.silent)));
  }
  phase.ExcuseFailure(recovery);
}

/// Equal reads become one.
std::vector<OpenRead> OpenReadsOf(const std::vector<ShowingRead>& all) {
  std::vector<OpenRead> reads;
  for (const ShowingRead& one : all) {
    const auto same = [&one](const auto& f, const Json& value) {
      return f == one.f && value == one.value;
    };
    if (std::ranges::any_of(reads, [&](const OpenRead& r) { return same(r.op.f, r.op.value); }))
      continue;
    const auto shows = [&all, same](const Json& answer) {
      return std::ranges::all_of(all, [&](const ShowingRead& other) {
        return !same(other.f, other.value) || other.shows(answer);
      });
    };
    reads.push_back({MakeOp(one.f, one.value), shows});
  }
  return reads;
}

}  // namespace

KeptWrites::KeptWrites(const LastPhase& phase, const TestOptions& options, QueuedElements* queue,
                       std::set<const Node*> readers, LaterWrites later, std::string why_not)
    : phase_(phase),
      requests_(phase, options, queue),
      readers_(std::move(readers)),
      later_(later),
      may_redeliver_(options.consistency == kMayRedeliver || !phase.workload.follows_promise),
      why_not_(std::move(why_not)) {}

std::string KeptWrites::WhyNot() const {
  if (requests_.proof() != nullptr) return why_not_;
  const DataForm form = phase_.table.form();
  const bool reads = phase_.workload.file ? phase_.table.has_read() && !HasOwnFinalReads(form)
                                          : HasOwnFinalReads(form) || phase_.table.has_read();
  if (reads && form != DataForm::kOpaque && form != DataForm::kTable) return why_not_;
  return "no read is known to show them";
}

asio::awaitable<void> KeptWrites::Begin() {
  begin_ = phase_.runner.Now();
  phase_.table.BeginLastWrites(begin_, later_);
  requests_.queue().BeginLastWrites();
  const DataForm form = phase_.table.form();
  if (!WhyNot().empty() || (form != DataForm::kCounter && form != DataForm::kBank)) co_return;
  // Reads the counter first. Otherwise the adds of unknown outcome could hide a missing last add.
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
  const WriteProof* const proof = requests_.proof();
  if (proof != nullptr && proof->follow_up != nullptr) co_return co_await FollowUp(recovery);
  for (const auto& [node, op, done] : requests_.TakeUnproven()) {
    if (auto read = proof->read(op.value, done.value)) showing_.push_back(std::move(*read));
  }
  const int64_t patience = std::max(kLongestLag, phase_.recovery.Limit());
  const AgreementWait wait = {phase_.nodes, patience, patience, Recorded::kNo, readers_, false};
  std::vector<OpenRead> open = OpenReadsOf(showing_);
  for (Op& read : phase_.table.TakeReadsOfWrites()) open.push_back({std::move(read)});
  open = co_await ReadAgain(phase_, wait, open);
  open = co_await AwaitAgreement(phase_, wait, open);
  if (open.empty() || *phase_.recovery.give_up) co_return true;
  BlameReadBack(phase_, open, recovery);
  co_return false;
}

/// The checker finds a write that was not kept. Here it only matters that the calls get answers.
asio::awaitable<bool> KeptWrites::FollowUp(Recovery* recovery) {
  constexpr int kFewestAttempts = 3;
  const int64_t end = phase_.runner.Now() + phase_.recovery.Limit();
  const std::set<const Node*> all(phase_.nodes.begin(), phase_.nodes.end());
  const int nodes = static_cast<int>(all.size());
  NodeRequests open = requests_.TakeUnproven();
  for (NodeRequest& call : open) call.op.value = requests_.proof()->follow_up(call.op.value);
  for (int attempt = 0; !open.empty() && !*phase_.recovery.give_up;) {
    const auto first = open.end() - std::min<ptrdiff_t>(std::ssize(open), nodes);
    NodeRequests calls(first, open.end());
    open.erase(first, open.end());
    calls = co_await requests_.SendAll(calls, attempt);
    const auto served = [](const NodeRequest& call) {
      return AnsweredWrite(EventOf(call.op, &call.done));
    };
    attempt = std::erase_if(calls, served) > 0 ? 0 : attempt + 1;
    if (attempt >= std::max(kFewestAttempts, nodes) && phase_.runner.Now() >= end) {
      recovery->unwritable =
          Redact(Format("no node answered {} again ({})", WordsOfRead(calls[0].op),
                        ErrorInOneLine(EventOf(calls[0].op, &calls[0].done).error)));
      phase_.ExcuseFailure(recovery);
      co_return false;
    }
    for (NodeRequest& call : calls) {
      // Another node may lead by now.
      const auto place = std::ranges::find(phase_.nodes, call.node) - phase_.nodes.begin();
      if (attempt > 1) call.node = phase_.nodes[(place + 1) % nodes];
      open.push_back(std::move(call));
    }
    if (attempt > 1) co_await phase_.BeforeNextRound(all);
  }
  requests_.TakeUnproven();  // The last call has no later one that could prove it.
  co_return true;
}

asio::awaitable<void> KeptWrites::PassThroughQueue(Node& node, int64_t element,
                                                   Recovery* recovery) {
  if (phase_.table.form() != DataForm::kQueue || may_redeliver_ || phase_.workload.file) co_return;
  const Op enqueue = MakeOp("enqueue", element);
  co_await requests_.Send(node, enqueue, 1);
  co_await ReadBack(recovery);
}

asio::awaitable<bool> KeptWrites::TakeOutOfQueue(Recovery* recovery) {
  const int64_t end = phase_.runner.Now() + std::max(kLongestLag, phase_.recovery.Limit());
  const std::set<const Node*> all(phase_.nodes.begin(), phase_.nodes.end());
  const Op dequeue = MakeOp("dequeue");
  const QueuedElements& queue = requests_.queue();
  const auto repeats = [&] { return !may_redeliver_ && !queue.repeated().is_null(); };
  const auto waits = [&] {
    return !queue.awaited().empty() && queue.unknown_take() < begin_ && !repeats() &&
           !*phase_.recovery.give_up;
  };
  for (unsigned idle = 0; waits();) {
    bool took = false;
    for (Node* node : phase_.nodes) {
      if (!waits()) break;
      const Completion done = co_await requests_.Send(*node, dequeue, static_cast<int>(idle));
      took = took || done.outcome == Outcome::kOk;
    }
    if (!waits()) break;
    if (idle > 1 && phase_.runner.Now() >= end) {
      recovery->unwritable = Format("the queue acknowledged the element {}, which never came out",
                                    DumpJson(queue.awaited()[0]));
      if (queue.unknown_take() > 0)
        recovery->excuses.emplace_back("a dequeue of unknown outcome may have taken it");
      phase_.ExcuseFailure(recovery);
      co_return false;
    }
    if (took && phase_.runner.Now() < end) continue;
    // An idle client may have fetched the element in advance.
    if (std::has_single_bit(++idle)) phase_.clients.Close();
    co_await phase_.BeforeNextRound(all);
  }
  if (!repeats()) co_return true;
  recovery->unwritable =
      Format("the element {} came out of the queue once too often", DumpJson(queue.repeated()));
  co_return false;
}

}  // namespace cleave
