// See serial_replay.h. A transaction can run if the versions that it has read are current, and if
// all readers of the versions that it replaces have run. If nobody reads its writes, it cannot
// block another transaction, so it runs as soon as it can. Among the others, the search first tries
// the one whose versions were used earliest. What can follow depends only on the set of
// transactions that have run, so a dead end is stored as the hash of that set. A collision can make
// the search miss an order, but never accept a wrong one.
#include "checkers/transactions/registers/serial_replay.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_set.hpp>
#include <numeric>
#include <string>
#include <utility>

#include "checkers/mix_bits.h"
#include "checkers/no_index.h"
#include "harness/base/format.h"
#include "harness/history/columns/column.h"

namespace cleave {
namespace {

class SerialRun {
 public:
  SerialRun(const IsolationHistory& history, bool sessions, const Budget& budget)
      : h_(history),
        budget_(budget),
        count_(static_cast<uint32_t>(history.transactions.size())),
        nodes_(count_),
        versions_(history.writes.size() + history.keys),
        read_(history.reads.size()),
        current_(history.keys) {
    std::iota(current_.begin(), current_.end(), static_cast<uint32_t>(h_.writes.size()));
    std::vector<uint32_t> last(h_.sessions, kHead);
    for (uint32_t t = 0; t < count_; ++t) {
      const IsolationTransaction& txn = h_.transactions[t];
      nodes_[t] = {(t + 1) % count_, (t + count_ - 1) % count_, txn.ret, txn.call};
      if (t == kHead || !sessions) continue;
      nodes_[t].in_session = last[txn.session];
      if (txn.ret != kNever) last[txn.session] = t;
    }
    nodes_[kHead].done = true;
    order_.reserve(count_);
    for (uint32_t t = 1; t < count_; ++t) CountReads(t);
  }

  SerialReplay Run(bool real_time) {
    constexpr int kMostAttempts = 8;
    if (!FollowKnownOrders()) return {};
    for (int attempt = 1; !Search(); ++attempt) {
      const size_t early = early_.size();
      for (const uint32_t t : in_the_way_) {
        if (!std::ranges::contains(early_, t)) early_.push_back(t);
      }
      if (real_time || attempt == kMostAttempts || early_.size() == early) {
        early_.push_back(stuck_at_);
        return {std::nullopt, std::move(early_)};
      }
    }
    return {std::move(order_), {}};
  }

 private:
  static constexpr uint32_t kHead = IsolationHistory::kInitial;

  struct Node {
    uint32_t next, before;        // a ring of the transactions that have not run, in call order
    Position due, last_use;       // the first return and the last call, of itself and its readers
    uint32_t in_session = kHead;  // the transaction before it
    bool is_read = false, done = false;
  };
  /// By IsolationHistory::writes, and behind these the initial version of each key.
  struct Version {
    uint32_t readers = 0;  // reads that have not run
    uint32_t last_reader = kHead;
    uint32_t own_reads = 0;     // of its key, by its writer
    uint32_t follows = kHead;   // the writer before it in a known order
    uint32_t replaced = kNone;  // once it is written
  };
  struct Choice {
    uint32_t done, tried;  // the size of order_ before it, and how many candidates were tried
  };

  uint32_t VersionOf(uint32_t t, uint32_t key) const {
    if (t == kHead) return static_cast<uint32_t>(h_.writes.size()) + key;
    const auto writes = h_.WritesOf(t);
    const auto place = std::ranges::lower_bound(writes, key);
    if (place == writes.end() || *place != key) return kNone;
    return h_.transactions[t].writes_begin + static_cast<uint32_t>(place - writes.begin());
  }

  void CountReads(uint32_t t) {
    const IsolationTransaction& txn = h_.transactions[t];
    for (uint32_t r = txn.reads_begin; r < txn.reads_end; ++r) {
      const auto [key, writer] = h_.reads[r];
      Version& version = versions_[read_[r] = VersionOf(writer, key)];
      ++version.readers;
      version.last_reader = t;
      Node& source = nodes_[writer];
      source.is_read = true;
      source.due = std::min(source.due, txn.ret);
      source.last_use = std::max(source.last_use, txn.call);
      if (const uint32_t own = VersionOf(t, key); own != kNone) ++versions_[own].own_reads;
    }
  }

  /// Returns false if a writer is listed twice, which no serial order explains.
  bool FollowKnownOrders() {
    if (std::ranges::all_of(h_.known_order, &std::vector<uint32_t>::empty)) return true;
    std::vector<bool> listed(h_.writes.size());
    for (uint32_t key = 0; key < h_.keys; ++key) {
      uint32_t before = kHead;
      for (const uint32_t t : h_.known_order[key]) {
        const uint32_t v = VersionOf(t, key);
        if (v >= listed.size() || listed[v]) return false;
        listed[v] = true;
        versions_[v].follows = std::exchange(before, t);
      }
    }
    for (uint32_t v = 0; v < listed.size(); ++v) {
      const std::vector<uint32_t>& known = h_.known_order[h_.writes[v]];
      if (!listed[v] && !known.empty()) versions_[v].follows = known.back();
    }
    return true;
  }

