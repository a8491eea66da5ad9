// Finds a store that stays slow after its faults: see health.h. A stretch is a time without faults.
// From some fault to the end of the run, nearly every answer in every stretch must be slow. A busy
// machine slows only some answers, and does not begin with a fault.
#include <algorithm>
#include <map>

#include "checkers/health/health.h"
#include "checkers/run/service_times.h"
#include "harness/base/format.h"
#include "harness/base/percentile.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr double kSlowFactor = 10;                             // times the upper quartile before
constexpr double kLeastSlow = 50e6, kLeastSlowPerLoad = 25e6;  // nanoseconds
constexpr int64_t kLeastSlowTime = 2'000'000'000;
constexpr size_t kLeastUsualAnswers = 5, kMostSlowAnswersKept = 10'000;

struct FaultedTime {
  int64_t begin, end;
};

/// The times in which any fault was in force, in order.
std::vector<FaultedTime> FaultedTimes(const History& history) {
  std::vector<FaultedTime> times;
  for (const FaultSpan& span : history.course().faults) {
    if (span.refused || span.asked.time == kNoTime) continue;
    const int64_t end = span.healed.time == kNoTime ? kNotInTheRun : span.healed.time;
    if (times.empty() || times.back().end < span.asked.time)
      times.push_back({span.asked.time, end});
    times.back().end = std::max(times.back().end, end);
  }
  return times;
}

/// Threads for each core, and at least 1.
double MeanLoad(std::span<const ResourceSample> samples, int64_t begin, int64_t end) {
  double sum = 0, count = 0;
  for (const ResourceSample& sample : samples) {
    if (sample.ms < begin / 1'000'000 || sample.ms > end / 1'000'000) continue;
    sum += static_cast<double>(sample.load) / 100;
    ++count;
  }
  return std::max(1.0, sum / std::max(1.0, count));
}

size_t SizeOfAnswer(const History& history, const Operation& op) {
  return history.values().IsList(op.output) ? history.values().Elements(op.output).size() : 0;
}

/// The answers of a function before the first fault.
struct UsualAnswers {
  std::vector<int64_t> latencies;
  size_t largest = 0;
  int64_t median = 0;
  double slow = 0;  // from this latency on
};

/// The answers of the store, a node or a function, from the end of the run backwards.
class SlowTail {
 public:
  void Take(size_t stretch, Times times, const UsualAnswers& usual) {
    if (stretch != stretch_) Close();
    stretch_ = stretch;
    const bool slow = static_cast<double>(times.ret - times.call) >= usual.slow;
    ended_ = ended_ || (!slow && after_.empty());  // The last answer is fast again.
    if (ended_) return;
    ++now_.answers;
    if (!slow) return;
    ++now_.slow;
    now_.end = std::max(now_.end, times.ret);
    if (times.ret <= now_.begin) {
      ++now_.in_turn;
      now_.begin = times.call;
    }
    if (after_.size() == kMostSlowAnswersKept) return;
    after_.push_back(times.ret - times.call);
    before_.push_back(usual.median);
  }

  /// "" if it did not stay slow.
  std::string Words() {
    Close();
    if (in_turn_ < 3 || time_ < kLeastSlowTime) return "";
    after_.resize(kept_);
    before_.resize(kept_);
    return Format(" stayed slow after the faults. The median latency rose from {} to {}.",
                  Duration(Percentile(&before_, 500)), Duration(Percentile(&after_, 500)));
  }

 private:
  void Close() {
    ended_ = ended_ || 10 * now_.slow < 9 * now_.answers;
    if (!ended_ && now_.slow > 0) {
      in_turn_ += now_.in_turn - 1;  // The first answers may have waited for an election.
      time_ += now_.end - now_.begin;
      kept_ = after_.size();
    }
    now_ = {};
  }

  struct Stretch {
    int64_t answers = 0, slow = 0, in_turn = 0;
    int64_t begin = INT64_MAX, end = INT64_MIN;
  };

  Stretch now_;
  size_t stretch_ = 0, kept_ = 0;
  bool ended_ = false;
  int64_t in_turn_ = 0, time_ = 0;  // slow answers one after the other, and how long that went on
  std::vector<int64_t> before_, after_;
};

/// An acquire waits for other clients, so its latency says nothing about the store.
bool ShowsSpeed(const Operation& op, Times times) {
  return IsAnswer(op) && op.function != kAcquire && times.call >= 0 && times.ret >= times.call;
}

std::map<FunctionId, UsualAnswers> AnswersBefore(const History& history, int64_t time) {
  std::map<FunctionId, UsualAnswers> functions;
  for (size_t i = 0; i < history.operations().size() && history.times()[i].call < time; ++i) {
    const Operation& op = history.operations()[i];
    const Times times = history.times()[i];
    if (!ShowsSpeed(op, times) || times.ret >= time) continue;
    UsualAnswers& usual = functions[op.function];
    usual.latencies.push_back(times.ret - times.call);
    usual.largest = std::max(usual.largest, SizeOfAnswer(history, op));
  }
  std::erase_if(functions, [](auto& f) { return f.second.latencies.size() < kLeastUsualAnswers; });
  return functions;
}

}  // namespace

std::vector<HealthWarning> FindSlowdown(const History& history,
                                        std::span<const ResourceSample> samples) {
  const std::vector<FaultedTime> faulted = FaultedTimes(history);
  if (faulted.empty()) return {};
  std::map<FunctionId, UsualAnswers> functions = AnswersBefore(history, faulted.front().begin);
  const double load = MeanLoad(samples, faulted.back().begin, kNotInTheRun);
  const double busier = std::max(1.0, load / MeanLoad(samples, 0, faulted.front().begin));
  for (auto& [function, usual] : functions) {
    usual.median = Percentile(&usual.latencies, 500);
    const auto quartile = static_cast<double>(Percentile(&usual.latencies, 750));
    usual.slow = std::max({kSlowFactor * busier * quartile, kLeastSlow, kLeastSlowPerLoad * load});
  }
  SlowTail store;
  std::map<uint16_t, SlowTail> by_node, by_function;
  size_t stretch = faulted.size();  // how many of `faulted` lie before it
  for (size_t i = history.operations().size(); i-- > 0;) {
    const Operation& op = history.operations()[i];
    const Times times = history.times()[i];
    const auto usual = functions.find(op.function);
    if (!ShowsSpeed(op, times) || usual == functions.end()) continue;
    while (stretch > 0 && times.call < faulted[stretch - 1].end) --stretch;
    if (stretch == 0) break;
    if (stretch < faulted.size() && times.ret >= faulted[stretch].begin) continue;
    // A read of a set that has grown may take longer.
    if (SizeOfAnswer(history, op) > 4 * usual->second.largest + 1000) continue;
    for (SlowTail* tail : {&store, &by_node[history.nodes()[i]], &by_function[op.function]}) {
      tail->Take(stretch, times, usual->second);
    }
  }
  std::vector<std::pair<std::string, SlowTail*>> tails = {{"The store", &store}};
  for (auto& [node, tail] : by_node) {
    if (node != 0) tails.emplace_back(Format("Node {}", history.node_names()[node]), &tail);
  }
  for (auto& [f, tail] : by_function)
    tails.emplace_back(Format("Each {}", history.FunctionName(f)), &tail);
  for (const auto& [who, tail] : tails) {
    if (const std::string words = tail->Words(); !words.empty()) return {{"slow", who + words}};
  }
  return {};
}

}  // namespace cleave
