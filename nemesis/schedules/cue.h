// What a step can wait for, instead of a time.
#pragma once

#include <cstdint>
#include <string>

#include "harness/base/json_reader.h"
#include "nemesis/points/aim.h"

namespace cleave {

/// The member "after" of a fault. It names at most one event. Events count from the moment at
/// which the operation before it took effect, or the main phase began.
struct Cue {
  /// What the store says of its leader: see LeaderWatch.
  enum Leader : uint8_t {
    kAnyLeader,
    kNew,       // another node leads
    kReplaced,  // another node leads, and writes succeed without the old one
    kSteady,    // all other nodes follow one leader, and writes succeed
  };
  /// The waits of sequences, which go at the pace of the store.
  enum Paced : uint8_t {
    kUnpaced,
    // These four become a `delay`.
    kBeats,
    kLease,   // until the others have had time to take over what a silent node holds
    kActing,  // a random part of the time that the last action took
    kMoving,  // ShareBeforeStrike of the time that the last successful move took
    // These get a `limit`, because a store may be right not to react.
    kFailover,    // a node that is not away acknowledges a write, or a new leader cannot write
    kElection,    // the store names another leader; kFailover if it never names one
    kService,     // the clients of every running node get answers; of one, if only leaders serve
    kSnapshot,    // `needs_snapshot`; half of the limit if the store cannot tell
    kAnswer,      // an operation succeeds on the node "old", or its log shows an effect
    kLastWrites,  // some keys have got their last write on the node "a": see last_writes.h
    kMoment,      // the next fault would meet the work that it is for: see work_steps.h
    // The step's own requests have ended: see SequenceStage::send.
    kSentWrites,
    kSentReads,
    kWork,  // the application works again: see work_wait.h
  };

  int64_t ok = 0;      // so many operations of clients succeeded
  std::string f = {};  // of this function; "": of any
  Leader leader = kAnyLeader;
  std::string log = {};         // a regular expression: a line of a node's log matches
  bool needs_snapshot = false;  // a node lacks entries that the others have dropped
  std::string action = {};      // a run of this action begins
  CallAim call = {};            // a server has made this system call
  /// The event is on this node; "": on any. For kReplaced it is the old leader; "": the node that
  /// led when the events began to count.
  std::string node = {};
  /// Nanoseconds to wait after that; without an event, after the operation before it took effect.
  int64_t delay = 0;
  int64_t limit = 0;  // nanoseconds after which the step does without its event; 0: never
  Paced paced = kUnpaced;
  double beats = 0;  // how long kBeats lasts, or the limit of an event; 0: the event is expected

  bool HasEvent() const {
    return ok > 0 || leader != kAnyLeader || !log.empty() || needs_snapshot || !action.empty() ||
           !call.empty() || paced >= kFailover;
  }
  bool AwaitsFailover() const { return leader == kReplaced || leader == kSteady; }
};

/// Throws UsageError for the first mistake.
Cue ReadCue(const JsonReader& in);
Json ToJson(const Cue& cue);

}  // namespace cleave
