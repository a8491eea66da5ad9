// See last_requests.h.
#include "harness/controller/phases/final/last_requests.h"

#include "harness/history/convergence.h"
#include "harness/run/clients/answers.h"
#include "harness/run/live/service_survey.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

/// The pauses between the repetitions double. Their sum grows by one step with each attempt, so
/// that it eventually outlasts a store's rate limit.
constexpr int kRepetitions = 10, kMostSteps = 8, kStepsOfRecoveryTime = 40;
constexpr int64_t kLongestStep = 250 * kMillisecond;

bool IsServed(const NodeRequest* write) { return AnsweredWrite(EventOf(write->op, &write->done)); }

bool HasNoAnswer(const NodeRequest* write) {
  return write->done.outcome == Outcome::kInfo || write->done.error == "timeout";
}

/// It is shared, because a caller that is cancelled leaves its requests running.
struct SentWrite {
  NodeRequest request;
  bool reads_first;
  Recorded recorded;
  Op meant = request.op;  // for the table
};

asio::awaitable<void> CompleteWrite(NodeClients& clients, std::shared_ptr<SentWrite> write) {
  auto& [node, op, done] = write->request;
  // The node's pool gives the second request to the client that has just returned.
  if (write->reads_first) {
    const Op read = MakeOp("read", nullptr, op.key);
    const Completion seen = co_await clients.Ask(*node, read);
    if (seen.outcome == Outcome::kOk)
      write->meant = MakeOp("cas", Json::array({EventOf(read, &seen).value, nullptr}), op.key);
  }
  done = co_await clients.Ask(*node, op, write->recorded);
}

}  // namespace

LastRequests::LastRequests(const LastPhase& phase, const TestOptions& options,
                           QueuedElements* queue)
    : phase_(phase),
      queue_(*queue),
      // The check of a user's file does not expect further operations.
      proof_(phase.workload.file ? nullptr : FindWriteProof(phase.workload.interface)),
      deletes_knowingly_(options.consistency == kEventual),
      random_(Random::For(options.seed, "last writes")) {}

void LastRequests::Take(const Event& event) {
  phase_.table.Take(event, true);
  queue_.Take(event);
}

asio::awaitable<void> LastRequests::SendOnce(std::vector<NodeRequest*> writes) {
  const size_t at_once = phase_.places.WithoutThread().empty() ? writes.size() : 1;
  const Recorded recorded = proof_ && proof_->follow_up ? Recorded::kYes : Recorded::kNo;
  for (size_t first = 0; first < writes.size(); first += at_once) {
    const int64_t called = phase_.runner.Now();
    std::vector<std::shared_ptr<SentWrite>> sent;
    std::vector<asio::awaitable<void>> work;
    for (const NodeRequest* write : std::span(writes).subspan(first, at_once)) {
      const bool reads_first = deletes_knowingly_ && write->op.f == "delete";
      sent.push_back(std::make_shared<SentWrite>(SentWrite{*write, reads_first, recorded}));
      work.push_back(CompleteWrite(phase_.clients, sent.back()));
    }
    co_await AwaitAll(std::move(work));
    for (size_t i = 0; i < at_once; ++i) {
      const NodeRequest& write = *writes[first + i] = std::move(sent[i]->request);
      Event event = EventOf(write.op, &write.done);
      event.time = phase_.runner.Now();
      phase_.table.Take(sent[i]->meant, event, called);
      queue_.Take(EventOf(write.op, nullptr));
      queue_.Take(event);
      if (proof_ != nullptr && event.type == EventType::kOk) unproven_.push_back(write);
    }
  }
}

asio::awaitable<NodeRequests> LastRequests::SendAll(NodeRequests writes, int attempt) {
  std::vector<NodeRequest*> open;
  for (NodeRequest& write : writes) open.push_back(&write);
  const int64_t step = std::min(kLongestStep, phase_.recovery.limit / kStepsOfRecoveryTime);
  int64_t pause = step * std::min(attempt, kMostSteps) >> kRepetitions;
  // A request that hangs costs its whole timeout, so it is repeated only in every second attempt.
  // That keeps the attempts from falling into step with a store that throttles.
  int waits = attempt % 2;
  // A call without an answer has ended its client, and the next client does not hold its lock.
  if (DataTypeNamed(phase_.workload.interface).clients_keep_state) waits = 0;
  for (int left = attempt == 0 ? 0 : kRepetitions; !open.empty(); --left, pause *= 2) {
    if (attempt > 0) random_.Shuffle(open);
    co_await SendOnce(open);
    if (left == 0 || std::ranges::any_of(open, IsServed) || *phase_.recovery.give_up) break;
    if (std::ranges::any_of(open, HasNoAnswer) && waits-- <= 0) std::erase_if(open, HasNoAnswer);
    co_await Sleep(std::chrono::nanoseconds(pause));
  }
  co_return writes;
}

asio::awaitable<Completion> LastRequests::Send(Node& node, Op op, int attempt) {
  NodeRequests one(1, NodeRequest{&node, std::move(op)});
  one = co_await SendAll(one, attempt);
  co_return one.front().done;
}

}  // namespace cleave
