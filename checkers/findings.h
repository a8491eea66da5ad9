// Findings collects the anomalies of a checker that reads a history once. It counts all of them,
// explains the first few, watches the limits of time and memory, and turns the result into a
// verdict.
#pragma once

#include <initializer_list>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/budget.h"
#include "checkers/checker.h"
#include "checkers/function_named.h"
#include "checkers/no_index.h"

namespace cleave {

/// The explanation of an anomaly for people, and its details for programs.
struct Explained {
  std::string explanation;
  Json detail;
  std::string kind = {};  // see Anomaly
};

/// What a checker returns at its end, in addition to the anomalies.
struct Shown {
  std::string valid;    // the reason of a valid verdict
  std::string unknown;  // if not empty: why a history without anomalies is not valid but unknown
  Json data = Json::object();
};

class Findings {
 public:
  Findings(const History& history, const CheckOptions& options)
      : history_(history), options_(options), budget_(options) {}

  const History& history() const { return history_; }
  const CheckOptions& options() const { return options_; }
  const Budget& budget() const { return budget_; }
  const ValueTable& values() const { return history_.values(); }
  const Operation& op(uint32_t i) const { return history_.operations()[i]; }

  /// Counts an anomaly. `name` must outlive this object. Operations that are kNone are left out of
  /// the evidence. `explain` returns the Explained; it is not called for anomalies that are only
  /// counted.
  template <class Explain>
  void Report(const char* name, KeyId key, std::span<const uint32_t> operations, Explain explain) {
    if (Counted(name)) return Keep(name, key, operations, explain());
    NoteUnlisted(name, operations);
  }
  template <class Explain>
  void Report(const char* name, KeyId key, std::initializer_list<uint32_t> operations,
              Explain explain) {
    Report(name, key, std::span(operations.begin(), operations.size()), std::move(explain));
  }
  /// Whether the limit is reached, so that further anomalies are only counted.
  bool Full() const { return result_.anomalies.size() >= options_.max_anomalies; }
  /// Counts more anomalies of a kind without explaining them.
  void CountMore(const char* name, uint64_t more);
  /// Takes the operations of such an anomaly: see kLatestLostWrite.
  void NoteUnlisted(const char* name, std::span<const uint32_t> operations);
  uint64_t Count(std::string_view name) const;

  /// Counts the steps that an operation takes. Throws OverBudget.
  void Step(uint64_t steps, uint32_t operation) {
    budget_.Step(steps, [&] { return Where(operation); });
  }
  /// Call before allocating `bytes` for `what`. Throws OverBudget if that exceeds the limit.
  void Hold(uint64_t bytes, const char* what);

  /// "process 3".
  std::string Who(uint32_t operation) const;
  /// "process 3's add (event 7)". The event is the completion, or the call if there is none.
  std::string Name(uint32_t operation) const;
  /// "(event 7)".
  static std::string Event(Position position) { return "(event " + std::to_string(position) + ")"; }
  /// The event by which explanations name the operation: its completion, or its call if there is
  /// none.
  Position Found(uint32_t operation) const;
  std::string Text(ValueId value) const { return values().ToShortText(value); }
  std::string Of(KeyId key) const;

  /// Records that a part of the history was not judged. The verdict is then not valid.
  void LeaveOut(const std::string& why) {
    if (left_out_.empty()) left_out_ = why;
  }
  bool Any() const { return result_.anomaly_count > 0; }

  /// The verdict: invalid if there is an anomaly, unknown if `shown.unknown` says why, else valid.
  CheckResult Conclude(const char* checker, Shown shown);

 private:
  bool Counted(const char* name);
  void Keep(const char* name, KeyId key, std::span<const uint32_t> operations, Explained words);
  std::string Where(uint32_t operation) const;

  const History& history_;
  const CheckOptions& options_;
  const Budget budget_;
  CheckResult result_;
  std::vector<std::pair<std::string_view, uint64_t>> counts_;  // by name, in order of appearance
  std::map<std::string_view, uint32_t> latest_unlisted_;       // by name, a first cited operation
  uint64_t held_ = 0;
  std::string left_out_;  // why the first such part was not judged
};

/// Runs a checker, `look(Findings*) → Shown`. Whatever stops the checker, the anomalies found
/// until then still count.
template <class Look>
CheckResult Judged(const char* checker, const History& history, const CheckOptions& options,
                   Look look) {
  Findings findings(history, options);
  Shown shown;
  try {
    shown = look(&findings);
  } catch (const OverBudget& over) {
    shown.unknown = std::string("undecided: ") + over.what();
  } catch (const std::exception& problem) {
    if (!findings.Any()) throw;
    findings.LeaveOut(problem.what());
  }
  return findings.Conclude(checker, std::move(shown));
}

/// a + b. Throws std::invalid_argument if the sum does not fit into 64 bits.
inline int64_t Sum(int64_t a, int64_t b) {
  int64_t sum;
  if (__builtin_add_overflow(a, b, &sum)) {
    throw std::invalid_argument("a sum of the history's numbers does not fit into 64 bits");
  }
  return sum;
}

/// JSON writes the keys of maps as strings, so the key "7" must mean the number 7. This function
/// maps such a string to the number if the history has the number. It looks each value up only
/// once.
class SameNumbers {
 public:
  explicit SameNumbers(const ValueTable& values) : values_(values) {}
  ValueId operator()(ValueId value);

 private:
  const ValueTable& values_;
  std::vector<ValueId> same_;  // by value; kNoValue: not looked up yet
};

/// Appends a value to a list in the figures, which keeps only the first hundred.
void ListValue(Json* list, const ValueTable& values, ValueId value);
/// The same for a map from values to how often they came.
void ListValue(Json* map, const ValueTable& values, ValueId value, uint32_t times);

/// How many values ListValue keeps.
inline constexpr size_t kMostValuesListed = 100;

/// "3 lost, 1 duplicated". Counts of 0 are left out; "" if all are 0.
std::string CountsInWords(std::span<const std::pair<std::string_view, uint64_t>> counts);

}  // namespace cleave
