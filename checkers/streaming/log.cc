// Checks Kafka-style logs: messages are sent to the end of a log and polled in the order of their
// offsets. The known offsets are sorted and numbered, which gives each message a place in its log.
// All anomalies are then found by comparing places.
#include <algorithm>
#include <optional>

#include "checkers/findings.h"
#include "checkers/promise.h"
#include "checkers/streaming/log_history.h"
#include "checkers/streaming/small_checkers.h"
#include "harness/history/reading/consumer_fields.h"

namespace cleave {
namespace {

/// How far a process has come in a log.
struct Reached {
  uint32_t message = kNone, operation = kNone;
  uint32_t index = kNone;  // of that copy of the message
  uint32_t epoch = 0;  // the assignment; after a new one the process may begin elsewhere
  uint32_t ahead = 0;  // the index behind what its aborted transactions have polled since
};

class Logs {
 public:
  explicit Logs(Findings* findings) : findings_(*findings), log_(findings) {}

  Shown Run() {
    Order();
    for (const LogMessage& m : log_.messages) Origin(m);
    Shown shown;
    const bool ended = !findings_.options().prefix;  // Until then, any message may still be polled.
    if (!log_.seeks.empty()) {
      shown.unknown = JudgeSeeks(&log_, &findings_);
    } else if (ended) {
      LostWrites();
      shown.unknown = JudgeFinalPolls(&log_, &findings_);
    }
    if (ended) JudgeAtomicity(&log_, &findings_);
    if (shown.unknown.empty()) shown.unknown = WhyUnseen(log_, findings_);
    for (const LogOperation& o : log_.operations) Follow(o);
    JudgeRealTime(log_, &findings_);
    JudgeCycles(log_, &findings_);
    uint64_t unseen = 0;
    for (const LogMessage& m : log_.messages) unseen += m.proof != kNone && m.polled == kNone;
    shown.data = {{"logs", log_.keys.size()},      {"messages", log_.messages.size()},
                  {"polled", log_.polls},          {"unseen", unseen},
                  {"int-send-skips", send_skips_}, {"rebalanced-polls", rebalanced_}};
    if (log_.polls == 0) shown.unknown = "no message was polled, so there was nothing to judge";
    shown.valid = "all " + std::to_string(log_.polls) + " polled messages were sent, and come in " +
                  "the order of their offsets; " + std::to_string(unseen) + " were not polled yet";
    if (at_least_once_) {
      shown.data["redelivered"] = redelivered_;
      shown.valid += "; " + std::to_string(redelivered_) + " came again, as the promise allows";
    }
    if ((exactly_once_ || at_least_once_) && HasGroup()) Group(&shown);
    return shown;
  }

  /// These two need the Findings no more.
  const LogHistory& log() const { return log_; }
  void Annotate(CheckResult* result) const {
    MarkConsequences(log_, &result->anomalies);
    if (exactly_once_ || at_least_once_ || !HasGroup()) return;
    result->unchecked.push_back({CheckEnding::kDoesNotApply,
                                 "whether the group consumes each message exactly once",
                                 "that needs --consistency exactly-once"});
  }

 private:
  bool HasGroup() const { return std::ranges::any_of(log_.operations, &LogOperation::subscribed); }
  std::string Text(const LogMessage& m) const { return log_.Text(m); }
  Json Detail(const LogMessage& m) const { return log_.Detail(m); }
  KeyId Independent(const LogMessage& m) const { return log_.keys[m.key].independent; }

  void Group(Shown* shown) {
    const auto [consumed, left] = JudgeGroup(log_, exactly_once_, &findings_);
    shown->data[kConsumedByGroup] = consumed;
    shown->data["unconsumed"] = left;
    shown->valid += "; the group consumed " + std::to_string(consumed) +
                    (exactly_once_ ? " once each" : " and skipped none") +
                    (left == 0 ? ", up to the end of every log"
                               : ", and had not come to the last " + std::to_string(left));
    if (consumed == 0) shown->unknown = "the group has consumed no message";
  }

