// See set.h. One pass over the reads, from the last to the first, finds for each element the last
// read that lacks it. The pass looks only at the elements that a read contains, never at those it
// lacks.
#include "checkers/set/set.h"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "checkers/by_key.h"
#include "checkers/final_reads.h"
#include "checkers/findings.h"
#include "checkers/history_end.h"
#include "checkers/object/fast_paths.h"
#include "checkers/promise.h"
#include "checkers/set/set_figures.h"
#include "checkers/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

struct Element {
  uint32_t add = kNone;           // the first add that did not fail
  uint32_t acknowledged = kNone;  // the first add to be acknowledged
  uint32_t failed = kNone;        // an add that certainly failed
  uint32_t first_seen = kNone;    // the read that returned it first
  uint32_t last_seen = kNone;     // the last read that has it, by rank (in call order)
  uint32_t run = kNone;           // every read from this rank to the end has it
  uint32_t stamp = kNone;         // the last visited read that has it
  uint32_t times = 0;             // how often that read has it
  uint32_t repeated = kNone;      // the first read that has it more than once
  uint32_t copies = 0;            // how often the repeated read has it
  uint32_t kept = kNone;          // the last read of a node, if one of these has it
  bool diverged = false;          // the last read of another node lacks it
  bool lost = false;
  bool survives = false;  // some replica's last read has it, after the last add
};

/// Elements that are missing in the same read. They are one anomaly, which explains the element
/// that was added first.
struct MissingTogether {
  ValueId element;
  uint32_t known, last_known;  // the operations after which the first and the last must be there
  uint32_t later;              // the last read that has the element; kNone if none has it
  uint64_t count = 0;
  std::vector<ValueId> others;  // the next elements, up to kMostOthers
};
constexpr size_t kMostOthers = 10;

class SetOfKey {
 public:
  SetOfKey(Findings* findings, std::vector<Element>* elements, SetFigures* figures, KeyId key)
      : findings_(*findings),
        elements_(*elements),
        figures_(*figures),
        object_{&findings->history(), key, {}},
        broadcast_(FunctionNamed(findings->history(), "broadcast")),
        stale_allowed_(!ForbidsStaleReads(findings->options().consistency_models)) {}

  /// `converged` are the reads that must not be stale, whatever the promise allows. Replicas are
  /// compared from `end` on, or after the last add if that is kNever. See HistoryEnd::CaughtUp.
  void Run(std::span<const uint32_t> operations, std::span<const uint32_t> converged,
           Position end, bool caught_up) {
    caught_up_ = caught_up;
    for (const uint32_t i : operations) Gather(i);
    while (final_ < reads_.size() && op(reads_[final_]).call < last_add_) ++final_;
    figures_.final_reads += reads_.size() - final_;
    for (uint32_t rank = static_cast<uint32_t>(reads_.size()); rank-- > 0;) Read(rank);
    if (stale_allowed_) FindSurvivors(converged, end);
    if (converged.empty() && !findings_.options().prefix) CompareReplicas(end);
    for (const ValueId v : touched_) Judge(v);
    for (const auto& [read, missing] : lost_) Lost(read, missing);
    for (const auto& [read, missing] : stale_) Stale(read, missing);
    if (!wrong_ && !stale_allowed_) JudgeChain();
    std::set<int64_t> behind;  // A run reads each replica many times, and one report is enough.
    for (const uint32_t read : converged) {
      const int64_t replica = ReplicaOf(findings_.history(), read);
      if (end != kNever && behind.contains(replica)) continue;
      if (!Complete(read)) behind.insert(replica);
    }
    for (const ValueId v : touched_) elements_[v] = Element();
  }

 private:
  const Operation& op(uint32_t i) const { return findings_.op(i); }
  std::string Text(ValueId v) const { return findings_.Text(v); }

  bool HasFinalRead() const { return final_ < reads_.size() && !findings_.options().prefix; }

  std::span<const ValueId> Seen(uint32_t read) const {
    const ValueId out = op(read).output;
    if (out == kNull) return {};
    return findings_.values().Elements(out);
  }

  Element& At(ValueId v) {
    Element& e = elements_[v];
    if (e.add == kNone && e.failed == kNone && e.first_seen == kNone) touched_.push_back(v);
    return e;
  }

