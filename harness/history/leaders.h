// Who led in a run. A store names its leader, or one for each replica group. Otherwise Cleave
// guesses from the traffic. A guess may raise a doubt, but never proves anything, so each query
// says whether it trusts one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/store_shape.h"

namespace cleave {

/// The history has this event, with {"node": NAME}, when Cleave's guess of the leader changes.
inline constexpr char kGuessedLeaderMark[] = "guessed-leader";

class Leaders {
 public:
  /// What Cleave has learnt at one moment.
  struct Report : FaultMoment {
    std::string node;        // "": none leads, or none is known
    std::string group = {};  // "": the whole store
    bool guessed = false;
  };
  struct Change {
    int64_t time;
    std::string node;
    std::string group = {};
  };

  Leaders() = default;
  /// `rejoined` says when old leaders followed again.
  Leaders(std::vector<Report> reports, std::vector<Change> rejoined, const RecordedShape& shapes);

  // These trust guesses, and know all groups.

  const std::vector<Report>& reports() const { return reports_; }
  bool MayHaveLed(const std::string& node, int64_t until) const;
  /// "" if none was ever known.
  std::string LastNamedOrGuessed() const;
  struct ChangeCount {
    size_t all = 0;
    size_t guessed = 0;  // those in which the old leader or the new one was only a guess
  };
  ChangeCount ChangesWithGuesses() const;

  // These know only what the store has said.

  /// The first leader of each group, and then each one that differs from the one before it.
  const std::vector<Change>& named() const { return named_; }
  size_t changes() const { return named_.size() - groups_.size(); }
  /// Whether these lead several groups. A store with one group is like one that declares none.
  bool grouped() const { return several_groups_ && !named_.empty(); }
  /// False for the runs of versions that did not ask.
  bool recorded() const { return recorded_; }
  /// "" if none was named yet.
  std::string At(int64_t time, const std::string& group = "") const;
  /// Whether the node was the leader of some group.
  bool Led(const std::string& node, int64_t time) const;
  std::optional<int64_t> Rejoined(const std::string& node, int64_t from, int64_t until) const;

 private:
  std::vector<Report> reports_;
  std::vector<Change> named_, rejoined_;
  std::map<std::string, std::vector<Change>> groups_;  // the same as `named_`, by group
  bool recorded_ = false, several_groups_ = false;
};

}  // namespace cleave