  /// Returns false after many steps without progress. The failed choices have then been undone.
  bool Search() {
    const uint64_t patience = std::min<uint64_t>(uint64_t{count_} + 1000, 200'000);
    dead_ends_.clear();
    choices_.clear();
    size_t furthest = 0, lowest = order_.size();
    uint64_t idle = 0;
    for (uint32_t tried = 0;;) {
      RunWhatIsFree();
      if (order_.size() + 1 == count_) return true;
      const auto done = static_cast<uint32_t>(order_.size());
      if (tried < candidates_.size() &&
          (tried > 0 || done > furthest || !dead_ends_.contains(hash_))) {
        std::ranges::nth_element(candidates_, candidates_.begin() + tried);
        choices_.push_back({done, tried + 1});
        Do(candidates_[std::exchange(tried, 0)].second);
        continue;
      }
      if (done >= furthest) NoteObstacles();
      if (done > furthest) {
        if (done > furthest + kForgotten || dead_ends_.size() > patience) dead_ends_.clear();
        furthest = lowest = done;
        idle = 0;
      }
      dead_ends_.insert(hash_);
      if (choices_.empty() || ++idle > patience ||
          ++failures_ > 20 * patience + 10 * uint64_t{count_})
        break;
      lowest = std::min<size_t>(lowest, choices_.back().done);
      UndoUntil(choices_.back().done);
      tried = choices_.back().tried;
      choices_.pop_back();
    }
    UndoUntil(lowest);
    return false;
  }
  static constexpr size_t kForgotten = 64;  // A search seldom goes back over so many transactions.

  /// Runs the transactions that are in nobody's way, and lists the others that could run.
  void RunWhatIsFree() {
    for (size_t before = SIZE_MAX; before != order_.size();) {
      before = order_.size();
      candidates_.clear();
      uint64_t steps = 1;
      horizon_ = kNever;
      for (uint32_t t = nodes_[kHead].next; IsOpen(t); t = nodes_[t].next, ++steps) {
        if (!Offer(t)) horizon_ = std::min(horizon_, nodes_[t].due);
      }
      for (const uint32_t t : early_) {
        if (!nodes_[t].done && !IsOpen(t)) Offer(t);
      }
      budget_.Step(steps, [&] { return Format("near event {}", horizon_); });
    }
  }
  bool IsOpen(uint32_t t) const { return t != kHead && h_.transactions[t].call < horizon_; }

  /// Returns whether the transaction has run.
  bool Offer(uint32_t t) {
    const IsolationTransaction& txn = h_.transactions[t];
    for (uint32_t r = txn.reads_begin; r < txn.reads_end; ++r) {
      if (current_[h_.reads[r].key] != read_[r]) return false;
    }
    for (uint32_t w = txn.writes_begin; w < txn.writes_end; ++w) {
      if (versions_[current_[h_.writes[w]]].readers != versions_[w].own_reads) return false;
      if (!nodes_[versions_[w].follows].done) return false;
    }
    const Node& node = nodes_[t];
    if (!nodes_[node.in_session].done) return false;
    if (node.is_read) {
      candidates_.emplace_back(uint64_t{node.due} + node.last_use, t);
      return false;
    }
    Do(t);
    return true;
  }

  void Do(uint32_t t) {
    const IsolationTransaction& txn = h_.transactions[t];
    for (uint32_t r = txn.reads_begin; r < txn.reads_end; ++r) --versions_[read_[r]].readers;
    for (uint32_t w = txn.writes_begin; w < txn.writes_end; ++w) {
      versions_[w].replaced = std::exchange(current_[h_.writes[w]], w);
    }
    Node& node = nodes_[t];
    node.done = true;
    nodes_[node.before].next = node.next;
    nodes_[node.next].before = node.before;
    hash_ ^= MixBits(t);
    order_.push_back(t);
  }

  void UndoUntil(size_t size) {
    for (; order_.size() > size; order_.pop_back()) {
      const uint32_t t = order_.back();
      const IsolationTransaction& txn = h_.transactions[t];
      for (uint32_t r = txn.reads_begin; r < txn.reads_end; ++r) ++versions_[read_[r]].readers;
      for (uint32_t w = txn.writes_begin; w < txn.writes_end; ++w) {
        current_[h_.writes[w]] = versions_[w].replaced;
      }
      Node& node = nodes_[t];
      node.done = false;
      nodes_[node.before].next = nodes_[node.next].before = t;
      hash_ ^= MixBits(t);
    }
  }

  /// Finds the readers that have not been called yet, and for which open transactions wait.
  void NoteObstacles() {
    stuck_at_ = nodes_[kHead].next;
    in_the_way_.clear();
    for (uint32_t t = stuck_at_; IsOpen(t); t = nodes_[t].next) {
      if (nodes_[t].due == horizon_) stuck_at_ = t;
      for (const uint32_t key : h_.WritesOf(t)) {
        const uint32_t reader = versions_[current_[key]].last_reader;
        if (!nodes_[reader].done && !IsOpen(reader)) in_the_way_.push_back(reader);
      }
    }
  }

  const IsolationHistory& h_;
  const Budget budget_;
  const uint32_t count_;
  BigVector<Node> nodes_;
  BigVector<Version> versions_;
  BigVector<uint32_t> read_;       // by read: its version
  std::vector<uint32_t> current_;  // by key: its version
  std::vector<uint32_t> order_;
  uint64_t hash_ = 0, failures_ = 0;
  Position horizon_ = kNever;  // only what was called before it may run
  std::vector<std::pair<uint64_t, uint32_t>> candidates_;
  std::vector<Choice> choices_;
  boost::unordered_flat_set<uint64_t> dead_ends_;
  std::vector<uint32_t> early_;  // may run before they are called
  std::vector<uint32_t> in_the_way_;
  uint32_t stuck_at_ = kHead;
};

}  // namespace

SerialReplay ReplaySerially(const IsolationHistory& history, bool sessions, bool real_time,
                            const Budget& budget) {
  return SerialRun(history, sessions, budget).Run(real_time);
}

}  // namespace cleave
