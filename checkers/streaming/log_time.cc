// Judges the messages of a log against real time.
#include <algorithm>
#include <map>

#include "checkers/final_reads.h"
#include "checkers/promise.h"
#include "checkers/streaming/log_history.h"
#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/reading/consumer_fields.h"

namespace cleave {
namespace {

/// The first operation to return that proves the message to be in its log; kNone if there is none.
uint32_t FirstProof(const LogMessage& m, const Findings& findings) {
  if (m.proof == kNone) return m.shown;
  return m.shown != kNone && findings.op(m.shown).ret < findings.op(m.proof).ret ? m.shown
                                                                                 : m.proof;
}

void PolledBeforeSent(const LogHistory& log, const LogMessage& m, Findings* findings) {
  findings->Report("future-read", log.keys[m.key].independent, {m.shown, m.send}, [&] {
    return Explained{Format("A poll returned {} before anybody had sent it.\n"
                            "{} returned it, and {} only called its send afterwards{}.",
                            log.Text(m), findings->Name(m.shown), findings->Who(m.send),
                            AtEvent(findings->op(m.send).call)),
                     log.Detail(m)};
  });
}

void SentTooLate(const LogHistory& log, const LogMessage& m, const LogMessage& older,
                 Findings* findings) {
  const uint32_t proof = FirstProof(older, *findings);
  // One process's own sends are nonmonotonic, at every level.
  if (proof == older.send && findings->op(proof).process == findings->op(m.send).process) return;
  const uint32_t shown = findings->op(m.send).outcome == Outcome::kOk ? kNone : m.shown;
  findings->Report(
      "reordered-send", log.keys[m.key].independent, {m.send, shown, older.send, proof}, [&] {
        const std::string other = findings->Text(older.value);
        return Explained{
            Format(
                "Message {} lies before {}, although it was sent when {} was in the log already.\n"
                "{} had returned {} when {} called its send{}. A linearizable log would have given "
                "it a higher offset.",
                log.Text(m), other, other, findings->Name(proof), other, findings->Who(m.send),
                AtEvent(findings->op(m.send).call)),
            log.Detail(m)};
      });
}

/// A process that was assigned logs after the last send.
struct FinalConsumer {
  uint32_t assign = kNone;
  /// Jepsen's final polls follow a `crash` and seek to the beginning; Maelstrom marks its own.
  bool announced = false;
  std::map<uint32_t, uint32_t> began = {};  // by log: the index of the first message that it got
  std::vector<uint32_t> empty = {};         // the polls without any message with which it ends
};

class FinalConsumers {
 public:
  FinalConsumers(LogHistory* log, Findings* findings)
      : log_(*log), findings_(*findings), waiting_(log->keys.size()) {}

  std::string Run() {
    Follow();
    std::string undecided;
    for (LogMessage& m : log_.messages) {
      if (m.polled != kNone || m.proof == kNone || m.lost) continue;
      findings_.Step(waiting_[m.key].size(), m.send);
      for (const FinalConsumer* consumer : waiting_[m.key]) {
        if (!StandsBefore(*consumer, m)) continue;
        if (consumer->empty.empty()) {
          if (!undecided.empty()) continue;
          undecided =
              Format("no final poll returned {}, but {} was still getting messages at the end",
                     log_.Text(m), findings_.Who(consumer->assign));
          continue;
        }
        const bool due = findings_.op(m.proof).ret < findings_.op(consumer->empty.back()).call;
        if (due && WaitedEnough(*consumer)) {
          m.lost = true;
          Lost(*consumer, m);
          break;
        }
        if (!undecided.empty()) continue;
        undecided = Format("{} lacks {}, but the consumer had no time to catch up",
                           findings_.Name(consumer->empty.back()), log_.Text(m));
      }
    }
    return undecided;
  }

 private:
  /// An empty poll is common just after an assignment, and says little.
  static constexpr size_t kFewestEmptyPolls = 2;

  void Follow() {
    Position sent = 0;
    for (const LogOperation& o : log_.operations) {
      const Operation& op = findings_.op(o.operation);
      if (o.aborted) continue;
      for (uint32_t at = o.begin; at < o.end; ++at) {
        if (!log_.mops[at].poll) sent = std::max(sent, op.ret == kNever ? op.call : op.ret);
      }
    }
    bool crashed = false;
    std::map<int32_t, size_t> current;  // by process: its place in consumers_
    for (const LogOperation& o : log_.operations) {
      const Operation& op = findings_.op(o.operation);
      if (op.call <= sent) continue;
      crashed = crashed || op.function == log_.crash;
      if (op.function == log_.assign || op.function == log_.subscribe ||
          op.function == log_.crash) {
        current.erase(op.process);
        // A subscriber does not know which of the logs its group gives it.
        if (op.function != log_.assign || op.outcome != Outcome::kOk) continue;
        current[op.process] = consumers_.size();
        consumers_.push_back({o.operation, crashed || SeeksToBeginning(findings_.values(), op)});
      } else if (op.outcome == Outcome::kOk && current.contains(op.process)) {
        Poll(o, &consumers_[current[op.process]]);
      }
    }
    for (const FinalConsumer& consumer : consumers_) {
      const Operation& assign = findings_.op(consumer.assign);
      const bool cut_short = consumer.announced && !consumer.began.empty();
      if (consumer.empty.empty() && !cut_short) continue;
      if (!findings_.values().IsList(assign.input)) continue;
      for (const ValueId name : findings_.values().Elements(assign.input)) {
        const uint32_t key = log_.FindKey(assign.key, name);
        if (key == kNone) continue;
        waiting_[key].push_back(&consumer);
        if (!consumer.empty.empty()) log_.keys[key].read_to_end = true;
      }
    }
  }

