// See level_facts.h.
#include "checkers/testing/level_facts.h"

#include <algorithm>

namespace cleave {
namespace {

class FactFinder {
 public:
  FactFinder(const LevelHistory& history, bool lists) : h_(history), lists_(lists) {}

  LevelFacts Find(const CheckOptions& options) {
    for (int t = 0; t < std::ssize(h_); ++t) {
      bool seen = false;
      for (int i = 0; i < std::ssize(h_[t].steps); ++i) {
        const LevelStep& step = h_[t].steps[i];
        if (step.write) writes_.push_back({t, i, step.key, step.value});
        seen = seen || (step.write && Seen(step));
      }
      if (Ok(t) || (seen && h_[t].outcome == Outcome::kInfo)) f_.committed.push_back(t);
    }
    for (const int t : f_.committed) {
      Program(t);
      for (const int later : f_.committed) {
        if (!Ok(t) || h_[t].ret > h_[later].call) continue;
        f_.real_time.Add(t, later);
        if (h_[t].process == h_[later].process) f_.session.Add(t, later);
      }
    }
    Assume(options);
    return f_;
  }

 private:
  struct Write {
    int transaction, step, key, value;
  };

  bool Ok(int t) const { return h_[t].outcome == Outcome::kOk; }
  bool Committed(int t) const { return std::ranges::contains(f_.committed, t); }
  std::span<const int> Shown(const LevelStep& read) const {
    const std::span<const int> all = read.list;
    return lists_ || all.empty() ? all : all.last(1);
  }
  bool Seen(const LevelStep& write) const {
    for (const LevelTransaction& txn : h_) {
      for (const LevelStep& read : txn.steps) {
        if (read.key == write.key && std::ranges::contains(Shown(read), write.value)) return true;
      }
    }
    return false;
  }

  void Program(int t) {
    int own[kLevelKeys] = {};
    bool read[kLevelKeys] = {};
    std::vector<int> known[kLevelKeys];  // the last read, and the writes since then
    for (int i = 0; i < std::ssize(h_[t].steps); ++i) {
      const LevelStep& step = h_[t].steps[i];
      std::vector<int>& expected = known[step.key];
      if (step.write) {
        if (own[step.key] == 0) f_.writers[step.key].push_back(t);
        own[step.key] = step.value;
        if (!lists_) expected.clear();
        expected.push_back(step.value);
        f_.accesses.push_back({t, step.key, t});
      } else if (Ok(t)) {
        const auto shown = Shown(step);
        const size_t compared =
            read[step.key] ? shown.size() : std::min(shown.size(), expected.size());
        f_.internal |= !std::ranges::equal(shown.last(compared), expected);
        f_.missed_own |= own[step.key] != 0 && own[step.key] != step.value;
        read[step.key] = true;
        expected.assign(shown.begin(), shown.end());
        Read(t, i, step);
      }
    }
  }

  void Read(int t, int i, const LevelStep& read) {
    if (read.value == 0) f_.accesses.push_back({t, read.key, kLevelInitial});
    for (const int value : Shown(read)) {
      const auto write = std::ranges::find_if(
          writes_, [&](const Write& w) { return w.key == read.key && w.value == value; });
      if (write == writes_.end() || !Committed(write->transaction)) {
        (write == writes_.end() ? f_.unwritten : f_.aborted) = true;
        continue;
      }
      f_.future |= write->transaction == t && write->step > i;
      if (lists_) Precedes(*write, read.list);
      if (value != read.value || write->transaction == t) continue;
      f_.intermediate |= std::any_of(write + 1, writes_.end(), [&](const Write& w) {
        return w.key == read.key && w.transaction == write->transaction;
      });
      f_.accesses.push_back({t, read.key, write->transaction});
      f_.wr.Add(write->transaction, t);
    }
  }

  /// An element precedes those that the list has behind it, or not at all.
  void Precedes(const Write& write, const std::vector<int>& list) {
    for (const Write& other : writes_) {
      if (other.key != write.key || !Committed(other.transaction)) continue;
      if (std::ranges::find(list, other.value) <= std::ranges::find(list, write.value)) continue;
      if (other.transaction == write.transaction) {
        f_.disordered |= other.step < write.step;
      } else {
        f_.versions[write.key].Add(write.transaction, other.transaction);
      }
    }
  }

  void Assume(const CheckOptions& options) {
    std::vector<LevelFacts::Access> earlier;
    const bool sequential = options.sequential_keys || options.linearizable_keys;
    for (const LevelFacts::Access& b : f_.accesses) {
      const auto own_write = [&](const LevelFacts::Access& a) {
        return a.write() && a.transaction == b.transaction && a.key == b.key;
      };
      if (std::ranges::any_of(earlier, own_write)) continue;
      for (const LevelFacts::Access& a : earlier) {
        const int s = a.transaction, t = b.transaction;
        const bool ordered = (options.wfr_keys && s == t && b.write()) ||
                             (sequential && (s == t || f_.session.Has(s, t))) ||
                             (options.linearizable_keys && f_.real_time.Has(s, t));
        if (ordered && a.key == b.key && a.writer != b.writer)
          f_.versions[a.key].Add(a.writer, b.writer);
      }
      earlier.push_back(b);
    }
  }

  const LevelHistory& h_;
  const bool lists_;
  std::vector<Write> writes_;
  LevelFacts f_;
};

}  // namespace

LevelFacts FactsOf(const LevelHistory& history, bool lists, const CheckOptions& options) {
  return FactFinder(history, lists).Find(options);
}

}  // namespace cleave
