// Judges the transactions of logs: they are atomic, and visible only after their commit. They are
// not isolated. Kafka lets their sends interleave, so a cycle that needs the order of two sends
// (G0) is no anomaly.
#include <algorithm>

#include "checkers/streaming/log_history.h"
#include "checkers/transactions/strong_components.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

/// A message without an offset still lies before the later sends of its transaction to that log,
/// and before all that were called after the commit.
void FindLossesWithoutOffset(const LogOperation& o, LogHistory* log, Findings* findings) {
  boost::unordered_flat_map<uint32_t, uint32_t> later;  // by log: a polled message of `o`
  for (uint32_t at = o.end; at-- > o.begin;) {
    const LogMop& mop = log->mops[at];
    LogMessage& m = log->messages[mop.message];
    if (mop.poll || m.sends != 1) continue;
    // A poll that names its offset may have begun between the two.
    if (m.polled != kNone && (log->seeks.empty() || log->keys[m.key].read_to_end)) {
      later[m.key] = mop.message;
    }
    if (m.polled != kNone || m.index != kNone || m.lost) continue;
    if (!later.contains(m.key) && log->ReadUntil(m.key) < findings->op(o.proof).ret) continue;
    const LogMessage& next =
        log->messages[later.contains(m.key) ? later[m.key] : log->keys[m.key].newest];
    m.lost = true;
    findings->Report(
        "lost-write", log->keys[m.key].independent, {m.send, o.proof, next.polled}, [&] {
          return Explained{Format("Nobody ever polled the committed message {}.\n"
                                  "{}, and {} returned {}, which was sent to that log later.",
                                  log->Text(m), log->Committed(m), findings->Name(next.polled),
                                  findings->Text(next.value)),
                           log->Detail(m)};
        });
  }
}

void FindTear(const LogOperation& o, const LogHistory& log, Findings* findings) {
  const Operation& op = findings->op(o.operation);
  const bool failed = o.aborted;
  const LogMessage *visible = nullptr, *missing = nullptr;
  uint32_t sent = 0, seen = 0;
  for (const LogMop& mop : log.Mops(o)) {
    const LogMessage& m = log.messages[mop.message];
    if (mop.poll || m.sends != (failed ? 0 : 1)) continue;
    ++sent;
    if (m.polled != kNone && !m.lost) {
      if (seen++ == 0) visible = &m;
    } else if (m.lost ||
               (failed && (log.keys[m.key].read_to_end || log.ReadUntil(m.key) > op.ret))) {
      if (missing == nullptr) missing = &m;
    }
  }
  if (visible == nullptr || missing == nullptr) return;
  findings->Report("torn-transaction", op.key, {o.operation, visible->polled}, [&] {
    const char* ended = op.outcome == Outcome::kFail ? " had aborted"
                        : op.outcome == Outcome::kOk ? " was acknowledged"
                        : failed                     ? " was to abort"
                                                     : " has an unknown outcome";
    return Explained{
        Format("Only a part of a transaction is visible: {} of its {} messages.\n"
               "{}{}. {} returned its {}, but its {} is missing.",
               seen, sent, findings->Name(o.operation), ended,
               Capital(findings->Name(visible->polled)), log.Text(*visible), log.Text(*missing)),
        {{"sent", sent}, {"visible", seen}}};
  });
}

/// The nodes are the places in LogHistory::operations. Each polled message is an edge from the
/// transaction that polled it to the one that sent it.
class PollGraph {
 public:
  PollGraph(const LogHistory& log, Findings* findings) : log_(log), findings_(*findings) {}

  void Judge() {
    const auto nodes = static_cast<uint32_t>(log_.operations.size());
    const StrongComponents found = FindStrongComponents(
        nodes, [&](uint32_t node) { return Degree(node); },
        [&](uint32_t node, uint32_t i) { return Target(node, i); });
    std::vector<uint32_t> member(found.count), size(found.count);
    for (uint32_t node = nodes; node-- > 0;) {
      member[found.component[node]] = node;
      ++size[found.component[node]];
    }
    from_.resize(nodes);
    for (uint32_t c = 0; c < found.count; ++c) {
      if (size[c] > 1) FindCircle(member[c], found.component);
    }
    if (!found.Closed() && findings_.history().real_time()) FindChainsIntoThePast(member);
  }

 private:
  struct Edge {
    uint32_t poller = kNone, message = kNone;
  };