  void Gather(uint32_t i) {
    const Operation& o = op(i);
    findings_.Step(1, i);
    if (o.function == kAdd || o.function == broadcast_) {
      Element& e = At(o.input);
      last_add_ = std::max(last_add_, o.ret == kNever ? o.call : o.ret);
      if (o.outcome == Outcome::kFail) {
        e.failed = i;
        return;
      }
      if (e.add == kNone) e.add = i;
      const bool first = e.acknowledged == kNone || o.ret < op(e.acknowledged).ret;
      if (o.outcome == Outcome::kOk && first) e.acknowledged = i;
      object_.ops.push_back({kAdd, false, o.input, kNull, o.call, o.ret, i});
    } else if (o.function == kRead) {
      if (o.outcome != Outcome::kOk || o.output == kNoValue) return;
      if (o.output != kNull && !findings_.values().IsList(o.output)) {
        throw std::invalid_argument("a read of a set returns a list; event " +
                                    std::to_string(o.ret) + " has " + Text(o.output));
      }
      reads_.push_back(i);
      object_.ops.push_back({kRead, false, kNull, o.output, o.call, o.ret, i});
    } else {
      UnknownFunction(findings_.history(), i, "add, read (or broadcast, read)");
    }
  }

  /// Must be called from the last read to the first.
  void Read(uint32_t rank) {
    const uint32_t read = reads_[rank];
    ++figures_.reads;
    findings_.Step(Seen(read).size(), read);
    std::vector<ValueId> repeated;
    for (const ValueId v : Seen(read)) {
      Element& e = At(v);
      if (e.stamp == rank) {
        if (++e.times == 2) repeated.push_back(v);
        continue;
      }
      e.stamp = rank;
      e.times = 1;
      if (e.first_seen == kNone || op(read).ret < op(e.first_seen).ret) e.first_seen = read;
      if (e.last_seen == kNone) e.last_seen = rank;
      const uint32_t expected = e.run == kNone ? static_cast<uint32_t>(reads_.size()) : e.run;
      if (expected == rank + 1) e.run = rank;
    }
    for (const ValueId v : repeated) {
      elements_[v].repeated = read;
      elements_[v].copies = elements_[v].times;
    }
  }

  /// The anomaly stands for `count` elements. `explain` returns the explanation. It is not called
  /// for anomalies that are only counted.
  template <class Explain>
  void Report(const char* name, uint64_t count, ValueId v, std::vector<uint32_t> operations,
              Explain explain, uint32_t latest_lost = kNone) {
    wrong_ = true;
    findings_.Report(name, object_.key, operations, [&] {
      Json detail = {{"element", findings_.values().ToShortJson(v)}};
      if (count > 1) detail["count"] = count;
      if (count > 1 && latest_lost != kNone) detail[kLatestLostWrite] = op(latest_lost).call;
      return Explained{explain(), std::move(detail)};
    });
    findings_.CountMore(name, count - 1);
  }

  void Duplicated(ValueId v, const Element& e) {
    ListValue(&figures_.duplicated, findings_.values(), v, e.copies);
    Report("duplicated", 1, v, {e.repeated, e.add}, [&] {
      const std::string often = e.copies == 2 ? "twice" : std::to_string(e.copies) + " times";
      return "The set" + OfKey() + " holds " + Text(v) + " " + often + " in " + ReadAt(e.repeated) +
             "; a set contains an element only once.";
    });
  }

  /// The operation after which the element must be there, or kNone.
  uint32_t Known(const Element& e) const {
    // At that promise, an add of unknown outcome may show and vanish again.
    if (e.acknowledged == kNone && !e.survives && IsEventual(findings_.options())) return kNone;
    if (e.first_seen == kNone || e.acknowledged == kNone) {
      return std::min(e.first_seen, e.acknowledged);
    }
    return op(e.first_seen).ret < op(e.acknowledged).ret ? e.first_seen : e.acknowledged;
  }

  /// A read before the final phase does not count, because a fault may have followed it.
  void FindSurvivors(std::span<const uint32_t> converged, Position end) {
    for (const uint32_t read : converged) {
      if (op(read).call < end) continue;
      for (const ValueId v : Seen(read)) elements_[v].survives = true;
    }
    const bool has_phase = !reads_.empty() && op(reads_.back()).call > end;
    LastReads last(findings_.history());
    for (size_t rank = reads_.size(); rank-- > final_;) {
      const uint32_t read = reads_[rank];
      if (has_phase && op(read).call < end) break;
      if (!last.IsLast(read)) continue;
      for (const ValueId v : Seen(read)) elements_[v].survives = true;
    }
  }