  /// Numbers the offsets of all logs. A message at several offsets gets the first of its places.
  void Order() {
    const LogPlace* before = nullptr;
    for (const LogPlace& place : log_.places) {
      log_.PrefetchAround(place);
      const bool same =
          before != nullptr && before->key == place.key && before->offset == place.offset;
      if (!same) {
        at_.push_back(static_cast<uint32_t>(&place - log_.places.data()));
      } else if (before->message == place.message) {
        continue;
      } else {
        TwoAtOnce(*before, place);
      }
      LogMessage& m = log_.messages[place.message];
      ++m.places;
      if (m.index == kNone) {
        m.index = static_cast<uint32_t>(at_.size() - 1);
      } else if (at_least_once_) {
        ++redelivered_;
      } else if (m.places > std::max(m.sends, 1u)) {
        Duplicate(FirstPlace(place.message), place, m);
      }
      before = &place;
    }
  }

  const LogPlace& FirstPlace(uint32_t message) const {
    const uint32_t index = log_.messages[message].index;
    const LogPlace* const places = log_.places.data();
    return *std::ranges::lower_bound(places + at_[index], places + at_[index + 1], message, {},
                                     &LogPlace::message);
  }

  void TwoAtOnce(const LogPlace& a, const LogPlace& b) {
    LogMessage& m = log_.messages[a.message];
    m.displaced = log_.messages[b.message].displaced = true;
    findings_.Report("inconsistent-offsets", Independent(m), {a.operation, b.operation}, [&] {
      return Explained{"Offset " + std::to_string(a.offset) + " holds " + Text(m) +
                           " according to " + findings_.Name(a.operation) + " and " +
                           findings_.Text(log_.messages[b.message].value) + " according to " +
                           findings_.Name(b.operation) + ".",
                       {{"offset", a.offset}}};
    });
  }

  void Duplicate(const LogPlace& a, const LogPlace& b, const LogMessage& m) {
    findings_.Report("duplicate", Independent(m), {a.operation, b.operation, m.send}, [&] {
      return Explained{Text(m) + " is at offset " + std::to_string(a.offset) + " according to " +
                           findings_.Name(a.operation) + " and at offset " +
                           std::to_string(b.offset) + " according to " +
                           findings_.Name(b.operation) + ", but was sent once.",
                       Detail(m)};
    });
  }

  /// Reports a polled message that nobody sent, or whose send failed.
  void Origin(const LogMessage& m) {
    if (m.polled == kNone || m.sends > 0) return;
    findings_.Report(
        m.send == kNone ? "unwritten" : "G1a", Independent(m), {m.polled, m.send}, [&] {
          std::string why = ", which nobody ever sent.";
          if (m.send != kNone) {
            why = ", but " + findings_.Name(m.send) +
                  (findings_.op(m.send).outcome == Outcome::kFail
                       ? " of it had certainly failed (an aborted read)."
                       : " was to abort, and never asked for a commit (an aborted read).");
          }
          return Explained{findings_.Name(m.polled) + " returned " + Text(m) + why, Detail(m)};
        });
  }

  /// Reports messages that nobody polled although somebody polled a higher offset of the log.
  void LostWrites() {
    std::vector<uint32_t> highest(log_.keys.size(), kNone);
    for (uint32_t i = 0; i < log_.messages.size(); ++i) {
      const LogMessage& m = log_.messages[i];
      if (m.polled == kNone || m.index == kNone) continue;
      log_.ReadUpTo(i);
      uint32_t& top = highest[m.key];
      if (top == kNone || log_.messages[top].index < m.index) top = i;
    }
    for (LogMessage& m : log_.messages) {
      if (m.polled != kNone || m.index == kNone || highest[m.key] == kNone) continue;
      const LogMessage& top = log_.messages[highest[m.key]];
      if (m.index >= top.index) continue;
      m.lost = true;
      findings_.Report("lost-write", Independent(m), {m.send, top.polled}, [&] {
        return Explained{findings_.Name(m.send) + " of " + Text(m) +
                             (findings_.op(m.send).outcome == Outcome::kOk ? " was acknowledged"
                                                                           : " has committed") +
                             ", but nobody ever polled it, although " + findings_.Name(top.polled) +
                             " returned " + findings_.Text(top.value) + ", which comes after it.",
                         Detail(m)};
      });
    }
  }