  uint32_t Degree(uint32_t node) const {
    const LogOperation& o = log_.operations[node];
    return o.committed() ? o.end - o.begin : 0;
  }
  const LogMop& Mop(uint32_t node, uint32_t i) const {
    return log_.mops[log_.operations[node].begin + i];
  }
  uint32_t Target(uint32_t node, uint32_t i) const {
    const LogMessage& m = log_.messages[Mop(node, i).message];
    return Mop(node, i).poll && m.sends == 1 && log_.Sender(m) != node ? log_.Sender(m) : kNone;
  }
  uint32_t OperationOf(uint32_t node) const { return log_.operations[node].operation; }

  /// Reports a shortest circle through `start`.
  void FindCircle(uint32_t start, const std::vector<uint32_t>& component) {
    std::vector<uint32_t> queue = {start};
    for (size_t at = 0; from_[start].poller == kNone; ++at) {
      const uint32_t node = queue[at];
      for (uint32_t i = 0; i < Degree(node); ++i) {
        const uint32_t next = Target(node, i);
        if (next == kNone || component[next] != component[start] || from_[next].poller != kNone)
          continue;
        from_[next] = {node, Mop(node, i).message};
        queue.push_back(next);
      }
    }
    Report("G1c", start, "Transactions polled each other's messages in a cycle.",
           "None of them can have committed first, so one has read an uncommitted message.");
  }

  /// Hands the earliest return on from each poller to its senders. `order` has the senders first.
  void FindChainsIntoThePast(const std::vector<uint32_t>& order) {
    std::vector<Position> done(order.size());  // by node: it had committed by then
    for (const uint32_t node : order) done[node] = findings_.op(OperationOf(node)).ret;
    for (const LogMessage& m : log_.messages) {
      if (m.sends != 1 || m.shown == kNone || findings_.op(m.shown).ret >= done[log_.Sender(m)])
        continue;
      done[log_.Sender(m)] = findings_.op(m.shown).ret;
      from_[log_.Sender(m)].message = static_cast<uint32_t>(&m - log_.messages.data());
    }
    for (size_t at = order.size(); at-- > 0;) {
      const uint32_t node = order[at];
      if (done[node] < findings_.op(OperationOf(node)).call) {
        if (from_[node].poller == kNone) continue;  // a future-read
        Report("G1c-realtime", node, "A message was polled before its transaction had committed.",
               "But the last of these had returned before the first was called, which closes a "
               "cycle.");
        continue;
      }
      for (uint32_t i = 0; i < Degree(node); ++i) {
        const uint32_t sender = Target(node, i);
        if (sender == kNone || done[sender] <= done[node]) continue;
        done[sender] = done[node];
        from_[sender] = {node, Mop(node, i).message};
      }
    }
  }

  /// Follows `from_` until it ends or comes back.
  void Report(const char* name, uint32_t start, const std::string& what, const std::string& why) {
    constexpr size_t kMostStepsTold = 8;
    if (findings_.Full() && findings_.Count(name) > 0) return findings_.CountMore(name, 1);
    std::vector<uint32_t> cited = {OperationOf(start)};
    std::string steps;
    for (Edge edge = from_[start]; edge.message != kNone; edge = from_[edge.poller]) {
      const LogMessage& m = log_.messages[edge.message];
      cited.push_back(edge.poller == kNone ? m.shown : OperationOf(edge.poller));
      if (cited.size() == kMostStepsTold + 1) steps += "The chain goes on like that. ";
      if (cited.size() <= kMostStepsTold) {
        steps += Format("{} sent {}, which {} polled. ", Capital(findings_.Name(m.send)),
                        log_.Text(m), findings_.Name(cited.back()));
      }
      if (edge.poller == kNone || edge.poller == start) break;
    }
    findings_.Report(name, findings_.op(cited[0]).key, cited,
                     [&] { return Explained{what + "\n" + steps + why, Json::object()}; });
  }

  const LogHistory& log_;
  Findings& findings_;
  /// By node: how the search has reached it. Without a poller, LogMessage::shown ends the chain.
  std::vector<Edge> from_;
};

}  // namespace

void JudgeAtomicity(LogHistory* log, Findings* findings) {
  const auto is_nowhere = [log](const LogMop& mop) {
    return log->messages[mop.message].index == kNone;
  };
  for (const LogOperation& o : log->operations) {
    findings->Step(o.end - o.begin, o.operation);
    if (o.committed() && std::ranges::any_of(log->Mops(o), is_nowhere))
      FindLossesWithoutOffset(o, log, findings);
    FindTear(o, *log, findings);
  }
}

void JudgeCycles(const LogHistory& log, Findings* findings) {
  if (std::ranges::any_of(log.mops, &LogMop::poll)) PollGraph(log, findings).Judge();
}

}  // namespace cleave