  /// Comes before Judge, which would call the same damage lost or stale, by the order of the reads.
  void CompareReplicas(Position end) {
    if (end == kNever && stale_allowed_) return;  // a fault may still keep the nodes apart
    const Position begin = end == kNever ? last_add_ : end;
    const std::vector<ReplicaReads> replicas = ReadsOfReplicas(findings_.history(), reads_, begin);
    if (replicas.size() < 2) return;
    for (const ReplicaReads& replica : replicas) {
      for (const ValueId v : Seen(replica.last)) elements_[v].kept = replica.last;
    }
    for (const auto& [first, last] : replicas) {
      if (stale_allowed_ && !HadTimeToConverge(findings_.history(), first, last)) continue;
      const Position due = op(stale_allowed_ ? first : last).call;
      MissingTogether m{};
      for (const ValueId v : Lacking(last)) {
        Element& e = elements_[v];
        if (e.kept == kNone || op(Known(e)).ret > due) continue;
        e.diverged = true;
        Miss(v, Known(e), e.kept, &m);
      }
      Diverged(last, m);
    }
  }

  void Judge(ValueId v) {
    const Element& e = elements_[v];
    figures_.attempts += e.add != kNone || e.failed != kNone;
    figures_.acknowledged += e.acknowledged != kNone;
    if (e.repeated != kNone) Duplicated(v, e);
    if (e.first_seen != kNone && (e.add == kNone || op(e.add).call > op(e.first_seen).ret)) {
      return Unexpected(v, e);
    }
    figures_.recovered += e.acknowledged == kNone && e.first_seen != kNone;
    if (e.diverged) return;
    const uint32_t known = Known(e);
    if (known == kNone) return;  // its add crashed or failed, and nobody saw it
    const uint32_t run = e.run == kNone ? static_cast<uint32_t>(reads_.size()) : e.run;
    const uint32_t absent = run == 0 ? kNone : run - 1;  // the last read without it
    const bool missed = absent != kNone && op(reads_[absent]).call > op(known).ret;
    // If reads may be stale, an element is only late as long as some replica ends with it.
    const bool seen_last =
        e.last_seen != kNone &&
        (stale_allowed_ ? e.survives : absent == kNone || e.last_seen > absent);
    if (seen_last) {
      ++figures_.stable;
      if (missed) {
        ListValue(&figures_.stale, findings_.values(), v);
        if (stale_allowed_) {
          ++figures_.allowed_stale;
        } else {
          Miss(v, known, reads_[e.last_seen], &stale_[reads_[absent]]);
        }
      }
      Latency(known, missed ? reads_[absent] : kNone);
    } else if (missed && (!stale_allowed_ || HasFinalRead())) {
      if (!caught_up_) ListValue(&figures_.lost, findings_.values(), v);
      elements_[v].lost = true;
      Miss(v, known, kNone, &lost_[reads_[absent]]);
    } else {
      ++figures_.never_read;
      ListValue(&figures_.not_read, findings_.values(), v);
    }
  }

  void Latency(uint32_t known, uint32_t absent) {
    const auto times = findings_.history().times();
    int64_t latency = 0;
    if (absent != kNone && times[absent].call != kNoTime && times[known].ret != kNoTime) {
      latency = std::max<int64_t>(0, times[absent].call - times[known].ret);
    }
    figures_.stable_latency.push_back(latency);
  }

  void Unexpected(ValueId v, const Element& e) {
    ListValue(&figures_.unexpected, findings_.values(), v);
    Report("unexpected", 1, v, {e.first_seen, e.add == kNone ? e.failed : e.add}, [&] {
      return "Element " + Text(v) + OfKey() + " is in " + ReadAt(e.first_seen) + ", but " +
             WhyUnexpected(e);
    });
  }
  std::string WhyUnexpected(const Element& e) const {
    if (e.add != kNone) {
      return ProcessOf(findings_.history(), op(e.add)) + "add of it was only called afterwards" +
             AtEvent(op(e.add).call) + ".";
    }
    if (e.failed == kNone) return "nobody ever tried to add it.";
    return ProcessOf(findings_.history(), op(e.failed)) + "add of it had certainly failed" +
           AtEvent(op(e.failed).ret) + ", and nobody else added it.";
  }

  void Miss(ValueId v, uint32_t known, uint32_t later, MissingTogether* missing) {
    if (missing->count++ == 0) {
      *missing = {v, known, known, later, 1, {}};
    } else if (missing->others.size() < kMostOthers) {
      missing->others.push_back(v);
    }
    if (op(known).ret > op(missing->last_known).ret) missing->last_known = known;
  }