  struct LogProcess {
    uint32_t number;  // dense
    uint32_t epoch = 0;
  };

  void Follow(const LogOperation& o) {
    const Operation& op = findings_.op(o.operation);
    const auto [it, fresh] =
        processes_.try_emplace(op.process, LogProcess{static_cast<uint32_t>(processes_.size())});
    LogProcess& process = it->second;
    if (op.function == log_.assign || op.function == log_.subscribe) return Assign(op, &process);
    if (op.function == log_.crash) ++process.epoch;  // a new consumer takes over
    // A send of unknown outcome may land after the later sends of its process.
    std::vector<std::pair<uint64_t, Reached>> undo;
    Reached previous;               // the last polled message
    Reached* position = &previous;  // of the process, in the log of that message
    for (uint32_t at = o.begin; at < o.end; ++at) {
      const LogMop& mop = log_.mops[at];
      const LogMessage& m = log_.messages[mop.message];
      const uint64_t place = uint64_t{process.number} << 32 | m.key;
      const Reached now = {mop.message, o.operation, IndexOf(mop, m), process.epoch};
      if (mop.poll) {
        if (m.send == o.operation && m.sends == 1) Precommitted(m);
        if (mop.first) position = &polled_[place];
        const Reached& before = mop.first ? *position : previous;
        if (before.message != kNone && before.epoch == now.epoch) Polled(before, now, o, mop);
        previous = now;
        if (o.committed()) {
          *position = now;
        } else if (now.index != kNone) {  // After an abort, a consumer may go on or go back.
          position->ahead = std::max(position->ahead, now.index + 1);
        }
      } else if (now.index != kNone && !o.aborted) {
        Reached& reached = sent_[place];
        if (reached.message != kNone) Sent(reached, now);
        if (op.outcome != Outcome::kOk) undo.emplace_back(place, reached);
        reached = now;
      }
    }
    for (; !undo.empty(); undo.pop_back()) sent_[undo.back().first] = undo.back().second;
  }

  /// In a log that stays assigned, the process must go on from where it was.
  void Assign(const Operation& op, LogProcess* process) {
    const uint32_t before = process->epoch++;
    if (!findings_.values().IsList(op.input) || SeeksToBeginning(findings_.values(), op)) return;
    for (const ValueId name : findings_.values().Elements(op.input)) {
      const uint32_t key = log_.FindKey(op.key, name);
      if (key == kNone) continue;
      const auto it = polled_.find(uint64_t{process->number} << 32 | key);
      if (it != polled_.end() && it->second.epoch == before) it->second.epoch = process->epoch;
    }
  }

  void Precommitted(const LogMessage& m) {
    findings_.Report("precommitted-read", Independent(m), {m.send}, [&] {
      return Explained{findings_.Name(m.send) + " polled " + Text(m) +
                           ", which it had sent itself and not yet committed.",
                       Detail(m)};
    });
  }

  /// A message that was sent again has several copies, which only their offsets tell apart.
  uint32_t IndexOf(const LogMop& mop, const LogMessage& m) const {
    if (m.places <= 1 && m.sends <= 1) return m.index;
    const auto where = [&](uint32_t at) {
      return std::pair(log_.places[at].key, log_.places[at].offset);
    };
    const std::pair wanted(m.key, mop.offset);
    const auto* found = std::ranges::lower_bound(at_, wanted, {}, where);
    if (found == at_.end() || where(*found) != wanted) return kNone;
    return static_cast<uint32_t>(found - at_.begin());
  }

  /// How many places `b` comes after `a`; 1 if that is not known.
  static int64_t Delta(const Reached& a, const Reached& b) {
    return a.index == kNone || b.index == kNone ? 1 : int64_t{b.index} - int64_t{a.index};
  }

