// Judges the promise that a consumer group consumes each message exactly once. All subscribers form
// one group, and an operation consumes what it polls if it commits.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/streaming/log_history.h"
#include "checkers/words.h"

namespace cleave {
namespace {

class ConsumerGroup {
 public:
  ConsumerGroup(const LogHistory& log, Findings* findings)
      : log_(log),
        findings_(*findings),
        consumer_(log.messages.size(), kNone),
        perhaps_(log.messages.size()) {}

  uint64_t Judge() {
    for (const LogOperation& o : log_.operations) {
      if (o.subscribed && findings_.op(o.operation).outcome != Outcome::kFail) Consume(o);
    }
    std::ranges::sort(blind_, {}, &BlindPoll::from);
    for (auto& [key, gaps] : FindGaps()) JudgeGaps(&gaps);
    return consumed_;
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
  };

  void Consume(const LogOperation& o) {
    BlindPoll blind = {findings_.op(o.operation).call,
                       o.committed() ? findings_.op(o.proof).ret : kNever};
    // A transaction has not committed as long as a log lacks its message.
    for (const LogMop& mop : log_.Mops(o)) {
      const LogMessage& m = log_.messages[mop.message];
      if (!mop.poll && !o.committed() && m.polled == kNone && !m.glimpsed) {
        blind.from = std::max(blind.from, log_.ReadUntil(m.key));
      }
    }
    blind_.insert(blind_.end(), o.blind_polls, blind);
    for (const LogMop& mop : log_.Mops(o)) {
      uint32_t& consumer = consumer_[mop.message];
      if (!mop.poll || consumer == o.operation) continue;
      if (!o.committed()) {
        perhaps_[mop.message] = true;
      } else if (consumer == kNone) {
        consumer = o.operation;
        ++consumed_;
      } else if (log_.messages[mop.message].places <= 1) {  // or else it is in the log twice
        Twice(log_.messages[mop.message], consumer, o.operation);
      }
    }
  }

  /// By log. The group need not have come to the end.
  std::map<uint32_t, std::vector<Gap>> FindGaps() const {
    std::map<uint32_t, std::vector<Gap>> gaps;
    Gap gap;
    for (const LogPlace& place : log_.places) {
      log_.PrefetchAround(place);
      const LogMessage& m = log_.messages[place.message];
      if (gap.count > 0 && log_.messages[gap.first].key != place.key) gap = {};
      if (m.lost || m.displaced || m.sends == 0 || m.places > 1) continue;
      if (consumer_[place.message] != kNone) {
        if (gap.count > 0) gaps[place.key].push_back({gap.first, gap.count, place.message});
        gap = {};
      } else if (!perhaps_[place.message] && gap.count++ == 0) {
        gap.first = place.message;
      }
    }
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
      return Explained{"The group consumed " + log_.Text(m) + " twice.\n" + findings_.Name(first) +
                           " and " + findings_.Name(second) +
                           " both polled it, and both have committed.",
                       log_.Detail(m)};
    });
  }

  void Skipped(const Gap& gap) {
    const LogMessage& m = log_.messages[gap.first];
    findings_.Report(
        "never-consumed", log_.keys[m.key].independent, {m.send, consumer_[gap.next]}, [&] {
          return Explained{
              "The group passed over " + NumberOf("message", gap.count) + ", beginning with " +
                  log_.Text(m) + ".\nNo member polled it and committed, but " +
                  findings_.Name(consumer_[gap.next]) + " consumed " +
                  findings_.Text(log_.messages[gap.next].value) + ", which comes after it.",
              log_.Detail(m)};
        });
    findings_.CountMore("never-consumed", gap.count - 1);
  }

  const LogHistory& log_;
  Findings& findings_;
  std::vector<uint32_t> consumer_;  // by message: the first operation that consumed it
  std::vector<bool> perhaps_;       // by message: an operation of unknown outcome polled it
  std::vector<BlindPoll> blind_;
  uint64_t consumed_ = 0;
};

}  // namespace

uint64_t JudgeGroup(const LogHistory& log, Findings* findings) {
  return ConsumerGroup(log, findings).Judge();
}

}  // namespace cleave
