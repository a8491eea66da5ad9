// Judges recovery by the answers to the final reads, because a probe may show only an open port.
#pragma once

#include <map>
#include <set>
#include <string>

#include "harness/history/event.h"
#include "harness/run/final/recovery.h"
#include "harness/run/final/turns.h"
#include "harness/run/workload.h"

namespace cleave {

/// "abort: the queue is dead".
std::string ErrorInOneLine(const Json& error);

class FinalAnswers {
 public:
  /// Takes every completion of a client. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked, bool final, bool struck);
  /// The nodes that owe an answer: all that were asked, if none has answered. Otherwise those that
  /// used to answer beside the others. The followers of a store that answers only on its leader owe
  /// nothing.
  std::set<const Node*> Owing(const Target& target) const;
  /// Corrects what the probes have said. `leader` counts if the target's clients follow it.
  void Judge(const RecoveryPhase& phase, const std::string& leader, const KeyCoverage& keys,
             Recovery* recovery) const;

 private:
  struct Reads {
    int64_t answered = 0, failed = 0;
    std::string error;  // the last one
  };

  bool ServedBesideOthers(const Node* node) const;

  Turns reads_, all_;
  std::map<const Node*, Reads> final_;
  std::set<std::string> answerers_;
  std::string error_;  // the last one of a node that has answered
};

}  // namespace cleave
