// See level_history.h.
#include "checkers/testing/level_history.h"

#include <algorithm>
#include <numeric>

namespace cleave {
namespace {

class LevelDice {
 public:
  explicit LevelDice(TestRandom* random) : random_(random) {}

  LevelHistory Make() {
    Schedule();
    Programs();
    std::vector<int> commits(h_.size());
    std::iota(commits.begin(), commits.end(), 0);
    for (int swaps = Below(3); swaps > 0; --swaps) Swap(&commits);
    const bool dirty = Below(6) == 0;
    for (int key = 0; key < kLevelKeys; ++key) Install(key, commits, dirty);
    const int style = Below(4);
    for (int rank = 0; rank < std::ssize(h_); ++rank) Answer(commits[rank], rank, style, dirty);
    return h_;
  }

 private:
  struct Installed {
    int value, rank;  // rank: of its transaction among the commits
  };

  int Below(size_t bound) { return static_cast<int>(random_->Below(static_cast<uint32_t>(bound))); }
  template <class T>
  void Swap(std::vector<T>* all) {
    const int a = Below(all->size()), b = Below(all->size());
    if (!all->empty()) std::swap((*all)[a], (*all)[b]);
  }

  void Schedule() {
    const int size = std::min(2 + Below(5), kLevelTransactions);
    std::vector<int> open(2 + Below(4), -1), process(open.size());
    std::iota(process.begin(), process.end(), 0);
    for (int now = 0; now < 2 * size;) {
      const int thread = Below(open.size());
      if (open[thread] >= 0) {
        LevelTransaction& txn = h_[open[thread]];
        const int luck = Below(16);
        txn.outcome = luck == 0 ? Outcome::kFail : luck == 1 ? Outcome::kInfo : Outcome::kOk;
        txn.ret = now++;
        if (txn.outcome == Outcome::kInfo) process[thread] += 10;
        open[thread] = -1;
      } else if (std::ssize(h_) < size) {
        open[thread] = static_cast<int>(h_.size());
        h_.push_back({process[thread], now++, 0, Outcome::kOk, {}});
      }
    }
  }

  void Programs() {
    const int keys = Below(8) == 0 ? 1 : 2 + Below(2);
    int written[kLevelKeys] = {};
    for (LevelTransaction& txn : h_) {
      const bool only_reads = Below(4) == 0;
      for (int steps = 1 + only_reads + Below(3); steps > 0; --steps) {
        const int key = Below(keys);
        const bool write = !only_reads && Below(5) < 3 && written[key] + 1 < kUnwritten;
        txn.steps.push_back({write, key, write ? ++written[key] : 0});
      }
    }
  }

  void Install(int key, const std::vector<int>& commits, bool dirty) {
    std::vector<Installed>& values = values_[key];
    for (int rank = 0; rank < std::ssize(h_); ++rank) {
      if (h_[commits[rank]].outcome == Outcome::kFail && !dirty) continue;
      for (const LevelStep& step : h_[commits[rank]].steps) {
        if (step.write && step.key == key) values.push_back({step.value, rank});
      }
    }
    if (dirty && Below(3) == 0) Swap(&values);
    if (dirty && Below(12) == 0) values.push_back({kUnwritten, 0});
  }

  /// A snapshot is for all reads (style 0), for each key (1, 2), or for each read (3).
  void Answer(int t, int rank, int style, bool dirty) {
    const auto snapshot = [&] { return Below(3) == 0 ? rank : Below(rank + 1); };
    int sees[kLevelKeys] = {snapshot()}, own[kLevelKeys] = {};
    for (int key = 1; key < kLevelKeys; ++key) sees[key] = style == 0 ? sees[0] : snapshot();
    for (LevelStep& step : h_[t].steps) {
      if (step.write) own[step.key] = step.value;
      if (step.write || h_[t].outcome != Outcome::kOk) continue;
      if (style == 3) sees[step.key] = snapshot();
      const int mine = Below(12) == 0 ? 0 : own[step.key];
      const std::vector<Installed>& values = values_[step.key];
      int size = 0;
      for (int i = 0; i < std::ssize(values); ++i) {
        if (mine != 0 ? values[i].value == mine : values[i].rank < sees[step.key]) size = i + 1;
      }
      if (dirty && Below(3) == 0) size = Below(values.size() + 1);
      for (int i = 0; i < size; ++i) step.list.push_back(values[i].value);
      step.value = size == 0 ? 0 : step.list.back();
    }
  }

  static constexpr int kUnwritten = 9;
  TestRandom* random_;
  LevelHistory h_;
  std::vector<Installed> values_[kLevelKeys];
};

}  // namespace

LevelHistory RandomLevelHistory(TestRandom* random) {
  const auto reads = [](const LevelTransaction& txn) {
    return txn.outcome == Outcome::kOk && !std::ranges::all_of(txn.steps, &LevelStep::write);
  };
  for (;;) {
    LevelHistory history = LevelDice(random).Make();
    if (std::ranges::any_of(history, reads)) return history;
  }
}

std::string LevelNotation(const LevelHistory& history, bool lists) {
  std::vector<std::string> events(2 * history.size());
  for (const LevelTransaction& txn : history) {
    std::string& call = events[txn.call];
    call.append("p").append(std::to_string(txn.process)).append(": ");
    events[txn.ret] = call + OutcomeName(txn.outcome);
    for (const LevelStep& step : txn.steps) {
      call += !step.write ? 'r' : lists ? 'a' : 'w';
      call += "xyz"[step.key];
      if (step.write) {
        call += std::to_string(step.value);
      } else if (lists) {
        for (const int value : step.list) call += std::to_string(value);
      } else if (step.value != 0) {
        call.append("=").append(std::to_string(step.value));
      }
    }
  }
  std::string text;
  for (const std::string& event : events) text.append(text.empty() ? "" : " | ").append(event);
  return text;
}

}  // namespace cleave
