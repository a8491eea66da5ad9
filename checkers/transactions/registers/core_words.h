// Describes transactions that are evidence in words, and their relations as edges of a picture.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "checkers/transactions/dependency_picture.h"
#include "checkers/transactions/registers/isolation_core.h"
#include "checkers/transactions/registers/register_history.h"

namespace cleave {

using RelationType = IsolationRelation::Type;

/// Speaks of a small history. Its transactions are called "T1" and so on, by their places in the
/// list of those that are named.
class CoreWords {
 public:
  CoreWords(const TransactionColumns& registers, const IsolationHistory& core)
      : r_(registers), core_(core) {}

  /// The edge between two places of a picture. Its sentence calls the transactions by these places.
  PictureEdge Pictured(const IsolationRelation& r, uint32_t from_place, uint32_t to_place) const {
    return Pictured(r, from_place, to_place, Sentence(r, Short(from_place), Short(to_place)));
  }
  PictureEdge Pictured(const IsolationRelation& r, uint32_t from_place, uint32_t to_place,
                       std::string text) const {
    PictureEdge edge{from_place, to_place, "", std::move(text)};
    switch (r.type) {
      case RelationType::kWw: edge.type = "ww"; break;
      case RelationType::kWr: edge.type = "wr"; break;
      case RelationType::kRw: edge.type = "rw"; break;
      case RelationType::kProcess: edge.type = "process"; return edge;
      case RelationType::kRealTime: edge.type = "realtime"; return edge;
    }
    edge.key = r_.names[r.key].name;
    edge.from_op = OpOn(r.from, r.key, r.type != RelationType::kRw);
    edge.to_op = OpOn(r.to, r.key, r.type != RelationType::kWr);
    // A transaction may read one key several times, with different results.
    if (r.type == RelationType::kWr) edge.to_op = ReadOf(r.to, r.key, r.from);
    if (r.type == RelationType::kRw && r.read_from != kNone)
      edge.from_op = ReadOf(r.from, r.key, r.read_from);
    return edge;
  }
  /// The edge from `writer` to the read in which `reader` got that version of `key`.
  PictureEdge PicturedRead(uint32_t reader, uint32_t reader_place, uint32_t writer,
                           uint32_t writer_place, uint32_t key) const {
    return Pictured({writer, reader, RelationType::kWr, key}, writer_place, reader_place,
                    std::string());
  }
  /// Indices into RegisterHistory::transactions, or kInitialState.
  std::vector<uint32_t> Transactions(const std::vector<uint32_t>& named) const {
    std::vector<uint32_t> transactions;
    for (const uint32_t t : named) {
      transactions.push_back(t == IsolationHistory::kInitial ? kInitialState
                                                             : core_.transactions[t].transaction);
    }
    return transactions;
  }

  /// "T1" for the first of the transactions that are named.
  static std::string Short(uint32_t place) { return "T" + std::to_string(place + 1); }

  std::string Sentence(const IsolationRelation& r, const std::string& from,
                       const std::string& to) const {
    switch (r.type) {
      case RelationType::kWr:
        return to + " read " + r_.KeyText(r.key) + " as " + Written(r.from, r.key) + ", which " +
               from + " wrote.";
      case RelationType::kWw:
        return from + " wrote " + Written(r.from, r.key) + " to " + r_.KeyText(r.key) + ", and " +
               to + "'s " + Written(r.to, r.key) + " came after.";
      case RelationType::kRw:
        return from + " read " + r_.KeyText(r.key) + " as " +
               (r.read_from == kNone ? Read(r.from, r.key) : Version(r.read_from, r.key)) +
               ", before it was replaced by " + Written(r.to, r.key) + ", written by " + to + ".";
      case RelationType::kProcess: return from + " came before " + to + " in the same process.";
      case RelationType::kRealTime: break;
    }
    return from + " had returned (event " + std::to_string(core_.transactions[r.from].ret) +
           ") before " + to + " was called (event " +
           std::to_string(core_.transactions[r.to].call) + ").";
  }

