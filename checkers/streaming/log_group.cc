// Judges the promise that a consumer group consumes each message, at least once or exactly once.
// All subscribers form one group, and an operation consumes what it polls if it commits.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/final_reads.h"
#include "checkers/streaming/log_history.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class ConsumerGroup {
 public:
  ConsumerGroup(const LogHistory& log, bool only_once, Findings* findings)
      : log_(log),
        findings_(*findings),
        only_once_(only_once),
        consumer_(log.messages.size(), kNone) {}

  GroupProgress Judge() {
    for (const LogOperation& o : log_.operations) {
      if (o.subscribed && !o.aborted) Consume(o);
    }
    if (findings_.options().prefix) return progress_;  // The group may still go back to a gap.
    if (!perhaps_.empty()) DropLateCommits();
    std::ranges::sort(blind_, {}, &BlindPoll::from);
    for (auto& [key, gaps] : FindGaps()) JudgeGaps(&gaps);
    return progress_;
  }

 private:
  /// A poll with an unknown result, which may have consumed one stretch of each log at some time
  /// between these two events.
  struct BlindPoll {
    Position from, until;
  };
  /// A stretch of messages that nobody is known to have consumed.
  struct Gap {
    uint32_t first = kNone, count = 0;
    uint32_t next = kNone;  // the consumed message behind it
    uint32_t due = 0;       // those that were sent before the final phase
  };

  void Consume(const LogOperation& o) {
    BlindPoll blind = {findings_.op(o.operation).call,
                       o.committed() ? findings_.op(o.proof).ret : kNever};
    // A transaction has not committed as long as a log lacks its message.
    for (const LogMop& mop : log_.Mops(o)) {
      const LogMessage& m = log_.messages[mop.message];
      if (!mop.poll && !o.committed() && m.polled == kNone) {
        blind.from = std::max(blind.from, log_.ReadUntil(m.key));
      }
    }
    blind_.insert(blind_.end(), o.blind_polls, blind);
    for (const LogMop& mop : log_.Mops(o)) {
      if (!mop.poll) continue;
      uint32_t& consumer = consumer_[mop.message];
      if (!o.committed()) {
        Position& from = perhaps_.try_emplace(mop.message, kNever).first->second;
        // If no message of it is missing, it may also have made up for a skip later.
        from = std::min(from, blind.from > findings_.op(o.operation).call ? blind.from : 0);
      } else if (consumer == kNone) {
        consumer = o.operation;
        ++progress_.consumed;
      } else if (only_once_) {
        const LogMessage& m = log_.messages[mop.message];
        const uint32_t copies = m.places > 0 ? m.places : m.sends;
        if (++repeats_[mop.message] >= copies) Twice(m, consumer, o.operation);
      }
    }
  }

  /// An operation explains no message that the group had passed before it can have committed.
  void DropLateCommits() {
    std::vector<Position> passed(log_.keys.size(), kNever);  // by log
    for (size_t at = log_.places.size(); at-- > 0;) {
      const LogPlace& place = log_.places[at];
      if (log_.messages[place.message].places > 1) continue;
      if (consumer_[place.message] != kNone) {
        passed[place.key] = std::min(passed[place.key], findings_.op(consumer_[place.message]).ret);
      }
      const auto found = perhaps_.find(place.message);
      if (found != perhaps_.end() && found->second >= passed[place.key]) perhaps_.erase(found);
    }
  }

  /// By log. The end of a log is no gap: only a run knows how long the group may take for it.
  std::map<uint32_t, std::vector<Gap>> FindGaps() {
    std::map<uint32_t, std::vector<Gap>> gaps;
    const Position final_phase = FinalPhase(findings_.history());
    Gap gap;
    for (const LogPlace& place : log_.places) {
      log_.PrefetchAround(place);
      const LogMessage& m = log_.messages[place.message];
      if (gap.count > 0 && log_.messages[gap.first].key != place.key) {
        progress_.left += std::exchange(gap, {}).due;
      }
      if (m.lost || m.displaced || m.sends == 0 || m.places > 1) continue;
      if (consumer_[place.message] != kNone) {
        if (gap.count > 0) gaps[place.key].push_back({gap.first, gap.count, place.message});
        gap = {};
      } else if (!perhaps_.contains(place.message)) {
        if (gap.count++ == 0) gap.first = place.message;
        gap.due += findings_.op(m.send).call < final_phase;
      }
    }
    progress_.left += gap.due;
    return gaps;
  }

  /// Each gap needs a blind poll of its own, after its first message was sent and before the group
  /// had gone on. The most urgent gap takes the poll that ends first, which explains the most gaps.
  void JudgeGaps(std::vector<Gap>* gaps) {
    const auto passed = [&](const Gap& gap) { return findings_.op(consumer_[gap.next]).ret; };
    std::ranges::stable_sort(*gaps, {}, passed);
    findings_.Step(blind_.size(), consumer_[gaps->front().next]);
    std::multiset<Position> ends;
    auto blind = blind_.begin();
    for (const Gap& gap : *gaps) {
      for (; blind != blind_.end() && blind->from < passed(gap); ++blind) ends.insert(blind->until);
      const auto fit = ends.upper_bound(findings_.op(log_.messages[gap.first].send).call);
      if (fit == ends.end()) {
        Skipped(gap);
      } else {
        ends.erase(fit);
      }
    }
  }

  void Twice(const LogMessage& m, uint32_t first, uint32_t second) {
    findings_.Report("consumed-twice", log_.keys[m.key].independent, {first, second}, [&] {
      const std::string how =
          first == second
              ? " polled it twice, and has committed."
              : Format(" and {} both polled it, and both have committed.", findings_.Name(second));
      return Explained{
          Format("The group consumed {} twice.\n{}{}", log_.Text(m), findings_.Name(first), how),
          log_.Detail(m)};
    });
  }

  void Skipped(const Gap& gap) {
    const LogMessage& m = log_.messages[gap.first];
    findings_.Report(
        "never-consumed", log_.keys[m.key].independent, {m.send, consumer_[gap.next]}, [&] {
          return Explained{
              Format("The group passed over {}, beginning with {}.\n"
                     "No member polled it and committed, but {} consumed {}, which comes after it.",
                     NumberOf("message", gap.count), log_.Text(m),
                     findings_.Name(consumer_[gap.next]),
                     findings_.Text(log_.messages[gap.next].value)),
              log_.Detail(m)};
        });
    findings_.CountMore("never-consumed", gap.count - 1);
  }

  const LogHistory& log_;
  Findings& findings_;
  const bool only_once_;
  std::vector<uint32_t> consumer_;  // by message: the first operation that consumed it
  /// By message that an operation of unknown outcome has polled: its earliest possible commit.
  boost::unordered_flat_map<uint32_t, Position> perhaps_;
  std::vector<BlindPoll> blind_;
  std::map<uint32_t, uint32_t> repeats_;  // by message
  GroupProgress progress_;
};

}  // namespace

GroupProgress JudgeGroup(const LogHistory& log, bool only_once, Findings* findings) {
  return ConsumerGroup(log, only_once, findings).Judge();
}

}  // namespace cleave
