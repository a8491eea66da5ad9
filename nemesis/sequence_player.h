// Plays sequences at the pace of the store. A step may wait for one of these events:
//
//   failover  a node that no fault has taken away acknowledges a write
//   leader    the store names another leader; a failover if it never names one
//   service   the clients of every running node get answers again
//   snapshot  a node needs a snapshot; half of "within" if the store cannot tell
//
// No wait is endless, because a store may be right not to react.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/generator.h"
#include "harness/run/test_options.h"

namespace cleave {

/// What the player needs to know beside the events of the run.
struct SequenceStage {
  /// Calls its argument once, now or later, with the name of a node or "".
  using Question = std::function<void(std::function<void(const std::string&)>)>;
  std::vector<std::string> nodes;
  Question leader;
  Question needs_snapshot;  // may be empty
  std::function<bool(const std::string& node)> running;
  std::function<void(const std::string& line)> log;
  std::vector<std::string> avoid;  // see TargetInfo
};

/// The run's log has this and the name of a sequence, when its last fault has begun.
inline constexpr char kPlayedSequence[] = "played the sequence ";
/// And this, with milliseconds.
inline constexpr char kFailoverTook[] = "the failover took ";

struct PlayedSequences {
  GeneratorPtr generator;                     // for the nemesis
  std::function<void(const Event&)> observe;  // must get every invocation and completion
};

/// At least one of options.sequences must be playable.
PlayedSequences PlaySequences(const TestOptions& options, SequenceStage stage);

}  // namespace cleave
