// The rules for the state of one node. The run checks each state as it comes, and the judge checks
// the same states again from kFactsFile, in which they follow the rules of their source:
//
//   {"rules-of": "facts[0]", "always": [{"rule": "vote <= term", "after-recovery": true}],
//    "durable": ["vote"]}
//   {"time": 1200000000, "node": "n2", "life": 2, "source": "facts[0]", "restarted": true,
//    "state": {"term": 7, "vote": 6}}, and perhaps "lost-disk", "late", "missing" and the rest of a
//   stream
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/verdict/run_checks.h"
#include "targets/described/facts/state_rules.h"
#include "targets/described/facts/term_recorder.h"

namespace cleave {

struct StateFact {
  TermStream stream;
  std::string source;  // "facts[0]"
  Json state;          // numbers, by name
  uint64_t life = 0;   // see PositionFact
  bool restarted = false;
  bool lost_disk = false;  // a fault may have damaged or replaced it
  bool late = false;       // it may stem from another life, or a stall may have delayed it
  int64_t time = 0;
  Json missing = nullptr;  // the names for which an answer had no number
};

/// The lines of kFactsFile.
Json ToJson(const StateFact& fact);
Json LineOfRules(const std::string& source, const StateRules& rules);

class RuleCheck {
 public:
  /// Takes any line of kFactsFile. Returns an anomaly if it is the first to break some rule.
  std::optional<Anomaly> TakeLine(const Json& line);
  /// Has no result if no source has rules.
  std::optional<CheckResult> Result() const;

 private:
  struct Always {
    StateRule rule;
    bool evaluated = false;
    std::map<TermStream, uint64_t> recovered = {};  // the last life in which it has held
    std::set<TermStream> recovering = {};           // their last state breaks it, with an excuse
  };
  struct Durable {
    std::string name;
    std::map<TermStream, StateFact> last = {};
    std::set<TermStream> vanished = {};  // it has been missing since a restart
  };
  struct Source {
    std::vector<Always> always;
    std::vector<Durable> durable;
    uint64_t states = 0;
    /// For each value that a node has told: whether its last answer lacked it.
    std::map<std::pair<TermStream, std::string>, bool> gone;
  };

  void TakeRules(const Json& line);
  void Check(Always& always, const StateFact& fact);
  void Check(Durable& durable, const StateFact& fact);
  static void NoteVanishedValues(const Source& source, CheckResult* result);
  void Report(Anomaly anomaly, const StateFact& fact);

  std::map<std::string, Source> sources_;
  std::set<std::string> unordered_;  // nodes whose durable values may go back
  CheckResult result_;
};

std::optional<CheckResult> JudgeRules(const RunFacts& facts);
std::string HeadlineOfRules(const CheckResult& result);

}  // namespace cleave
