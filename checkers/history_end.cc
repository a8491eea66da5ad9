// Reads the marks that harness/controller/phases/final/convergence_reads.h leaves in a history.
#include "checkers/history_end.h"

#include <algorithm>

#include "checkers/final_reads.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/convergence.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {

HistoryEnd::HistoryEnd(const History& history, const CheckOptions& options)
    : history_(history),
      prefix_(options.prefix),
      marks_(MarksFinalReads(history)),
      phase_(FinalPhase(history)) {
  for (const RunMark& event : history.course().Marks({kOverdueMark, kCaughtUpMark})) {
    if (event.position < phase_) continue;
    if (event.name == kOverdueMark) overdue_ = event.position;
    if (event.name != kCaughtUpMark) continue;
    for (const Json& key : ListAt(event.value, "keys")) caught_up_.insert(key);
  }
}

std::vector<uint32_t> HistoryEnd::ReadsOf(std::span<const uint32_t> operations) {
  if (prefix_) return {};
  std::vector<uint32_t> reads = FinalReads(history_, operations, marks_, phase_);
  LastReads of_result(history_);
  bool written = false, asked = false;
  for (size_t i = operations.size(); i-- > 0;) {
    const Operation& op = history_.operations()[operations[i]];
    if (op.function != kRead) {
      written = written || op.outcome != Outcome::kFail;
      continue;
    }
    asked = asked || op.final || op.call > phase_;
    if (op.call < overdue_ || op.outcome != Outcome::kOk || op.output == kNoValue) continue;
    if (of_result.IsLast(operations[i], op.output)) reads.push_back(operations[i]);
  }
  std::ranges::sort(reads);
  reads.erase(std::unique(reads.begin(), reads.end()), reads.end());
  if (written) ++written_;
  if (written && reads.empty()) ++(asked ? unreadable_ : unasked_);
  return reads;
}

void HistoryEnd::NoteUnreadKeys(CheckResult* result) const {
  const auto note = [&](CheckEnding ending, uint64_t keys, const char* cause) {
    if (keys == 0) return;
    result->unchecked.push_back(
        {ending, Format("{} of {}", Grouped(keys), NumberOf("written key", written_)), cause});
    if (result->verdict != Verdict::kValid) return;
    result->reason += Format("; not checked: {}", result->unchecked.back().Words());
    if (ending == CheckEnding::kUnfinished) result->verdict = Verdict::kUnknown;
  };
  note(CheckEnding::kDoesNotApply, unasked_, "no final read was sent");
  note(CheckEnding::kUnfinished, unreadable_, "no final read was answered");
}

bool HistoryEnd::CaughtUp(KeyId key) const {
  if (caught_up_.empty()) return false;
  if (key == kNoKey) return caught_up_.contains(Json());
  return caught_up_.contains(history_.values().ToJson(history_.keys()[key]));
}

void HistoryEnd::ReportStall(std::initializer_list<uint32_t> operations, Findings* findings) {
  const uint32_t read = *std::prev(operations.end());
  const KeyId key = findings->op(read).key;
  findings->Report("stalled", key, operations, [&] {
    return Explained{
        Format("The replicas{} caught up only at the next write.\n"
               "After all of --recovery-time, {}{} returned {}, and they had not converged. They "
               "did as soon as Cleave wrote something else, so the data still exists. One cause is "
               "a new Raft leader that appends no entry of its own. If the store is only slow, "
               "raise --recovery-time.",
               findings->Of(key), findings->Name(read), OnNode(findings->history(), read),
               findings->Text(findings->op(read).output)),
        Json::object()};
  });
}

}  // namespace cleave
