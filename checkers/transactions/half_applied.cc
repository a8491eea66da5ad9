// See half_applied.h.
#include "checkers/transactions/half_applied.h"

#include <algorithm>
#include <map>

#include "checkers/no_index.h"

namespace cleave {
namespace {

/// Two appends of one transaction.
struct SeenAndUnseen {
  uint32_t transaction;
  const MicroOp *seen, *unseen;
};

/// By the key of the append that was seen.
std::map<uint32_t, std::vector<SeenAndUnseen>> PartlySeen(const AppendHistory& a) {
  std::map<uint32_t, std::vector<SeenAndUnseen>> found;
  for (uint32_t t = 0; t < a.transactions.size(); ++t) {
    if (!a.Happened(t)) continue;
    const MicroOp *seen = nullptr, *unseen = nullptr;
    for (const MicroOp& m : a.MopsOf(t)) {
      if (!m.write || a.keys[m.key].ambiguous || a.keys[m.key].last_reader == kNone) continue;
      (a.Find(m.key, m.value)->position == kNone ? unseen : seen) = &m;
    }
    if (seen != nullptr && unseen != nullptr) found[seen->key].push_back({t, seen, unseen});
  }
  return found;
}

std::vector<Edge> CycleOfHalf(const AppendHistory& a, const SeenAndUnseen& half, uint32_t early,
                              uint32_t late) {
  const uint32_t key = half.unseen->key;
  const auto lacking = std::ranges::find_if(
      a.MopsOf(late), [key](const MicroOp& m) { return !m.write && m.key == key; });
  return {{late, half.transaction, EdgeType::kRw, a.names[key].name, lacking->value,
           half.unseen->value},
          {half.transaction, early, EdgeType::kWr, a.names[half.seen->key].name, half.seen->value},
          {early, late, EdgeType::kRt}};
}

}  // namespace

std::vector<Edge> FindHalfApplied(const AppendHistory& a) {
  const auto halves = PartlySeen(a);
  for (uint32_t early = 0; early < a.transactions.size(); ++early) {
    for (const MicroOp& read : a.MopsOf(early)) {
      if (read.write || !halves.contains(read.key)) continue;
      for (const SeenAndUnseen& half : halves.at(read.key)) {
        a.Step(1, early);
        const uint32_t late = a.keys[half.unseen->key].last_reader;
        if (early == half.transaction || late == half.transaction) continue;
        const bool shows =
            a.Find(read.key, half.seen->value)->position < a.Elements(read.value).size();
        if (shows && a.OperationOf(early).ret < a.OperationOf(late).call) {
          return CycleOfHalf(a, half, early, late);
        }
      }
    }
  }
  return {};
}

}  // namespace cleave
