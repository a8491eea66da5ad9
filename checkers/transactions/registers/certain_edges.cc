// See certain_edges.h.
#include "checkers/transactions/registers/certain_edges.h"

#include <algorithm>

namespace cleave {

CertainEdges::CertainEdges(const IsolationHistory& history, const VersionChains& chains,
                           const IsolationLevel& level)
    : h_(history), chains_(chains), level_(level), unfolded_(level.Unfolded()) {
  using Kind = IsolationLevel::Kind;
  transactions_ = static_cast<uint32_t>(h_.transactions.size());
  width_ = level.kind == Kind::kSnapshot || level.kind == Kind::kPrefix ? 2 : 1;
  helpers_ = Commit(transactions_ - 1) + 1;
}

uint32_t CertainEdges::TransactionOf(uint32_t node) const {
  if (node > Commit(transactions_ - 1)) return kNone;
  if (!unfolded_) return node / width_;
  const IsolationTransaction* const first = h_.transactions.data();
  const auto earlier = [&](const IsolationTransaction& txn) {
    return Commit(static_cast<uint32_t>(&txn - first)) < node;
  };
  return static_cast<uint32_t>(std::partition_point(first, first + transactions_, earlier) - first);
}

std::vector<OrderEdge> CertainEdges::Build() {
  for (uint32_t t = 1; t < transactions_; ++t) {
    for (uint32_t node = Begin(t); node < Commit(t); ++node) Add(node, node + 1);
  }
  if (level_.sessions) Sessions();
  if (level_.real_time) RealTime();
  Assume();
  for (uint32_t t = 1; t < transactions_; ++t) {
    if (level_.kind != IsolationLevel::Kind::kNoG0) Reads(t);
  }
  for (const VersionChains::Chain& chain : chains_.chains()) {
    for (uint32_t v = chain.first; chains_.next(v) != kNone; v = chains_.next(v)) {
      Replaces(v, chains_.owner(chains_.next(v)), 0);
    }
  }
  first_end_ = helpers_;
  for (uint32_t k = 0; k < h_.keys; ++k) {
    FirstChain(k);
    keys_of_ends_.resize(helpers_ - first_end_, k);
  }
  return std::move(edges_);
}

void CertainEdges::Replaces(uint32_t v, uint32_t writer, int32_t choice) {
  const uint32_t owner = chains_.owner(v);
  if (owner != IsolationHistory::kInitial)
    Add(Commit(owner), ReplacedAt(writer, chains_.key(v)), choice);
  for (const uint32_t reader : chains_.Readers(v)) {
    if (reader != writer) AddRw(reader, v, Commit(writer), choice);
  }
}

void CertainEdges::Reads(uint32_t t) {
  uint32_t node = Begin(t);
  for (const ExternalRead& read : h_.ReadsOf(t)) {
    if (read.writer != IsolationHistory::kInitial && read.writer != t)
      Add(Commit(read.writer), node);
    node += unfolded_;
  }
}

void CertainEdges::AddRw(uint32_t reader, uint32_t version, uint32_t to, int32_t choice) {
  const uint32_t key = chains_.key(version);
  const IsolationLevel::Rw rw = level_.RwOf(h_, reader, key);
  if (rw == IsolationLevel::Rw::kIgnored) return;
  uint32_t last_read = 0;  // earlier reads of the version lead to this one
  for (uint32_t i = 0; unfolded_ && i < h_.ReadsOf(reader).size(); ++i) {
    const ExternalRead read = h_.ReadsOf(reader)[i];
    if (read.key == key && read.writer == chains_.owner(version)) last_read = i;
  }
  (rw == IsolationLevel::Rw::kOnce ? rw_ : edges_)
      .push_back({Begin(reader) + last_read, to, choice});
}

void CertainEdges::Sessions() {
  std::vector<uint32_t> last(h_.sessions, IsolationHistory::kInitial);
  for (uint32_t t = 1; t < transactions_; ++t) {
    uint32_t& before = last[h_.transactions[t].session];
    Follows(before, t);
    if (h_.transactions[t].ret != kNever) before = t;
  }
}

/// The edges added here say all that the assumptions imply: an order of two chains closes a
/// cycle with them exactly if it contradicts an assumption.
void CertainEdges::Assume() {
  assumed_ = AssumedOrders(h_);
  for (uint32_t i = 0; i < assumed_.size(); ++i) {
    const AssumedOrder& a = assumed_[i];
    if (a.after == IsolationHistory::kInitial) {
      impossible_ = i;
      continue;
    }
    const size_t first = edges_.size(), first_rw = rw_.size();
    const auto between = chains_.Between(a);
    if (between)
      Replaces(between->first, chains_.owner(between->second), 0);
    else
      Add(Commit(a.before), ReplacedAt(a.after, a.key));
    const auto rests_on_it = [&](const OrderEdge& e) {
      assumed_of_.try_emplace(uint64_t{e.from} << 32 | e.to, i);
    };
    std::for_each(edges_.begin() + static_cast<ptrdiff_t>(first), edges_.end(), rests_on_it);
    std::for_each(rw_.begin() + static_cast<ptrdiff_t>(first_rw), rw_.end(), rests_on_it);
  }
}

/// Adds a moment for each call, in a row. The transactions that returned before a moment precede
/// it, and it precedes the called transaction and all later moments.
void CertainEdges::RealTime() {
  const uint32_t first = helpers_;
  helpers_ += transactions_;
  for (uint32_t t = 1; t < transactions_; ++t) {
    Add(first + t, Begin(t));
    if (t > 1) Add(first + t - 1, first + t);
    if (h_.transactions[t].ret == kNever) continue;
    const auto later = std::upper_bound(
        h_.transactions.begin() + 1, h_.transactions.end(), h_.transactions[t].ret,
        [](Position ret, const IsolationTransaction& txn) { return ret < txn.call; });
    const auto next = static_cast<uint32_t>(later - h_.transactions.begin());
    if (next < transactions_) Add(Commit(t), first + next);
  }
}

/// Adds what is certain of a key's first chain: all other chains come after it and replace its end.
void CertainEdges::FirstChain(uint32_t k) {
  const auto others = chains_.ChainsOf(k);
  if (others.empty()) return;
  const uint32_t last = chains_.chains()[k].last;
  std::vector<uint32_t> writers;
  for (const uint32_t c : others) writers.push_back(chains_.owner(chains_.chains()[c].first));
  std::sort(writers.begin(), writers.end());
  const auto writes = [&](uint32_t t) {
    return std::binary_search(writers.begin(), writers.end(), t);
  };
  // A reader that is also one of the writers gets an edge to each other writer, because a
  // transaction must not precede itself.
  const uint32_t end = helpers_++;
  if (chains_.owner(last) != IsolationHistory::kInitial) {
    const uint32_t commit = helpers_++;
    Add(Commit(chains_.owner(last)), commit);
    for (const uint32_t w : writers) Add(commit, ReplacedAt(w, k));
  }
  if (level_.IgnoresRw()) return;
  for (const uint32_t w : writers) Add(end, Commit(w));
  for (const uint32_t reader : chains_.Readers(last)) {
    if (!writes(reader)) {
      AddRw(reader, last, end);
      continue;
    }
    for (const uint32_t w : writers) {
      if (w != reader) AddRw(reader, last, Commit(w));
    }
  }
}

}  // namespace cleave