  void Polled(const Reached& before, const Reached& now, const LogOperation& o, const LogMop& mop) {
    const int64_t delta = Delta(before, now);
    if (delta == 1 || (delta > 1 && now.index <= before.ahead)) return;
    const uint32_t operation = o.operation;
    const LogMessage &a = log_.messages[before.message], &b = log_.messages[now.message];
    const bool inside = before.operation == operation;
    if (!inside && delta < 1 && at_least_once_) {
      ++redelivered_;
      return;
    }
    // Only an ok operation tells of the rebalances between its polls.
    const bool untold = !inside || o.proof != operation;
    if (mop.first && (mop.rebalanced || (o.subscribed && untold))) {
      ++rebalanced_;
      return;
    }
    const char* name = delta > 1 ? (inside ? "int-poll-skip" : "poll-skip")
                                 : (inside ? "int-nonmonotonic-poll" : "nonmonotonic-poll");
    const uint32_t skipped = delta > 1 ? log_.places[at_[before.index + 1]].message : kNone;
    const uint32_t writer = skipped == kNone ? kNone : log_.messages[skipped].send;
    findings_.Report(name, Independent(b), {before.operation, operation, writer}, [&] {
      std::string text = findings_.Name(operation) + " returned " + Text(b) + " after " +
                         findings_.Text(a.value) +
                         (inside ? "" : " of " + findings_.Name(before.operation));
      text += delta > 1 ? ", and skipped " + std::to_string(delta - 1) + " between them, first " +
                              findings_.Text(log_.messages[skipped].value) + "."
                        : (delta == 0 ? ", which is the same message again."
                                      : ", but it comes earlier in the log.");
      return Explained{text, Detail(b)};
    });
  }

  void Sent(const Reached& before, const Reached& now) {
    const uint32_t operation = now.operation;
    const int64_t delta = Delta(before, now);
    const bool inside = before.operation == operation;
    if (delta > 1 && inside) ++send_skips_;  // allowed: others may send in between
    if (delta >= 1) return;
    const LogMessage &a = log_.messages[before.message], &b = log_.messages[now.message];
    findings_.Report(inside ? "int-nonmonotonic-send" : "nonmonotonic-send", Independent(b),
                     {before.operation, operation}, [&] {
                       return Explained{
                           findings_.Name(operation) + " sent " + Text(b) + " after " +
                               findings_.Text(a.value) +
                               (inside ? "" : " of " + findings_.Name(before.operation)) +
                               ", but it does not come after it in the log.",
                           Detail(b)};
                     });
  }

  Findings& findings_;
  LogHistory log_;
  Column<uint32_t> at_;  // the first of the places at each known offset, log after log
  boost::unordered_flat_map<int32_t, LogProcess> processes_;
  boost::unordered_flat_map<uint64_t, Reached> polled_, sent_;  // by (process, log)
  uint64_t send_skips_ = 0, rebalanced_ = 0, redelivered_ = 0;
  const bool at_least_once_ = AllowsDuplicates(findings_.options().consistency_models);
  const bool exactly_once_ =
      std::ranges::count(findings_.options().consistency_models, kExactlyOnce) > 0;
};

}  // namespace

CheckResult CheckLog(const History& history, const CheckOptions& options) {
  std::optional<Logs> logs;
  CheckResult result = Judged("log", history, options,
                              [&](Findings* findings) { return logs.emplace(findings).Run(); });
  if (logs) logs->Annotate(&result);
  return result;
}

std::optional<std::vector<uint32_t>> SendsOfLostMessages(const History& history) {
  const CheckOptions options;
  Findings findings(history, options);
  try {
    Logs logs(&findings);
    if (!logs.Run().unknown.empty() || findings.Count("diverged") > 0) return std::nullopt;
    std::vector<uint32_t> sends;
    for (const LogMessage& m : logs.log().messages) {
      if (m.lost && m.send != kNone && m.proof == m.send) sends.push_back(m.send);
    }
    const bool read_back = std::ranges::any_of(logs.log().keys, &LogKey::read_to_end);
    if (sends.empty() && !read_back) return std::nullopt;
    std::ranges::sort(sends);
    sends.erase(std::unique(sends.begin(), sends.end()), sends.end());
    return sends;
  } catch (const std::exception&) {
    return std::nullopt;  // If these are logs at all, their checker says what is wrong.
  }
}

}  // namespace cleave