  void Stale(uint32_t read, const MissingTogether& m) {
    const Element& e = elements_[m.element];
    Report("stale", m.count, m.element, {e.add, m.known, read, m.later}, [&] {
      return "A read" + OfKey() + OnNode(findings_.history(), read) + " did not return " +
             Elements(m) + " that the store had " + HowShown(m) +
             " before, and a later read did.\nElement " + Text(m.element) + " is missing in " +
             ProcessOf(findings_.history(), op(read)) + "read, called" + AtEvent(op(read).call) +
             " after " + HowKnown(e, m.known) + "; it is there again in " + ReadAt(m.later) + ".";
    });
  }

  void Lost(uint32_t read, const MissingTogether& m) {
    const Element& e = elements_[m.element];
    if (caught_up_) return HistoryEnd::ReportStall({e.add, read}, &findings_);
    const auto explain = [&] {
      const bool one = m.count == 1;
      return Capital(Elements(m)) + OfKey() + (one ? " is" : " are") + " lost: the store had " +
             HowShown(m) + (one ? " it" : " them") + When(m) +
             (stale_allowed_ ? ", and no node's last read returns "
                             : ", and the last read does not return ") +
             (one ? "it" : "them") + ".\nElement " + Text(m.element) + ": " + HowKnown(e, m.known) +
             ", and " + ProcessOf(findings_.history(), op(read)) + "read, called afterwards" +
             AtEvent(op(read).call) + ", does not have it." + Others(m);
    };
    Report("lost", m.count, m.element, {e.add, m.known, read}, explain, m.last_known);
  }

  /// The elements that somebody added and that a read lacks.
  std::vector<ValueId> Lacking(uint32_t read) {
    findings_.Step(touched_.size(), read);
    for (const ValueId v : touched_) elements_[v].times = 0;
    for (const ValueId v : Seen(read)) elements_[v].times = 1;
    std::vector<ValueId> lacking;
    for (const ValueId v : touched_) {
      if (elements_[v].times == 0 && elements_[v].add != kNone) lacking.push_back(v);
    }
    return lacking;
  }

  /// Reports the known elements that a final read lacks, unless they are reported as lost.
  /// Returns whether it lacks none.
  bool Complete(uint32_t read) {
    MissingTogether m{};
    for (const ValueId v : Lacking(read)) {
      const Element& e = elements_[v];
      const uint32_t known = e.acknowledged != kNone ? e.acknowledged : Known(e);
      if (known == kNone || e.lost) continue;
      // At that promise, a run reads again until a late add has reached every node.
      const bool late = e.acknowledged == kNone && IsEventual(findings_.options());
      if (late || op(known).ret < op(read).call) Miss(v, known, kNone, &m);
    }
    Diverged(read, m);
    return m.count == 0;
  }

  void Diverged(uint32_t read, const MissingTogether& m) {
    if (m.count == 0) return;
    const Element& e = elements_[m.element];
    if (caught_up_) return HistoryEnd::ReportStall({e.add, read}, &findings_);
    Report("diverged", m.count, m.element, {e.add, m.known, read, m.later}, [&] {
      const std::string unlike = m.later == kNone ? "."
                                                  : ", unlike " + ReadAt(m.later) +
                                                        OnNode(findings_.history(), m.later) + ".";
      return "A final read" + OfKey() + OnNode(findings_.history(), read) + " lacks " +
             Elements(m) + ", so the store did not converge.\nElement " + Text(m.element) + ": " +
             HowKnown(e, m.known) + ", and " + ReadAt(read) + " does not have it" + unlike +
             Others(m);
    });
  }