  void Poll(const LogOperation& poll, FinalConsumer* consumer) const {
    consumer->announced = consumer->announced || findings_.op(poll.operation).final;
    if (poll.begin == poll.end) return consumer->empty.push_back(poll.operation);
    consumer->empty.clear();
    for (uint32_t at = poll.begin; at < poll.end; ++at) {
      const LogMessage& m = log_.messages[log_.mops[at].message];
      consumer->began.try_emplace(m.key, m.index);
    }
  }

  /// Any other consumer may have begun at the end of the log.
  static bool StandsBefore(const FinalConsumer& consumer, const LogMessage& m) {
    const auto began = consumer.began.find(m.key);
    if (began == consumer.began.end() || m.index == kNone) return consumer.announced;
    return began->second < m.index;
  }

  /// A test that announces its final polls decides itself how long they last.
  bool WaitedEnough(const FinalConsumer& consumer) const {
    const uint32_t first = consumer.empty.front(), last = consumer.empty.back();
    if (findings_.op(last).final) return true;
    if (consumer.empty.size() < kFewestEmptyPolls) return false;
    return consumer.announced || findings_.history().times()[last].call == kNoTime ||
           HadTimeToConverge(findings_.history(), first, last);
  }

  void Lost(const FinalConsumer& consumer, const LogMessage& m) {
    const uint32_t last = consumer.empty.back();
    findings_.Report(
        "lost-write", log_.keys[m.key].independent, {m.send, consumer.assign, last}, [&] {
          return Explained{
              Format("Message {} {}, but the final polls never returned it.\n"
                     "{}. {} was assigned the log afterwards{}, and ended with {}{}.",
                     log_.Text(m), m.proof == m.send ? "was acknowledged" : "was committed",
                     log_.Committed(m), Capital(findings_.Who(last)),
                     AtEvent(findings_.op(consumer.assign).ret),
                     NumberOf("empty poll", consumer.empty.size()),
                     AtEvent(findings_.op(last).ret)),
              log_.Detail(m)};
        });
  }

  LogHistory& log_;
  Findings& findings_;
  std::vector<FinalConsumer> consumers_;
  std::vector<std::vector<const FinalConsumer*>> waiting_;  // by log: those that may lack some
};

}  // namespace

/// Sends can take effect in the order of their offsets exactly if none was called after a message
/// behind it was known. So each message is compared with the first to be known of those behind it.
void JudgeRealTime(const LogHistory& log, Findings* findings) {
  const auto early = [&](const LogMessage& m) {
    return m.shown != kNone && findings->op(m.shown).ret < findings->op(m.send).call;
  };
  for (const LogMessage& m : log.messages) {
    if (m.sends > 0 && early(m)) PolledBeforeSent(log, m, findings);
  }
  if (!ForbidsStaleReads(findings->options().consistency_models)) return;
  const auto known = [&](const LogMessage* m) {
    return findings->op(FirstProof(*m, *findings)).ret;
  };
  const LogMessage* oldest = nullptr;
  for (size_t at = log.places.size(); at-- > 0;) {
    log.PrefetchAround(log.places[at]);
    const LogMessage* m = &log.messages[log.places[at].message];
    if (m->sends != 1 || m->places != 1 || early(*m)) continue;
    if (oldest == nullptr || oldest->key != m->key || known(m) < known(oldest)) {
      oldest = m;
    } else if (oldest->index != m->index && known(oldest) < findings->op(m->send).call) {
      SentTooLate(log, *m, *oldest, findings);
    }
  }
}

std::string JudgeFinalPolls(LogHistory* log, Findings* findings) {
  return FinalConsumers(log, findings).Run();
}

std::string WhyUnseen(const LogHistory& log, const Findings& findings) {
  const Position final_phase = FinalPhase(findings.history());
  const auto is_final = [&](const LogSeek& poll) {
    return findings.op(poll.operation).call > final_phase || findings.op(poll.operation).final;
  };
  if (!log.seeks.empty() && std::ranges::none_of(log.seeks, is_final)) return "";
  for (const LogMessage& m : log.messages) {
    if (m.polled != kNone || m.proof == kNone || m.lost) continue;
    if (findings.op(m.send).call > final_phase) continue;
    return Format(
        "no poll returned {}{}{}, so it may be lost{}", log.Text(m),
        m.proof == m.send ? ", which was acknowledged" : ", whose transaction had committed",
        AtEvent(findings.Found(m.proof)),
        final_phase == kNever ? "; end the test with polls that read every log to its end" : "");
  }
  return "";
}

}  // namespace cleave
