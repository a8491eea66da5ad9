// See register_history.h.
#include "checkers/transactions/registers/register_history.h"

#include <algorithm>

#include "checkers/no_index.h"
#include "checkers/object/fast_columns.h"
#include "checkers/register/register_accesses.h"
#include "checkers/register/register_ops.h"
#include "checkers/words.h"

namespace cleave {

RegisterHistory::RegisterHistory(const History& h, const Budget& budget, const std::string& first)
    : TransactionColumns(h, Kind::kRegister, budget, h.operations().size()) {
  initial = FindJsonText(h.values(), first);
  for (uint32_t i = 0; i < history.operations().size(); ++i) Take(i);
  IndexWrites();
}

RegisterHistory::RegisterHistory(const ObjectHistory& object, ValueId first, const Budget& budget)
    : TransactionColumns(*object.history, Kind::kRegister, budget, object.ops.size()) {
  initial = first;
  const RegisterAccesses accesses(history.values());
  for (const ModelOp& op : object.ops) {
    const auto begin = static_cast<uint32_t>(mops.size());
    accesses.ForEach(op, [&](bool writes, ValueId key, ValueId value) {
      mops.push_back({writes, Key(object.key, key) & INT32_MAX, value});
    });
    const Outcome outcome = op.crashed() ? Outcome::kInfo : Outcome::kOk;
    transactions.push_back({op.operation, outcome, begin, static_cast<uint32_t>(mops.size())});
  }
  IndexWrites();
}

void RegisterHistory::IndexWrites() {
  const size_t values = history.values().size();
  if (WorthATable(values, mops.size())) by_value_.assign(values, kNone);
  happened_.resize(transactions.size());
  ambiguous_.resize(names.size());
  for (uint32_t t = 0; t < transactions.size(); ++t) {
    happened_[t] = transactions[t].outcome == Outcome::kOk;
    for (uint32_t i = transactions[t].begin; i < transactions[t].end; ++i) {
      if (mops[i].write) AddWrite(t, i);
    }
  }
  FindHappened();
}

void RegisterHistory::AddWrite(uint32_t transaction, uint32_t mop) {
  const MicroOp& m = mops[mop];
  const bool now = transactions[transaction].outcome != Outcome::kFail;
  // It would not be known whether a read returned this write or the initial value.
  if (now && m.value == initial) ambiguous_[m.key] = true;
  const uint32_t place = PlaceOf(m.key, m.value);
  if (place == kNone) {
    const bool first = m.value < by_value_.size() && by_value_[m.value] == kNone;
    (first ? by_value_[m.value] : by_key_and_value_[PackKeyValue(m.key, m.value)]) =
        static_cast<uint32_t>(writes_.size());
    return writes_.push_back({transaction, mop});
  }
  const bool before = transactions[writes_[place].transaction].outcome != Outcome::kFail;
  if (before && now) ambiguous_[m.key] = true;
  if (!before) writes_[place] = {transaction, mop};
}

uint32_t RegisterHistory::PlaceOf(uint32_t key, ValueId value) const {
  if (value < by_value_.size()) {
    const uint32_t first = by_value_[value];
    if (first == kNone || mops[writes_[first].mop].key == key) return first;
  }
  const auto other = by_key_and_value_.find(PackKeyValue(key, value));
  return other == by_key_and_value_.end() ? kNone : other->second;
}

/// A transaction of unknown outcome happened if one that happened read one of its writes. If it is
/// a cas, it then read the expected value, and so the writer of that value happened too.
void RegisterHistory::FindHappened() {
  std::vector<uint32_t> seen;
  const auto follow = [&](uint32_t t) {
    for (const MicroOp& m : MopsOf(t)) {
      if (m.write || m.value == initial || ambiguous_[m.key]) continue;
      const Write* write = Find(m.key, m.value);
      if (write == nullptr || happened_[write->transaction]) continue;
      if (transactions[write->transaction].outcome != Outcome::kInfo) continue;
      happened_[write->transaction] = true;
      seen.push_back(write->transaction);
    }
  };
  for (uint32_t t = 0; t < transactions.size(); ++t) {
    if (transactions[t].outcome == Outcome::kOk) follow(t);
  }
  while (!seen.empty()) {
    const uint32_t t = seen.back();
    seen.pop_back();
    follow(t);
  }
}

std::string RegisterHistory::Ambiguity() const {
  const auto keys = std::count(ambiguous_.begin(), ambiguous_.end(), true);
  if (keys == 0) return "";
  const std::string first = initial == kNull ? "null" : "the initial value";
  return "a value was written twice, or " + first + " was written, to " +
         NumberOf("key", static_cast<uint64_t>(keys)) +
         ", so that it is not known which write was read; write each value once, and never " +
         first;
}

const RegisterHistory::Write* RegisterHistory::Find(uint32_t key, ValueId value) const {
  const uint32_t place = PlaceOf(key, value);
  return place == kNone ? nullptr : &writes_[place];
}

namespace {

class RegisterObservations {
 public:
  RegisterObservations(const RegisterHistory& registers, const CheckOptions& options,
                       CheckResult* result, ObservedAnomalies* observed)
      : r_(registers),
        options_(options),
        result_(*result),
        observed_(observed),
        values_(registers.history.values()) {}

  bool Run() {
    next_own_.resize(r_.mops.size(), UINT32_MAX);
    for (uint32_t t = 0; t < r_.transactions.size(); ++t) LaterWrites(t);
    for (uint32_t t = 0; t < r_.transactions.size(); ++t) {
      if (!r_.Happened(t)) continue;
      Reads(t);
      if (observed_ != nullptr && observed_->compare_reads) CompareReads(t);
    }
    return meaningful_;
  }

