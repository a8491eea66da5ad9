// See isolation_history.h.
#include "checkers/transactions/registers/isolation_history.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/no_index.h"

namespace cleave {
namespace {

/// Collects the transactions that happened, behind the initial one, with their reads and writes.
class IsolationBuilder {
 public:
  IsolationBuilder(const TransactionColumns& columns, size_t keys) : columns_(columns) {
    size_t writes = 0;
    for (const MicroOp& m : columns.mops) writes += m.write;
    out.writes.reserve(writes);
    out.reads_before.reserve(writes);
    out.reads.reserve(columns.mops.size() - writes);
    out.transactions.reserve(columns.transactions.size() + 1);
    out.transactions.emplace_back();
    out.keys = keys;
    out.real_time = columns.history.real_time();
    out.known_order.resize(keys);
    number_.resize(columns.transactions.size(), kNone);
  }

  /// Numbers the transactions for which `happened` is true, in call order.
  template <class Happened>
  void Number(const Happened& happened) {
    for (uint32_t t = 0; t < columns_.transactions.size(); ++t) {
      const Operation& op = columns_.OperationOf(t);
      if (happened(t)) {
        const auto [session, fresh] =
            session_of_.try_emplace(op.process, static_cast<uint32_t>(out.sessions));
        out.sessions += fresh;
        number_[t] = static_cast<uint32_t>(out.transactions.size());
        out.transactions.push_back({t, session->second, op.call, op.ret, 0, 0, 0, 0});
      }
      if (op.outcome == Outcome::kInfo) session_of_.erase(op.process);
    }
  }

  /// `writer_of` gives the transaction that wrote what an external read returned, as a number of
  /// TransactionColumns. kNone stands for the initial version. Nothing is returned if the key is
  /// ambiguous, or if nobody wrote the value.
  template <class WriterOf>
  void Fill(const WriterOf& writer_of) {
    std::vector<uint32_t> writer(out.keys, 0);  // by key: the latest transaction that wrote it
    std::vector<uint32_t> reads_before(out.keys, 0);
    for (uint32_t n = 1; n < out.transactions.size(); ++n) {
      IsolationTransaction& txn = out.transactions[n];
      txn.reads_begin = static_cast<uint32_t>(out.reads.size());
      txn.writes_begin = static_cast<uint32_t>(out.writes.size());
      for (const MicroOp& m : columns_.MopsOf(txn.transaction)) {
        if (!m.write) {
          const std::optional<uint32_t> from = writer_of(m);
          if (!from) continue;
          const uint32_t number = *from == kNone ? IsolationHistory::kInitial : number_[*from];
          if (number != kNone && number != n) out.reads.push_back({m.key, number});
        } else if (std::exchange(writer[m.key], n) != n) {
          out.writes.push_back(m.key);
          reads_before[m.key] = static_cast<uint32_t>(out.reads.size()) - txn.reads_begin;
        }
      }
      std::sort(out.writes.begin() + txn.writes_begin, out.writes.end());
      for (size_t w = txn.writes_begin; w < out.writes.size(); ++w) {
        out.reads_before.push_back(reads_before[out.writes[w]]);
      }
      txn.reads_end = static_cast<uint32_t>(out.reads.size());
      txn.writes_end = static_cast<uint32_t>(out.writes.size());
    }
  }

  IsolationHistory out;

 private:
  const TransactionColumns& columns_;
  std::vector<uint32_t> number_;  // by transaction of the columns; kNone: it did not happen
  boost::unordered_flat_map<int32_t, uint32_t> session_of_;
};

}  // namespace

bool IsolationHistory::Writes(uint32_t t, uint32_t key) const {
  return std::ranges::binary_search(WritesOf(t), key);
}

uint32_t IsolationHistory::ReadsBeforeWrite(uint32_t t, uint32_t key) const {
  const auto written = WritesOf(t);
  const auto place = std::lower_bound(written.begin(), written.end(), key);
  if (reads_before.empty() || place == written.end() || *place != key) {
    return static_cast<uint32_t>(ReadsOf(t).size());
  }
  return reads_before[transactions[t].writes_begin + static_cast<size_t>(place - written.begin())];
}

std::vector<uint32_t> WritersOfList(const AppendHistory& appends, const IsolationHistory& history,
                                    uint32_t key, std::span<const ValueId> list) {
  std::vector<uint32_t> writers;
  const auto add = [&](uint32_t t) {
    if (writers.empty() || writers.back() != t) writers.push_back(t);
  };
  const auto all = appends.AppendsTo(key);
  std::vector<bool> shown(all.size(), false);
  for (const ValueId element : list) {
    const Append* const append = appends.Find(key, element);
    if (append == nullptr || !appends.Happened(append->transaction)) continue;
    shown[static_cast<size_t>(append - all.data())] = true;
    add(append->transaction);
  }
  // The list may show only some of a transaction's appends. The others come behind it.
  std::vector<uint32_t> listed = writers;
  std::sort(listed.begin(), listed.end());
  for (size_t i = 0; i < all.size(); ++i) {
    if (!shown[i] && std::ranges::binary_search(listed, all[i].transaction))
      add(all[i].transaction);
  }
  const auto& happened = history.transactions;
  for (uint32_t& writer : writers) {
    const auto place = std::partition_point(
        happened.begin() + 1, happened.end(),
        [&](const IsolationTransaction& txn) { return txn.transaction < writer; });
    writer = static_cast<uint32_t>(place - happened.begin());
  }
  return writers;
}

IsolationHistory MakeIsolationHistory(const RegisterHistory& registers) {
  IsolationBuilder builder(registers, registers.names.size());
  builder.Number([&](uint32_t t) { return registers.Happened(t); });
  builder.Fill([&](const MicroOp& m) -> std::optional<uint32_t> {
    if (registers.ambiguous()[m.key]) return std::nullopt;
    if (m.value == registers.initial) return kNone;
    const RegisterHistory::Write* const write = registers.Find(m.key, m.value);
    if (write == nullptr) return std::nullopt;
    return write->transaction;
  });
  return std::move(builder.out);
}

IsolationHistory MakeIsolationHistory(const AppendHistory& appends) {
  IsolationBuilder builder(appends, appends.names.size());
  builder.Number([&](uint32_t t) { return appends.Happened(t); });
  builder.Fill([&](const MicroOp& m) -> std::optional<uint32_t> {
    if (appends.keys[m.key].ambiguous) return std::nullopt;
    const auto seen = appends.Elements(m.value);
    if (seen.empty()) return kNone;
    const Append* const append = appends.Find(m.key, seen.back());
    if (append == nullptr) return std::nullopt;
    return append->transaction;
  });
  for (uint32_t k = 0; k < appends.keys.size(); ++k) {
    if (appends.keys[k].ambiguous) continue;
    builder.out.known_order[k] =
        WritersOfList(appends, builder.out, k, appends.Elements(appends.keys[k].longest));
  }
  return std::move(builder.out);
}

}  // namespace cleave
