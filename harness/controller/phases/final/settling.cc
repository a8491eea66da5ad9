// See settling.h. A few reads outside the history show when it is time to repeat all of them.
#include "harness/controller/phases/final/settling.h"

#include <bit>
#include <ranges>

#include "harness/base/random.h"
#include "harness/history/convergence.h"
#include "harness/history/settled_reads.h"
#include "harness/run/clients/answers.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr size_t kReadsOfSample = 3;
constexpr int64_t kTimeToReadAgain = 20 * kSecond, kLongestSettlingPause = kSecond;
/// An answer of a user's function that keeps changing on all nodes has a clock or a counter in it.
constexpr int kRestlessRounds = 2;

std::string NameOfOpenRead(const OpenRead& read) {
  return NameOfCall(read.op.f, read.op.key, read.op.value);
}

void ReviewRead(const EndTable& table, const AgreementWait& wait,
                const std::vector<const NodeRequest*>& answers, OpenRead* read) {
  const auto before = std::exchange(read->digests, {});
  bool all_changed = !answers.empty();
  read->lacks = read->silent = nullptr;
  read->differs = false;
  for (const NodeRequest* one : answers) {
    Json answer = EventOf(one->op, &one->done).value;
    const int64_t digest = table.DigestOf(one->op, answer);
    read->differs |= !read->digests.empty() && read->digests.begin()->second != digest;
    read->digests[one->node] = digest;
    all_changed = all_changed && before.contains(one->node) && before.at(one->node) != digest;
    const bool shows = read->shows ? read->shows(answer) : !table.Misses(one->op, answer);
    if (shows) read->shown.insert(one->node);
    if (shows || read->lacks != nullptr) continue;
    read->lacks = one->node;
    read->answer = std::move(answer);
  }
  for (const Node* node : wait.nodes) {
    if (read->digests.contains(node) || read->shown.contains(node)) continue;
    if (wait.owing.contains(node)) read->silent = node;
  }
  read->answered = !answers.empty();
  read->restless_rounds = all_changed ? read->restless_rounds + 1 : 0;
}

}  // namespace

asio::awaitable<std::vector<OpenRead>> ReadAgain(const LastPhase& phase, const AgreementWait& wait,
                                                 std::vector<OpenRead> reads) {
  std::vector<Op> ops;
  for (const OpenRead& read : reads) {
    ops.push_back(read.op);
    ops.back().timeout = std::max(read.op.timeout, 2 * phase.calls.slowest_read());
  }
  const NodeRequests answers =
      co_await phase.clients.AskEach(wait.nodes, ops, kTimeToReadAgain, wait.recorded);
  std::map<std::string, std::vector<const NodeRequest*>> by_read;
  for (const NodeRequest& one : answers) {
    by_read[NameOfCall(one.op.f, one.op.key, one.op.value)].push_back(&one);
  }
  for (OpenRead& read : reads) {
    ReviewRead(phase.table, wait, by_read[NameOfOpenRead(read)], &read);
  }
  const bool opaque = phase.table.form() == DataForm::kOpaque;
  std::erase_if(reads, [&](const OpenRead& read) {
    if (opaque && read.restless_rounds >= kRestlessRounds) return true;
    return read.answered && !(read.differs && wait.must_agree) && read.lacks == nullptr &&
           read.silent == nullptr;
  });
  co_return reads;
}

asio::awaitable<std::vector<OpenRead>> AwaitAgreement(const LastPhase& phase,
                                                      const AgreementWait& wait,
                                                      std::vector<OpenRead> reads) {
  AgreementWait aside = wait;
  aside.recorded = Recorded::kNo;
  const int64_t begin = phase.runner.Now();
  int64_t pause = kSecond / 100;
  bool over = false;
  for (unsigned round = 1; !over && !reads.empty() && !*phase.recovery.give_up; ++round) {
    const bool equal = std::ranges::none_of(reads, &OpenRead::differs);
    const int64_t end = begin + (equal ? wait.patience_if_equal : wait.patience);
    pause = std::min(2 * pause, kLongestSettlingPause);
    co_await Sleep(std::chrono::nanoseconds(std::min(pause, end - phase.runner.Now())));
    over = phase.runner.Now() >= end;
    if (!over) {
      const auto sampled = static_cast<ptrdiff_t>(std::min(reads.size(), kReadsOfSample));
      std::vector<OpenRead> sample(reads.begin(), reads.begin() + sampled);
      // A store that throttles in a fixed rhythm must not refuse the same read in each round.
      Random(round).Shuffle(aside.nodes);
      Random(round).Shuffle(sample);
      sample = co_await ReadAgain(phase, aside, sample);
      const auto unanswered = [](const OpenRead& read) { return !read.answered || read.silent; };
      // A client may cling to its old connection, but a new one may be slow to start.
      if (std::has_single_bit(round) && std::ranges::any_of(sample, unanswered))
        phase.clients.Close();
      // No node owes an answer to a read that has left the sample. The others are replaced below.
      for (OpenRead& read : reads | std::views::take(sampled)) read.shown = wait.owing;
      for (const OpenRead& open : sample)
        *std::ranges::find(reads, NameOfOpenRead(open), NameOfOpenRead) = open;
      if (!sample.empty()) continue;
    }
    if (wait.recorded == Recorded::kYes) phase.runner.Mark(kSettledMark, Json::object());
    reads = co_await ReadAgain(phase, wait, reads);
  }
  co_return reads;
}

asio::awaitable<std::vector<OpenRead>> SettleFinalReads(const LastPhase& phase,
                                                        std::vector<Node*> nodes) {
  // The checker of a bank that may lag judges only the reads that follow the mark.
  const bool all = !phase.fresh_reads && phase.table.form() == DataForm::kBank;
  std::vector<OpenRead> reads;
  for (Op& read : phase.table.TakeOpenReads(all)) reads.push_back({std::move(read)});
  AgreementWait wait = {std::move(nodes)};
  const bool may_lag = !phase.fresh_reads || FirstFault::HasBegun();
  wait.patience = std::max(kLongestLag, may_lag ? phase.recovery.limit : 0);
  const bool fresh = phase.fresh_reads || phase.workload.target_reads_fresh;
  wait.patience_if_equal = fresh ? kLongestLag : wait.patience;
  reads = co_await AwaitAgreement(phase, wait, reads);
  phase.table.TakeOpenReads();  // These are its own.
  co_return reads;
}

}  // namespace cleave
