// Judges recovery by the answers to the final reads, because a probe may show only an open port.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/controller/phases/final/recovery.h"
#include "harness/history/event.h"
#include "harness/run/live/service_survey.h"
#include "harness/run/workload.h"

namespace cleave {

class FinalAnswers {
 public:
  explicit FinalAnswers(const ServiceSurvey& survey) : survey_(survey) {}

  /// Takes every event of a client. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked, bool final);
  /// The nodes that owe an answer: all that were asked, if none has answered. Otherwise those that
  /// used to answer beside the others, and those that refuse a call which their equals answer. The
  /// followers of a store that answers only on its leader owe nothing.
  std::set<const Node*> Owing(const Target& target) const;
  bool HasHoles(const Target& target) const;
  /// These nodes get another round, which shows again what they refuse.
  void AskAgain(const std::set<const Node*>& nodes);
  /// The nodes that have answered all their final calls side by side.
  std::set<const Node*> Readers(const Target& target) const;
  /// Why more final reads are useless; "" if they may still work. They are useless if such reads
  /// have never worked, not even without a fault, while other operations do. The client is then the
  /// likely cause. `at_first`: the main phase alone has shown that.
  std::string NeverWorked(bool at_first) const;
  /// Corrects what the probes have said. `leader` counts if the target's clients follow it.
  void Judge(const RecoveryPhase& phase, const std::string& leader, const KeyCoverage& keys,
             Recovery* recovery) const;

 private:
  struct Reads {
    int64_t answered = 0, failed = 0;
    std::string error;  // the last one
    /// The names of calls, by how they have ended last.
    std::set<std::string> served, holes;
  };

  /// The calls of one function that only read, or its other calls.
  struct Kind {
    bool answered = false, final = false;
    int64_t failed_since = 0;                               // its last answer
    int64_t failed_calmly = 0, failed_calmly_at_first = 0;  // before the first fault
    std::string error;                                      // the last one of these
  };

  bool ServedBesideOthers(const Node* node) const;
  /// How many calls the node refuses, although nodes that refuse nothing have answered them.
  size_t HolesOf(const Node* node, const Target& target) const;
  void JudgeHoles(const Node& node, size_t holes, Recovery* recovery) const;

  const ServiceSurvey& survey_;
  std::map<std::pair<std::string, bool>, Kind> kinds_;
  std::map<int32_t, std::string> open_;  // the name of each process's final call
  std::map<const Node*, Reads> final_;
  std::set<std::string> answerers_;
  std::string error_;  // the last one of a node that has answered
};

}  // namespace cleave
