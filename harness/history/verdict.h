// The verdict of a checker on a history, with evidence that a person can follow.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/history/operation.h"

namespace cleave {

/// From best to worst: the verdict of a run is the worst of its checkers'.
enum class Verdict : uint8_t {
  kValid,
  kUnknown,  // not decided within the bounds of time and memory, or the checker threw
  kVacuous,  // the run proved nothing: too few ok operations, or a requested fault never took
             // effect
  kInvalid,
};

/// "valid", "unknown", "vacuous" or "invalid".
const char* VerdictName(Verdict verdict);
/// The exit code of a command that ends with this verdict: 0 valid, 1 invalid, 2 unknown or
/// vacuous.
int ExitCode(Verdict verdict);
/// The exit code of a command that the machine has kept from reaching a verdict.
inline constexpr int kEnvironment = 255;

/// A named violation with the few operations that prove it.
struct Anomaly {
  std::string name;         // "stale-read", "lost", "G1c", …: the field's term
  /// The first line says in a plain sentence what happened; the further lines, if there are any,
  /// prove it with processes, values and events (see verdict_words.h).
  std::string explanation;
  std::vector<uint32_t> operations;  // indices into History::operations(), the smallest evidence
  KeyId key = kNoKey;
  Json detail;  // data for programs, beside the sentences; may be null
  /// The field's term for its shape, where its name does not tell: "write skew". Else empty.
  std::string kind = {};
  /// The store's own words that tell this crash or corruption from another one. Else empty.
  std::string log_line = {};
};

/// The kind of an anomaly that has none of its own: "stale read", "stale row", "lost write",
/// "duplicate", "lost update", "two holders", or else its name. Suites can expect kinds.
std::string KindOfName(const std::string& name, const Json& detail);

/// One bug shows as several anomalies of one family, depending on the workload and on chance.
enum AnomalyFamily : unsigned { kLosesWrites = 1, kAnswersWrongly = 2, kBreaksIsolation = 4 };
/// The families to which an anomaly may belong, as bits; 0 if it stands for itself.
unsigned FamiliesOf(const std::string& name, const std::string& kind);

/// The four ways in which a check, or one step of it, can end.
enum class CheckEnding : uint8_t {
  kProved,
  kFoundAnomaly,
  kDoesNotApply,  // the store or the run offers no way to check this
  kUnfinished,    // it was due, but it failed, ran out of time, or had too little to judge
};

/// "proved", "found-anomaly", "does-not-apply" or "unfinished".
const char* EndingName(CheckEnding ending);

/// Something that a check has left out.
struct Unchecked {
  CheckEnding ending = CheckEnding::kUnfinished;  // or kDoesNotApply
  std::string subject;                            // "the data of n3"
  std::string cause;                              // "the node has no copy"; may be empty

  /// "the data of n3 (the node has no copy)"
  std::string Words() const;
  bool operator==(const Unchecked& other) const = default;
};

Json ToJson(const Unchecked& unchecked);
Unchecked UncheckedFromJson(const Json& json);

/// One checker's answer. `anomalies` is cut to a readable number; `anomaly_count` is the full
/// number.
struct CheckResult {
  std::string checker;
  Verdict verdict = Verdict::kValid;
  std::string reason;  // one sentence: why this verdict
  std::vector<Anomaly> anomalies;
  uint64_t anomaly_count = 0;
  Json data;  // figures for the report and results.json, e.g. latencies, counts
  /// Rules and renderers read this list. The reason only repeats it for people.
  std::vector<Unchecked> unchecked = {};
  /// False if all of the check was left out, so that a valid verdict shows nothing.
  bool applies = true;
  /// Whether it has judged the store's data, and not only the course of the run.
  bool judged_data = false;

  CheckEnding ending() const;
};

/// In the `data` of a checker that ran out of the machine's memory, not out of its allowance.
inline constexpr char kMachineOutOfMemory[] = "machine-out-of-memory";

/// The form in results.json. Operations are cited by the index of their invocation's event,
/// together with their description, so that the file can be read without the history.
class History;
Json ToJson(const CheckResult& result, const History& history);

}  // namespace cleave
