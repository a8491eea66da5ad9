// See append_levels.h.
#include "checkers/transactions/lists/append_levels.h"

#include <algorithm>
#include <map>

#include "checkers/no_index.h"
#include "checkers/transactions/level_methods.h"

namespace cleave {
namespace {

/// The longest list of committed elements that was read from a key.
struct CommittedList {
  std::vector<ValueId> elements;
  uint32_t reader = kNone;
};
using CommittedLists = std::map<uint32_t, CommittedList>;  // by key

/// Returns false if the read contradicts `longest`, or shows an element that nobody appended.
bool ExtendCommitted(const AppendHistory& appends, uint32_t t, const MicroOp& read,
                     CommittedList* longest) {
  size_t place = 0;
  appends.Step(appends.Elements(read.value).size(), t);
  for (const ValueId element : appends.Elements(read.value)) {
    const Append* const append = appends.Find(read.key, element);
    if (append == nullptr) return false;
    if (!appends.Happened(append->transaction)) continue;
    if (place == longest->elements.size()) {
      longest->elements.push_back(element);
      longest->reader = t;
    }
    if (longest->elements[place++] != element) return false;
  }
  return true;
}

/// A dirty read shows elements that a rollback removes again. So lists that contradict each other
/// may still agree on the committed elements. Returns nothing unless they do on all ambiguous keys.
std::optional<CommittedLists> WithoutRollbacks(const AppendHistory& appends) {
  CommittedLists lists;
  for (uint32_t t = 0; t < appends.transactions.size(); ++t) {
    const Transaction& txn = appends.transactions[t];
    for (uint32_t i = txn.begin; i < txn.end && txn.outcome != Outcome::kFail; ++i) {
      const MicroOp& m = appends.mops[i];
      if (!appends.keys[m.key].ambiguous) continue;
      const bool fits = m.write ? appends.Find(m.key, m.value)->mop == i
                                : ExtendCommitted(appends, t, m, &lists[m.key]);
      if (!fits) return std::nullopt;
    }
  }
  return lists;
}

/// Adds the reads that show in which order the cited transactions appended.
void CiteListReaders(const AppendHistory& appends, const CommittedLists& committed,
                     Anomaly* anomaly) {
  std::vector<uint32_t>& cited = anomaly->operations;  // every operation is a transaction
  std::map<uint32_t, uint32_t> first_writer;           // by key
  for (const uint32_t t : std::vector<uint32_t>(cited)) {
    for (const MicroOp& m : appends.MopsOf(t)) {
      if (!m.write) continue;
      const bool alone = first_writer.try_emplace(m.key, t).first->second == t;
      if (alone && appends.transactions[t].outcome == Outcome::kOk) continue;
      const auto list = committed.find(m.key);
      cited.push_back(list == committed.end() ? appends.keys[m.key].longest_reader
                                              : list->second.reader);
    }
  }
  std::erase(cited, kNone);
  std::sort(cited.begin(), cited.end());
  cited.erase(std::unique(cited.begin(), cited.end()), cited.end());
}

}  // namespace

std::optional<JudgedLevels> JudgeAppendLevels(const AppendHistory& appends, const NameSet& models,
                                              const CheckOptions& options, const Budget& budget,
                                              ModelVerdict* verdict) {
  const std::optional<CommittedLists> committed = WithoutRollbacks(appends);
  if (!committed) return std::nullopt;
  // Nothing else is inferred from the reads of such keys, and only read uncommitted needs no more.
  const bool needs_reads = AssumesKeys(options) || !options.anomalies.empty() ||
                           std::any_of(models.begin(), models.end(), OfSingleObjects);
  if (!committed->empty() && needs_reads) return std::nullopt;
  IsolationHistory history = MakeIsolationHistory(appends);
  for (const auto& [key, list] : *committed) {
    history.known_order[key] = WritersOfList(appends, history, key, list.elements);
  }
  CheckResult evidence;
  JudgedLevels judged = JudgeLevels(appends, &history, models, options, budget, &evidence);
  for (Anomaly& anomaly : evidence.anomalies) CiteListReaders(appends, *committed, &anomaly);
  verdict->Refute(judged.violated, std::move(evidence));
  return judged;
}

}  // namespace cleave