  /// Says why one version comes before another. `name` gives the name of a transaction.
  template <class NameOf>
  std::string Because(const AssumedOrder& a, const NameOf& name) const {
    const std::string key = r_.KeyText(a.key);
    const auto met = [&](uint32_t who, uint32_t writer) {
      return who == writer ? "wrote " + Version(writer, a.key) + " to " + key
                           : "read " + key + " as " + Version(writer, a.key);
    };
    const std::string first = name(a.from) + " " + met(a.from, a.before);
    const std::string second = met(a.to, a.after);
    switch (a.source) {
      case AssumedOrder::Source::kTransaction: return first + " before it " + second;
      case AssumedOrder::Source::kProcess:
        return first + " before " + name(a.to) + ", in the same process, " + second;
      case AssumedOrder::Source::kList:
        return "A read of " + key + " shows an append of " + name(a.from) + ", and an append of " +
               name(a.to) + " behind it or not at all";
      case AssumedOrder::Source::kRealTime: break;
    }
    return first + " and had returned (event " + std::to_string(core_.transactions[a.from].ret) +
           ") before " + name(a.to) + " was called (event " +
           std::to_string(core_.transactions[a.to].call) + "), which then " + second;
  }

  std::string Name(uint32_t t) const { return r_.NameOf(core_.transactions[t].transaction); }
  /// Indices into History::operations().
  uint32_t OperationOf(uint32_t t) const {
    return r_.transactions[core_.transactions[t].transaction].operation;
  }
  std::vector<uint32_t> Operations() const {
    std::vector<uint32_t> operations;
    for (uint32_t t = 1; t < core_.transactions.size(); ++t) operations.push_back(OperationOf(t));
    return operations;
  }
  std::string Read(uint32_t t, uint32_t key) const {
    for (const MicroOp& m : r_.MopsOf(core_.transactions[t].transaction)) {
      if (!m.write && m.key == key) return Text(m.value);
    }
    return "?";
  }
  std::string Version(uint32_t writer, uint32_t key) const {
    return writer == IsolationHistory::kInitial ? Text(r_.initial) : Written(writer, key);
  }
  std::string Written(uint32_t t, uint32_t key) const {
    std::string text = "?";
    for (const MicroOp& m : r_.MopsOf(core_.transactions[t].transaction)) {
      if (m.write && m.key == key) text = Text(m.value);
    }
    return r_.lists() ? "[… " + text + "]" : text;
  }

 private:
  /// The first read in which `reader` got that version. Without one, its first read of the key.
  uint32_t ReadOf(uint32_t reader, uint32_t key, uint32_t writer) const {
    const uint32_t written = OpOn(writer, key, true);
    const ValueId version = written == kNone
                                ? r_.initial
                                : r_.MopsOf(core_.transactions[writer].transaction)[written].value;
    const ValueTable& values = r_.history.values();
    const auto has_version = [&](const MicroOp& m) {
      if (m.write || m.key != key) return false;
      if (!r_.lists()) return m.value == version;
      if (!values.IsList(m.value) || values.Elements(m.value).empty()) return written == kNone;
      return values.Elements(m.value).back() == version;
    };
    const uint32_t read = FirstOp(r_, core_.transactions[reader].transaction, has_version);
    return read != kNone ? read : OpOn(reader, key, false);
  }

  /// The first read of a key, or the last write.
  uint32_t OpOn(uint32_t t, uint32_t key, bool write) const {
    if (t == IsolationHistory::kInitial) return kNone;
    const auto mops = r_.MopsOf(core_.transactions[t].transaction);
    uint32_t found = kNone;
    for (uint32_t i = 0; i < mops.size(); ++i) {
      if (mops[i].key != key || mops[i].write != write) continue;
      if (write || found == kNone) found = i;
    }
    return found;
  }

  std::string Text(ValueId value) const {
    return r_.lists() && value == kNull ? "[]" : r_.history.values().ToShortText(value);
  }

  const TransactionColumns& r_;
  const IsolationHistory& core_;
};

/// Adds a transaction to those that are named, unless it is there already.
inline void NameToo(uint32_t t, std::vector<uint32_t>* named) {
  if (std::find(named->begin(), named->end(), t) == named->end()) named->push_back(t);
}
/// The place of a transaction among those that are named; their number if it is not there.
inline uint32_t PlaceAmong(const std::vector<uint32_t>& named, uint32_t t) {
  return static_cast<uint32_t>(std::find(named.begin(), named.end(), t) - named.begin());
}

}  // namespace cleave