 private:
  /// `explain` returns the explanation. It is not called for anomalies that are only counted.
  /// `known_as` names the special case that the anomaly is.
  template <class Explain>
  void Report(const char* name, Explain explain, std::vector<uint32_t> transactions, uint32_t key,
              const char* known_as = nullptr) {
    if (observed_ != nullptr) {
      const std::string exact = known_as == nullptr ? name : known_as;
      observed_->found.insert(exact);
      if (!observed_->forbidden.contains(exact)) {
        ++observed_->allowed[name];
        return;
      }
    }
    meaningful_ = false;
    ++result_.anomaly_count;
    if (result_.anomalies.size() >= options_.max_anomalies) return;
    std::sort(transactions.begin(), transactions.end());
    transactions.erase(std::unique(transactions.begin(), transactions.end()), transactions.end());
    Anomaly anomaly{name,
                    explain(),
                    {},
                    r_.names[key].independent,
                    {{"key", values_.ToShortJson(r_.names[key].name)}}};
    for (const uint32_t t : transactions)
      anomaly.operations.push_back(r_.transactions[t].operation);
    result_.anomalies.push_back(std::move(anomaly));
  }

  /// Finds for each write the next write of the same transaction to the key, which replaced it.
  void LaterWrites(uint32_t t) {
    last_own_.clear();
    for (uint32_t i = r_.transactions[t].begin; i < r_.transactions[t].end; ++i) {
      if (!r_.mops[i].write) continue;
      const auto [it, fresh] = last_own_.try_emplace(r_.mops[i].key, i);
      if (!fresh) next_own_[std::exchange(it->second, i)] = i;
    }
  }

  void Reads(uint32_t t) {
    last_own_.clear();
    for (uint32_t i = r_.transactions[t].begin; i < r_.transactions[t].end; ++i) {
      const MicroOp& m = r_.mops[i];
      r_.Step(1, t);
      if (m.write) {
        last_own_[m.key] = i;
      } else if (const auto own = last_own_.find(m.key); own != last_own_.end()) {
        if (r_.mops[own->second].value == m.value) continue;
        Internal(t, i, own->second);
        External(t, i);
      } else {
        External(t, i);
      }
    }
  }

  /// Reads behind a write of the transaction are left to Reads.
  void CompareReads(uint32_t t) {
    last_own_.clear();
    for (uint32_t i = r_.transactions[t].begin; i < r_.transactions[t].end; ++i) {
      uint32_t& last = last_own_.try_emplace(r_.mops[i].key, i).first->second;
      if (r_.mops[last].write) continue;
      if (!r_.mops[i].write && r_.mops[i].value != r_.mops[last].value) Internal(t, i, last);
      last = i;
    }
  }

  std::string Text(ValueId value) const { return values_.ToShortText(value); }
  /// "A read of key "x" returned 3".
  std::string ReadWords(const MicroOp& m) const {
    return "A read of " + r_.KeyText(m.key) + " returned " + Text(m.value);
  }
  /// ".\nProcess 0's txn … (event 2) read it".
  std::string ReadBy(uint32_t t) const { return ".\n" + Capital(r_.NameOf(t)) + " read it"; }

  void Internal(uint32_t t, uint32_t read, uint32_t earlier) {
    const bool written = r_.mops[earlier].write;
    Report(
        "internal",
        [&] {
          return ReadWords(r_.mops[read]) + ", although its transaction had " +
                 (written ? "written " : "read ") + Text(r_.mops[earlier].value) + " before" +
                 ReadBy(t) + ".";
        },
        {t}, r_.mops[read].key, written ? "missed-own-write" : nullptr);
  }

  void External(uint32_t t, uint32_t read) {
    const MicroOp& m = r_.mops[read];
    if (m.value == r_.initial || r_.ambiguous()[m.key]) return;
    const RegisterHistory::Write* write = r_.Find(m.key, m.value);
    if (write == nullptr) {
      return Report(
          "unwritten",
          [&] { return ReadWords(m) + ", but nobody ever wrote that" + ReadBy(t) + "."; }, {t},
          m.key);
    }
    const uint32_t writer = write->transaction;
    if (writer == t) {
      if (write->mop < read) return;  // an older write of its own, which Internal has reported
      return Report(
          "future-read",
          [&] {
            return ReadWords(m) + " before the same transaction wrote that (a future read)" +
                   ReadBy(t) + ".";
          },
          {t}, m.key);
    }
    if (r_.transactions[writer].outcome == Outcome::kFail) {
      return Report(
          "G1a",
          [&] {
            return ReadWords(m) + ", but the write of that had certainly failed (an aborted read)" +
                   ReadBy(t) + ", and " + r_.NameOf(writer) + " had written it.";
          },
          {t, writer}, m.key);
    }
    if (next_own_[write->mop] != UINT32_MAX) {
      Report(
          "G1b",
          [&] {
            return ReadWords(m) + ", which its writer had replaced by " +
                   Text(r_.mops[next_own_[write->mop]].value) +
                   " before it ended (an intermediate read)" + ReadBy(t) + ", and " +
                   r_.NameOf(writer) + " wrote both.";
          },
          {t, writer}, m.key);
    }
  }

  const RegisterHistory& r_;
  const CheckOptions& options_;
  CheckResult& result_;
  ObservedAnomalies* observed_;
  const ValueTable& values_;
  std::vector<uint32_t> next_own_;                          // by write: the one that replaced it
  boost::unordered_flat_map<uint32_t, uint32_t> last_own_;  // key → the latest write of its own
  bool meaningful_ = true;
};

}  // namespace

bool CheckObservations(const RegisterHistory& registers, const CheckOptions& options,
                       CheckResult* result, ObservedAnomalies* observed) {
  return RegisterObservations(registers, options, result, observed).Run();
}

}  // namespace cleave
