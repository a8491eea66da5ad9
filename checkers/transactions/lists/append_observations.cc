// Finds the anomalies of list-append transactions that are not cycles; see append_history.h. Only
// the keys that append_versions.h has marked as suspect are checked.
#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include "checkers/no_index.h"
#include "checkers/transactions/brief_words.h"
#include "checkers/transactions/lists/append_versions.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class Observations {
 public:
  Observations(AppendHistory* appends, ModelVerdict* verdict)
      : a_(*appends), verdict_(*verdict), values_(appends->history.values()) {}

  void Run() {
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) {
      if (a_.transactions[t].outcome == Outcome::kOk) Internal(t);
    }
    Prefixes();
    for (AppendKey& key : a_.keys) key.ambiguous |= key.disordered;
    for (uint32_t k = 0; k < a_.keys.size(); ++k) {
      if (a_.keys[k].suspect) VersionOrder(k);
    }
    Torn();
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) FutureReads(t, true);
    Lost();
  }

  /// Reports the reads that show a later append of their own transaction, on the suspect keys or on
  /// the others.
  void FutureReads(uint32_t t, bool suspect) {
    later_.resize(a_.keys.size(), kNone);
    const auto mops = a_.MopsOf(t);
    for (size_t i = mops.size(); i-- > 0;) {
      const MicroOp& m = mops[i];
      if (a_.keys[m.key].suspect != suspect || a_.keys[m.key].ambiguous) continue;
      uint32_t& later = later_[m.key];
      if (m.write) later = std::min(later, a_.Find(m.key, m.value)->position);
      if (m.write || later >= a_.Elements(m.value).size()) continue;
      const auto explain = [&] {
        return "A transaction read its own append of " + Text(a_.Elements(m.value)[later]) +
               " to " + KeyText(m.key) + " before it was made.\n" + Capital(Name(t)) + " read " +
               ListText(m.value, later) + ".";
      };
      Report("future-read", explain, {t}, m.key, later);
    }
    for (const MicroOp& m : mops) later_[m.key] = kNone;
  }

 private:
  using Evidence = std::vector<uint32_t>;

  std::string Name(uint32_t t) const { return BriefNameOf(a_, t); }
  std::string Text(ValueId v) const { return values_.ToShortText(v); }
  std::string KeyText(uint32_t key) const { return a_.KeyText(key); }
  std::string ListText(ValueId list, size_t place = kEndOfList) const {
    return FoldedList(values_, list, place);
  }

  /// `explain` returns the explanation. It is not called for anomalies that are only counted.
  /// `place` is where the key's lists are wrong.
  template <class Explain>
  void Report(const char* name, Explain explain, const Evidence& transactions, uint32_t key,
              size_t place = kEndOfList, const char* known_as = "") {
    if (!verdict_.Count(name, known_as)) return;
    Anomaly anomaly{name,
                    explain(),
                    {},
                    a_.names[key].independent,
                    {{"key", values_.ToShortJson(a_.names[key].name)},
                     {"brief", BriefOnKey(a_, transactions, key, place)}}};
    for (const uint32_t t : transactions)
      anomaly.operations.push_back(a_.transactions[t].operation);
    auto& ops = anomaly.operations;
    std::sort(ops.begin(), ops.end());
    ops.erase(std::unique(ops.begin(), ops.end()), ops.end());
    verdict_.Explain(std::move(anomaly));
  }

  struct Inside {
    const MicroOp* before = nullptr;  // the last read of the key
    std::vector<ValueId> own;         // appended since then, or since the beginning
    ValueId latest = kNoValue;        // its last append
  };

  /// Checks a transaction against itself: a read must show what the transaction read before,
  /// followed by its own appends since then.
  void Internal(uint32_t t) {
    const Transaction& txn = a_.transactions[t];
    if (txn.end - txn.begin < 2) return;
    boost::unordered_flat_map<uint32_t, Inside> keys;
    for (uint32_t i = txn.begin; i < txn.end; ++i) {
      const uint32_t key = a_.mops[i].key;
      if (!a_.keys[key].suspect) continue;
      Inside& state = keys[key];
      if (a_.mops[i].write) {
        state.latest = a_.mops[i].value;
        state.own.push_back(a_.mops[i].value);
        continue;
      }
      const MicroOp* before = state.before;
      const std::vector<ValueId> own = std::exchange(state.own, {});
      state.before = &a_.mops[i];
      const auto seen = a_.Elements(a_.mops[i].value);
      a_.Step(seen.size(), t);
      const auto known =
          before == nullptr ? std::span<const ValueId>() : a_.Elements(before->value);
      const bool size =
          before == nullptr ? seen.size() >= own.size() : seen.size() == known.size() + own.size();
      const bool holds = size && std::equal(known.begin(), known.end(), seen.begin()) &&
                         std::equal(own.rbegin(), own.rend(), seen.rbegin());
      if (holds) continue;
      const size_t place =
          before == nullptr ? kEndOfList : std::ranges::mismatch(seen, known).in1 - seen.begin();
      const auto explain = [&] {
        return "A read of " + KeyText(key) + " contradicts its own transaction.\nInside " +
               Name(t) + " it returned " + ListText(a_.mops[i].value, place) +
               (before != nullptr ? ", although it had read " + ListText(before->value, place)
                                  : "") +
               (own.empty()
                    ? " before, and appended nothing in between."
                    : (before != nullptr ? " and then appended " : ", although it had appended ") +
                          JoinText(own) + " itself.");
      };
      const bool missed = state.latest != kNoValue && (seen.empty() || seen.back() != state.latest);
      Report("internal", explain, {t}, key, place, missed ? "missed-own-write" : "");
    }
  }
  std::string JoinText(const std::vector<ValueId>& elements) const {
    std::string text;
    for (const ValueId e : elements) text += (text.empty() ? "" : ", ") + Text(e);
    return Shortened(text);
  }

  /// Checks that the lists of a key are prefixes of each other. Equal lists have the same id, so
  /// each list is compared once per key.
  void Prefixes() {
    boost::unordered_flat_map<uint64_t, bool> known;
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) {
      for (uint32_t i = a_.transactions[t].begin; i < a_.transactions[t].end; ++i) {
        const MicroOp& m = a_.mops[i];
        if (m.write || m.value == kNull || !a_.keys[m.key].suspect) continue;
        if (!known.try_emplace(PackKeyValue(m.key, m.value), true).second) continue;
        a_.Step(a_.Elements(m.value).size(), t);
        OneList(t, m);
      }
    }
  }

  void OneList(uint32_t t, const MicroOp& m) {
    const auto seen = a_.Elements(m.value);
    std::vector<ValueId> sorted(seen.begin(), seen.end());
    std::sort(sorted.begin(), sorted.end());
    const auto twice = std::adjacent_find(sorted.begin(), sorted.end());
    // On an ambiguous key it may really have been appended twice.
    if (twice != sorted.end() && !a_.keys[m.key].ambiguous) return Twice(t, m, *twice);
    const AppendKey& key = a_.keys[m.key];
    const auto longest = a_.Elements(key.longest);
    const auto [at, other] = std::mismatch(seen.begin(), seen.end(), longest.begin());
    if (at == seen.end()) return;
    a_.keys[m.key].disordered = true;
    const size_t place = at - seen.begin();
    const auto explain = [&, at = at, other = other] {
      return HowReadsDiffer(m.key, {t, seen.subspan(place)},
                            {key.longest_reader, longest.subspan(place)}) +
             "\n" + Capital(Name(t)) + " read it as " + ListText(m.value, place) + ", and " +
             Name(key.longest_reader) + " as " + ListText(key.longest, place) + ": at place " +
             std::to_string(place + 1) + " one has " + Text(*at) + " and the other " +
             Text(*other) + ". Lists only grow at their end, so both cannot be right.";
    };
    Report("incompatible-order", explain, {t, key.longest_reader}, m.key, place);
  }

  /// A list from the first place at which it differs from another one.
  struct Tail {
    uint32_t reader;
    std::span<const ValueId> elements;
    bool Has(ValueId element) const { return std::ranges::count(elements, element) > 0; }
  };

  /// Says whether elements were reordered or lost.
  std::string HowReadsDiffer(uint32_t key, Tail early, Tail late) const {
    if (a_.OperationOf(late.reader).call < a_.OperationOf(early.reader).call)
      std::swap(early, late);
    const ValueId ours = early.elements[0], theirs = late.elements[0];
    if (early.Has(theirs) && late.Has(ours)) {
      return "Two reads of " + KeyText(key) + " have " + Text(ours) + " and " + Text(theirs) +
             " in opposite orders.";
    }
    const bool later = a_.OperationOf(early.reader).ret < a_.OperationOf(late.reader).call;
    if (!later || late.Has(ours)) {
      return "Two reads of " + KeyText(key) + " disagree: one has " + Text(ours) +
             " where the other has " + Text(theirs) + ".";
    }
    const boost::unordered_flat_set<ValueId> kept(late.elements.begin(), late.elements.end());
    std::vector<ValueId> gone;
    for (const ValueId element : early.elements) {
      if (!kept.contains(element)) gone.push_back(element);
    }
    const std::string last =
        gone.size() == 1 ? "" : (gone.size() == 2 ? ", " : " … ") + Text(gone.back());
    return "A read of " + KeyText(key) +
           OnNode(a_.history, a_.transactions[late.reader].operation) + " lacks " +
           NumberOf("element", gone.size()) + " that an earlier read had returned: " + Text(ours) +
           last + ".";
  }

  void Twice(uint32_t t, const MicroOp& m, ValueId element) {
    a_.keys[m.key].disordered = true;
    const Append* append = a_.Find(m.key, element);
    Evidence evidence{t};
    if (append != nullptr) evidence.push_back(append->transaction);
    const auto seen = a_.Elements(m.value);
    const size_t second =
        std::find(std::ranges::find(seen, element) + 1, seen.end(), element) - seen.begin();
    const auto explain = [&] {
      return "A read of " + KeyText(m.key) + " returned " + Text(element) +
             " twice, but it was appended " + (append == nullptr ? "never" : "once") + ".\n" +
             Capital(Name(t)) + " read " + ListText(m.value, second) + ".";
    };
    Report("duplicate-elements", explain, evidence, m.key, second);
  }

  void VersionOrder(uint32_t k) {
    const AppendKey& key = a_.keys[k];
    const auto longest = a_.Elements(key.longest);
    uint32_t aborted = kNone;  // the transaction of the last element whose append had failed
    if (!longest.empty()) a_.Step(longest.size(), key.longest_reader);
    const auto read = [&](size_t place) {
      return Capital(Name(key.longest_reader)) + " read " + ListText(key.longest, place);
    };
    for (uint32_t p = 0; p < longest.size(); ++p) {
      Append* append = a_.Find(k, longest[p]);
      if (append == nullptr) {
        const auto explain = [&] {
          return "A read of " + KeyText(k) + " returned " + Text(longest[p]) +
                 ", but nobody ever appended that.\n" + read(p) + ".";
        };
        Report("unwritten", explain, {key.longest_reader}, k, p);
        continue;
      }
      if (key.ambiguous) continue;
      append->position = p;
      const uint32_t writer = append->transaction;
      if (a_.transactions[writer].outcome == Outcome::kFail) {
        const auto explain = [&] {
          return "A read of " + KeyText(k) + " returned " + Text(longest[p]) +
                 ", but the append of that had certainly failed (an aborted read).\n" + read(p) +
                 ", and " + Name(writer) + " had appended " + Text(longest[p]) + ".";
        };
        Report("G1a", explain, {key.longest_reader, writer}, k, p);
        aborted = writer;
        continue;
      }
      a_.happened[writer] = true;
      if (aborted != kNone) {
        const auto explain = [&] {
          return "An append to " + KeyText(k) +
                 " kept an element whose own append had certainly failed.\n" +
                 Capital(Name(writer)) + " appended " + Text(longest[p]) + " to " + KeyText(k) +
                 " behind an element of " + Name(aborted) + ", which had certainly failed; " +
                 Name(key.longest_reader) + " read both: " + ListText(key.longest, p) + ".";
        };
        Report("dirty-update", explain, {writer, aborted, key.longest_reader}, k, p);
        aborted = kNone;
      }
    }
  }

  /// Checks that other transactions see all appends of a transaction to a key, and in their order.
  void Torn() {
    struct Last {
      uint32_t mop, transaction;
    };
    boost::unordered_flat_map<uint32_t, Last> last;  // key → the transaction's latest append
    boost::unordered_flat_map<uint32_t, uint32_t> next_own;  // append → the transaction's next one
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) {
      if (!a_.happened[t]) continue;
      for (uint32_t i = a_.transactions[t].begin; i < a_.transactions[t].end; ++i) {
        if (!a_.mops[i].write || !a_.keys[a_.mops[i].key].suspect) continue;
        const auto [it, fresh] = last.try_emplace(a_.mops[i].key, Last{i, t});
        if (!fresh && it->second.transaction == t) {
          next_own[it->second.mop] = i;
          OwnOrder(t, it->second.mop, i);
        }
        it->second = {i, t};
      }
    }
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) {
      for (uint32_t i = a_.transactions[t].begin; i < a_.transactions[t].end; ++i) {
        const MicroOp& m = a_.mops[i];
        if (m.write || !a_.keys[m.key].suspect || a_.keys[m.key].ambiguous) continue;
        const auto seen = a_.Elements(m.value);
        if (seen.empty()) continue;
        const Append* append = a_.Find(m.key, seen.back());
        if (append == nullptr || append->transaction == t) continue;
        const auto next = next_own.find(append->mop);
        if (next == next_own.end()) continue;
        const auto explain = [&] {
          return "A read of " + KeyText(m.key) +
                 " saw a transaction half done (an intermediate read).\n" + Capital(Name(t)) +
                 " read " + ListText(m.value) + ", which ends in the middle of " +
                 Name(append->transaction) + ". That transaction went on to append " +
                 Text(a_.mops[next->second].value) + ".";
        };
        Report("G1b", explain, {t, append->transaction}, m.key);
      }
    }
  }

  void OwnOrder(uint32_t t, uint32_t first, uint32_t second) {
    const uint32_t k = a_.mops[first].key;
    if (a_.keys[k].ambiguous) return;
    const Append* a = a_.Find(k, a_.mops[first].value);
    const Append* b = a_.Find(k, a_.mops[second].value);
    if (b->position == kNone || (a->position != kNone && a->position < b->position)) return;
    const uint32_t reader = a_.keys[k].longest_reader;
    const auto explain = [&] {
      return "A list does not have the appends of a transaction in their order.\n" +
             Capital(Name(t)) + " appended " + Text(a_.mops[first].value) + " and then " +
             Text(a_.mops[second].value) + " to " + KeyText(k) + ", but " + Name(reader) +
             " read " + ListText(a_.keys[k].longest, b->position) + ".";
    };
    Report("incompatible-order", explain, {t, reader}, k, b->position);
  }

  /// Reports acknowledged appends that no read shows, although a read of the key began later.
  void Lost() {
    const auto call = [&](uint32_t t) { return a_.OperationOf(t).call; };
    for (uint32_t t = 0; t < a_.transactions.size(); ++t) {
      if (a_.transactions[t].outcome != Outcome::kOk) continue;
      const Position ret = a_.OperationOf(t).ret;
      for (uint32_t i = a_.transactions[t].begin; i < a_.transactions[t].end; ++i) {
        const MicroOp& m = a_.mops[i];
        const AppendKey& key = a_.keys[m.key];
        if (!m.write || !key.suspect || key.ambiguous || key.last_reader == kNone) continue;
        if (a_.Find(m.key, m.value)->position != kNone || call(key.last_reader) < ret) continue;
        const auto explain = [&] {
          return "The append of " + Text(m.value) + " to " + KeyText(m.key) +
                 " was acknowledged, but no read shows it.\n" + Capital(Name(t)) +
                 " was acknowledged at event " + std::to_string(ret) + "; " +
                 Name(key.last_reader) + " began later and does not show it.";
        };
        Report("lost-append", explain, {t, key.last_reader}, m.key);
      }
    }
  }

  AppendHistory& a_;
  ModelVerdict& verdict_;
  const ValueTable& values_;
  std::vector<uint32_t> later_;  // by key: the first position of the transaction's later appends
};

}  // namespace

void CheckObservations(AppendHistory* appends, ModelVerdict* verdict) {
  if (!NumberVersions(appends)) return;
  Observations(appends, verdict).Run();
  NumberSuspectVersions(appends);
}

void CheckFutureReads(AppendHistory* appends, std::span<const uint32_t> on_cycles,
                      ModelVerdict* verdict) {
  Observations observations(appends, verdict);
  for (const uint32_t node : on_cycles) {
    if (node < appends->transactions.size()) observations.FutureReads(node, false);
  }
}

}  // namespace cleave