  /// "element 7" or "3,108 elements".
  std::string Elements(const MissingTogether& m) const {
    return m.count == 1 ? "element " + Text(m.element) : Grouped(m.count) + " elements";
  }
  /// " The same holds for 9, 11 and 12."; "" if there is only one element.
  std::string Others(const MissingTogether& m) const {
    const uint64_t more = m.count - 1 - m.others.size();
    std::string text;
    for (size_t i = 0; i < m.others.size(); ++i) {
      const bool last = i + 1 == m.others.size() && more == 0;
      text += (i == 0 ? "" : last ? " and " : ", ") + Text(m.others[i]);
    }
    if (more > 0) text += " and " + Grouped(more) + " more";
    return text.empty() ? "" : " The same holds for " + text + ".";
  }
  /// " 10.9 s to 15.1 s after the start"; "" if the history has no times.
  std::string When(const MissingTogether& m) const {
    const auto times = findings_.history().times();
    if (times[m.known].ret == kNoTime || times[m.last_known].ret == kNoTime) return "";
    const std::string from = Duration(times[m.known].ret), to = Duration(times[m.last_known].ret);
    return " " + from + (from == to ? "" : " to " + to) + " after the start";
  }
  /// Whether the store had acknowledged the elements, or only shown them.
  std::string HowShown(const MissingTogether& m) const {
    return elements_[m.element].acknowledged == m.known ? "acknowledged" : "shown";
  }
  /// "process 3's add of it had been acknowledged (event 9)".
  std::string HowKnown(const Element& e, uint32_t known) const {
    return ProcessOf(findings_.history(), op(known)) +
           (known == e.acknowledged ? "add of it had been acknowledged"
                                    : "read had already shown it") +
           AtEvent(op(known).ret);
  }
  /// "process 1's read (event 9)".
  std::string ReadAt(uint32_t i) const {
    return ProcessOf(findings_.history(), op(i)) + "read" + AtEvent(op(i).ret);
  }
  std::string OfKey() const { return findings_.Of(object_.key); }

  /// Each read must show what an earlier one showed, in an order of the adds that real time allows.
  void JudgeChain() {
    FastResult chain = CheckSetOfRepeatedAdds(object_);
    if (chain.linearizable()) return;
    ValueId element = kNull;
    for (uint32_t& i : chain.evidence) {
      if (object_.ops[i].function == kAdd) element = object_.ops[i].input;
      i = object_.ops[i].operation;
    }
    // Judge has found everything else that can be wrong.
    const bool reordered = chain.anomaly == "reordered";
    Report(reordered ? "reordered" : "incomparable-reads", 1, element, std::move(chain.evidence),
           [&] { return std::move(chain.explanation); });
  }

  Findings& findings_;
  std::vector<Element>& elements_;  // by value
  SetFigures& figures_;
  ObjectHistory object_;  // the operations that say anything about the set
  const FunctionId broadcast_;  // Maelstrom's name for add
  const bool stale_allowed_;
  bool caught_up_ = false;
  bool wrong_ = false;                                // an anomaly was found
  std::map<uint32_t, MissingTogether> lost_, stale_;  // by the read that lacks them
  Position last_add_ = 0;  // when the last add returned, or was called if it crashed
  size_t final_ = 0;       // the rank of the first read that was called after that
  std::vector<ValueId> touched_;
  std::vector<uint32_t> reads_;  // ok reads by rank, in call order
};

/// `converges`: whether final reads must be complete even if the history does not mark them.
CheckResult JudgeSets(const History& history, const CheckOptions& options, bool converges) {
  const bool marks = !ForbidsStaleReads(options.consistency_models) && MarksFinalReads(history);
  HistoryEnd ending(history, options);
  CheckResult result = Judged("set", history, options, [&](Findings* findings) {
    findings->Hold(history.values().size() * sizeof(Element), "the elements");
    std::vector<Element> elements(history.values().size());
    SetFigures f;
    const ByKey keys(history);
    const Position end = FinalPhase(history);
    for (size_t i = 0; i < keys.size(); ++i) {
      std::vector<uint32_t> converged;
      if (marks || converges) converged = ending.ReadsOf(keys.Operations(i));
      SetOfKey(findings, &elements, &f, keys.key(i))
          .Run(keys.Operations(i), converged, end, ending.CaughtUp(keys.key(i)));
    }
    return ShownOfSets(*findings, std::move(f));
  });
  if (converges) ending.NoteUnreadKeys(&result);
  // If stale reads are allowed, a valid verdict proves no level.
  if (result.verdict == Verdict::kValid && ForbidsStaleReads(options.consistency_models)) {
    result.data["holds"] = Json::array({"linearizable"});
  }
  return result;
}

}  // namespace

CheckResult CheckSet(const History& history, const CheckOptions& options) {
  return JudgeSets(history, options, false);
}

CheckResult CheckEventualSet(const History& history, const CheckOptions& options) {
  CheckOptions lagging = options;
  if (!IsEventual(options)) lagging.consistency_models = {"read-committed"};
  return JudgeSets(history, lagging, true);
}

}  // namespace cleave
