// One round of storm:strikes: a short fault that begins at a certain message inside a request.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/run/cluster.h"

namespace cleave {

struct RequestFault {
  /// The first three come before the message arrives, and the others after it.
  enum Kind : uint8_t {
    kHoldLink,     // from the sender to the receiver
    kHoldInbound,  // all links to the receiver
    kHoldAll,
    kHoldPair,      // both directions between the two
    kHoldOutbound,  // all links from the sender
    kIsolate,       // all links of the sender
    kLoseAnswer,
    kStall,  // the sender
    kCrash,  // the sender restarts at once, and the receiver reaches it later than others do
    kCrashAll,
    kAbsence,  // the sender's disk and links are slow, and then it dies and stays away
  };
  enum Death : uint8_t { kKill, kPowerLoss, kTornPowerLoss };

  int64_t number = 0;
  Kind kind = kHoldAll;
  /// The messages between these two nodes count, and each answers the one before. The first node
  /// sends the first one. On a single node both are 0.
  Link pair = {0, 0};
  /// 0: the strike follows the acknowledgement of a write, whose last messages may still be on
  /// their way to the second node. That node then counts as the sender.
  int message = 1;
  int64_t ms = 0;         // how long the hold, the stall or the absence lasts
  int64_t delay_ms = 0;   // about the longest delay of a link, from this round on
  bool overlaps = false;  // the next strike comes during this one
  Death death = kKill;
  uint64_t seed = 0;  // of the delays, and of what a disk loses

  int sender() const { return message % 2 == 1 ? pair.first : pair.second; }
  int receiver() const { return message % 2 == 1 ? pair.second : pair.first; }
  bool HoldsItsMessage() const { return kind <= kHoldAll; }
  bool OnlyHolds() const { return kind <= kIsolate; }
  bool Crashes() const { return kind >= kCrash; }
  /// The links that close at the message.
  std::set<Link> Links(int nodes) const;
  /// Whether it needs none of these ingredients of a storm.
  bool DoesWithout(const std::set<std::string>& ingredients) const;

  /// "At message 3 after a request, from n1 to n2".
  std::string When() const;
  /// "the link from n1 to n2 was held for 600 ms".
  std::string What() const;
};

/// What the strikes of a storm are drawn from.
struct StrikeSpace {
  uint64_t seed = 0;
  std::vector<Link> pairs = {};           // of nodes that talk to each other; none on a single node
  std::vector<int64_t> timeouts_ms = {};  // of the store; ascending, and at least one
  std::set<std::string> without = {};     // see kStormIngredients
  /// Requests wait for any link that is held, as with shards, and find no way around it.
  bool needs_each_link = false;
};

/// The kinds, the links, the messages and the lengths take turns, each in a cycle of its own.
/// Strike 0 holds a pair of links alone, which shows whether the store needs each link.
RequestFault DrawStrike(const StrikeSpace& space, int64_t number);

/// For the parameter kDrawnCourse. ReadRequestFaults throws UsageError.
Json ToJson(const std::vector<RequestFault>& strikes);
std::vector<RequestFault> ReadRequestFaults(const Json& json, int nodes);

}  // namespace cleave
