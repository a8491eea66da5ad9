// The key "facts" of a target file, or the file NAME.facts.json beside a compiled target: where a
// node tells its role, its term and its position. See docs/invariants.md.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"
#include "harness/run/cluster.h"
#include "targets/described/facts/state_rules.h"
#include "targets/described/requests/probe.h"

namespace re2 {
class RE2;
}

namespace cleave {

struct TargetInfo;
class FactLeaders;
class Target;

struct FactPosition {
  std::vector<std::string> names;   // a number, and what else tells two positions apart
  std::vector<std::string> values;  // that it determines
  bool committed = false;           // it never goes back while the process lives
};

struct FactSource {
  std::string field;  // "facts[0]"
  NodeProbe ask;      // empty: `log` is set
  std::shared_ptr<const re2::RE2> log;
  std::vector<FactPosition> positions;
  StateRules rules;
  std::set<std::string> declared;  // the values that the file names
  std::string role;                // of each node that writes such a line
  std::string leader;              // the role of a leader, in lower case; "": "leader" or true
  std::string group;               // unless a value tells it
  std::chrono::milliseconds every{100};
  bool one_moment = false;   // an answer is consistent, so it need not be confirmed
  bool stores_votes = true;  // its terms survive a restart
  bool optional = false;     // not every build of the store answers
  bool until_unexpected = false;  // once an answer does not fit "expect", no later one will

  /// The named values of an answer, or of a line; not an object if there are none.
  Json ValuesOfAnswer(const ProbeAnswer& answer) const;
  Json ValuesOfLine(const std::string& line) const;

  /// When to ask a node again whose answer has just come after `took`. All nodes are asked at the
  /// same moments, when they are most often at one position. A slow node skips some of them.
  std::chrono::steady_clock::time_point NextQuestion(
      std::chrono::steady_clock::time_point now, std::chrono::steady_clock::duration took) const;
};

/// Throws UsageError.
std::vector<FactSource> ReadFactSources(const JsonReader& in, const ProbeReader& probes);

/// A store whose nodes can be asked.
class FactTeller {
 public:
  virtual ~FactTeller() = default;
  virtual const std::vector<FactSource>& fact_sources() const = 0;
  /// Where the store wants to hear who leads; nullptr if it finds that out itself.
  virtual FactLeaders* leaders() const { return nullptr; }
  /// Throws only when it is cancelled, or if the program is missing.
  virtual asio::awaitable<ProbeAnswer> AskForFacts(const Node& node,
                                                   const FactSource& source) const = 0;
};

/// nullptr if the target has no facts. `target` must outlive the result.
std::shared_ptr<const FactTeller> FactTellerOf(const TargetInfo& info, const Target& target);

}  // namespace cleave
