// See settling.h. A few reads outside the history show when it is time to repeat all of them.
#include "harness/run/final/settling.h"

#include "harness/history/convergence.h"
#include "harness/history/settled_reads.h"
#include "harness/run/clients/answers.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

constexpr size_t kReadsOfSample = 3;
constexpr int64_t kTimeToReadMissed = 20 * kSecond, kLongestSettlingPause = kSecond;

struct OpenReads {
  std::vector<Op> reads;  // no node has answered them, or they have missed a write on some node
  bool answered = true;   // some node has answered each of them
};

asio::awaitable<OpenReads> StillMissing(const LastPhase& phase, std::vector<Node*> nodes,
                                        std::vector<Op> reads, Recorded recorded) {
  const NodeRequests answers =
      co_await phase.clients.AskEach(nodes, reads, kTimeToReadMissed, recorded);
  const auto name = [](const Op& read) { return DumpJson(read.key) + DumpJson(read.value); };
  std::map<std::string, bool> missed;
  for (const auto& [node, read, done] : answers) {
    missed[name(read)] |= phase.missed.Misses(EventOf(read, &done));
  }
  const bool answered = missed.size() == reads.size();
  std::erase_if(reads, [&](const Op& op) { return !missed.emplace(name(op), true).first->second; });
  co_return OpenReads{std::move(reads), answered};
}

}  // namespace

asio::awaitable<bool> AwaitMissedWrites(const LastPhase& phase, std::vector<Node*> nodes) {
  OpenReads open = {phase.missed.TakeReads()};
  const int64_t end = phase.runner.Now() + kLongestLag;
  int64_t pause = kSecond / 20;
  for (bool over = false; !over && !open.reads.empty() && !*phase.recovery.give_up;) {
    pause = std::min(2 * pause, kLongestSettlingPause);
    co_await Sleep(std::chrono::nanoseconds(std::min(pause, end - phase.runner.Now())));
    over = phase.runner.Now() >= end;
    std::vector<Op> sample = open.reads;
    sample.resize(over ? 0 : std::min(sample.size(), kReadsOfSample));
    const OpenReads of_sample = co_await StillMissing(phase, nodes, sample, Recorded::kNo);
    if (!of_sample.reads.empty()) continue;
    if (phase.missed.fresh_reads()) phase.runner.Mark(kSettledMark, Json::object());
    open = co_await StillMissing(phase, nodes, open.reads, Recorded::kYes);
  }
  phase.missed.TakeReads();  // These are its own.
  co_return open.answered;
}

}  // namespace cleave
