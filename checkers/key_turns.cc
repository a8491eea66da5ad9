// See key_turns.h.
#include "checkers/key_turns.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <thread>

#include "checkers/findings.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class KeyRounds {
 public:
  using Duration = Budget::Duration;

  KeyRounds(const Budget& budget, size_t threads,
            const std::function<KeyTurn::End(const KeyTurn&)>& judge)
      : judge_(judge),
        threads_(threads),
        budget_(budget.SharedBy(threads)),
        short_round_(std::min(kShortRound, budget.Left() / 4)) {}

  void Run(std::span<const size_t> keys) {
    for (const size_t key : keys) deferred_.push_back({key, {}});
    for (bool last = false; !last && !deferred_.empty();) {
      last = violated_;
      Round();
      if (!failures_.empty()) std::rethrow_exception(failures_.begin()->second);
      last = last || budget_.Over();
    }
  }

 private:
  /// The time that short turns may waste in a round. Turns that decide their key are free.
  static constexpr Duration kShortRound = std::chrono::seconds(2);
  static constexpr Duration kShortestTurn = std::chrono::milliseconds(5);
  /// A search begins anew in each turn. A large factor keeps the repeated work small.
  static constexpr int kGrowth = 8;

  struct Waiting {
    size_t key;
    Duration had;  // the length of its last turn
  };

  void Round() {
    round_ = std::exchange(deferred_, {});
    next_ = 0;
    unfinished_ = round_.size();
    spare_ = short_round_;
    std::vector<std::jthread> helpers;
    try {
      for (size_t t = 1; t < std::min(threads_, round_.size()); ++t) {
        helpers.emplace_back([this, t] { Work(t); });
      }
    } catch (const std::system_error&) {  // no memory for its stack: this thread does it all
    }
    Work(0);
  }

  void Work(size_t thread) {
    for (size_t i; (i = next_++) < round_.size();) {
      try {
        Turn(i, thread);
      } catch (...) {
        const std::lock_guard lock(mutex_);
        failures_[round_[i].key] = std::current_exception();
        next_ = round_.size();
      }
    }
  }

  void Turn(size_t i, size_t thread) {
    const bool brief = violated_ || (round_[i].had == Duration() && unfinished_ > threads_);
    const Duration length =
        brief ? std::max(spare_.load() / 4, kShortestTurn) : LongTurn(i, budget_.Left());
    const KeyTurn::End end =
        judge_({round_[i].key, thread, budget_.Within(length), brief ? nullptr : &violated_});
    if (end == KeyTurn::End::kViolation) violated_ = true;
    if (end != KeyTurn::End::kOutOfTime) {
      --unfinished_;
      return;
    }
    const std::lock_guard lock(mutex_);
    if (brief) spare_ = spare_.load() - length;
    deferred_.push_back({round_[i].key, length});
  }

  Duration LongTurn(size_t i, Duration left) const {
    const auto share = [&](size_t keys) {
      return left / static_cast<int64_t>((keys + threads_ - 1) / threads_);
    };
    if (unfinished_ <= threads_) return left;
    const Duration grown = kGrowth * round_[i].had;
    if (4 * grown < share(unfinished_)) return grown;
    // A further round would hardly be longer, so this one uses up the time.
    return std::max(share(round_.size() - i), 2 * round_[i].had);
  }

  const std::function<KeyTurn::End(const KeyTurn&)>& judge_;
  const size_t threads_;
  const Budget budget_;
  const Duration short_round_;
  std::vector<Waiting> round_;
  std::atomic<size_t> next_ = 0, unfinished_ = 0;
  std::atomic<bool> violated_ = false;
  std::mutex mutex_;  // guards changes of the members below
  std::atomic<Duration> spare_{};
  std::vector<Waiting> deferred_;
  std::map<size_t, std::exception_ptr> failures_;
};

}  // namespace

void TakeTurns(std::span<const size_t> keys, const Budget& budget, size_t threads,
               const std::function<KeyTurn::End(const KeyTurn&)>& judge) {
  KeyRounds(budget, threads, judge).Run(keys);
}

void ListUndecidedKeys(const History& history, std::span<const KeyId> keys, CheckResult* result) {
  if (keys.empty()) return;
  const auto name = [&](KeyId key) { return key == kNoKey ? kNull : history.keys()[key]; };
  Json& listed = result->data["undecided-keys"] = Json::array();
  for (const KeyId key : keys) ListValue(&listed, history.values(), name(key));
  if (result->verdict != Verdict::kInvalid) return;
  result->reason += Format("; key {}{} undecided", history.values().ToShortText(name(keys[0])),
                           keys.size() == 1 ? " is" : Format(" and {} more are", keys.size() - 1));
}

}  // namespace cleave
