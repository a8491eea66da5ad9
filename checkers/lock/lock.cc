// See lock.h.
#include "checkers/lock/lock.h"

#include <algorithm>
#include <cstdio>
#include <unordered_map>

#include "checkers/by_key.h"
#include "checkers/findings.h"
#include "checkers/shapes/forms.h"
#include "checkers/words.h"
#include "harness/history/faster_time.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"

namespace cleave {
namespace {

struct Holding {
  uint32_t acquire;
  ValueId token;             // kNoValue: none
  uint32_t end = kNone;      // the release or commit, or the acquire that renews it
  ValueId owner = kNoValue;  // if the history names one
  std::vector<uint32_t> signs = {};  // its operations `hold`
};

struct LockFigures {
  uint64_t acquired = 0, held = 0, refused = 0, expired = 0, tokens = 0, outlived = 0;
};

class LockSweep {
 public:
  LockSweep(Findings* findings, FunctionId commit, LockFigures* figures, bool only_finished = false)
      : findings_(*findings),
        commit_(commit),
        only_finished_(only_finished),
        lease_(only_finished ? 0 : findings->options().lease),
        figures_(*figures),
        expired_(findings->values().FindString("expired")) {}

  void AllKeys() {
    const ByKey keys(findings_.history());
    for (size_t i = 0; i < keys.size(); ++i) Key(keys.Operations(i));
    ReportTwoHolders();
  }

 private:
  void Key(std::span<const uint32_t> operations) {
    holdings_.clear();
    PairEnds(operations);
    std::sort(holdings_.begin(), holdings_.end(),
              [&](const Holding& a, const Holding& b) { return Begin(a) < Begin(b); });
    largest_.clear();
    const Holding* largest_over = nullptr;
    std::vector<const Holding*> held;
    for (const Holding& holding : holdings_) {
      // The answer may have come after the lease had ended, when another client held the lock.
      if (LeaseEnded(holding, holding)) {
        ++figures_.outlived;
        continue;
      }
      std::erase_if(held, [&](const Holding* h) {
        const bool over = End(*h) < Begin(holding) || LeaseEnded(*h, holding);
        if (over && Larger(h, largest_over)) largest_over = h;
        return over;
      });
      findings_.Step(1 + held.size(), holding.acquire);
      // Two equal tokens do no harm if the work done under one of them was refused.
      if (!Counts(holding)) continue;
      CompareToken(holding, largest_over);
      ++figures_.held;
      if (!held.empty() && !LostInHurry(*held.back(), holding))
        pairs_.emplace_back(*held.back(), holding);
      held.push_back(&holding);
    }
  }

  /// Reports the pairs whose holdings both ended before the others, and first of all those in which
  /// a lease had expired.
  void ReportTwoHolders() {
    const auto open = [&](const auto& pair) {
      const auto& [first, second] = pair;
      if (first.end == kNone || second.end == kNone) return 2;
      return Expired(first.end) || Expired(second.end) ? 0 : 1;
    };
    std::stable_sort(pairs_.begin(), pairs_.end(),
                     [&](const auto& a, const auto& b) { return open(a) < open(b); });
    for (const auto& [first, second] : pairs_) TwoHolders(first, second);
  }

  const Operation& op(uint32_t i) const { return findings_.op(i); }
  Position Begin(const Holding& h) const { return op(h.acquire).ret; }
  Position End(const Holding& h) const { return h.end == kNone ? kNever : op(h.end).call; }
  bool Counts(const Holding& h) const {
    // A commit that the store refuses may still end it.
    if (findings_.options().prefix && (h.end == kNone || op(h.end).ret == kNever)) return false;
    if (h.end == kNone) return commit_ == kNoFunction && !only_finished_;
    return op(h.end).function != commit_ || op(h.end).outcome == Outcome::kOk;
  }
  /// Whether the lease may have been over when the `next` holding began.
  bool LeaseEnded(const Holding& h, const Holding& next) const {
    if (lease_ == 0) return false;
    const auto times = findings_.history().times();
    if (times[h.acquire].call == kNoTime)
      throw std::invalid_argument("a lease needs the times of the events");
    return times[next.acquire].ret - times[h.acquire].call >= lease_;
  }
  /// Whether only Cleave's faster time, and no fault, can have made it outlast its lease.
  bool LostInHurry(const Holding& h, const Holding& next) const {
    return std::ranges::any_of(faster_.hurried(), [&](const FasterSpan& span) {
      const auto strikes_between = [&](const FaultSpan& fault) {
        return span.begin.position < fault.asked.position && fault.asked.position < Begin(next);
      };
      return Begin(h) < span.end.position && span.begin.position < Begin(next) &&
             std::ranges::none_of(findings_.history().course().faults, strikes_between);
    });
  }
  static bool HasToken(const Holding& h) { return h.token != kNoValue; }
  bool Larger(const Holding* a, const Holding* b) const {
    return HasToken(*a) &&
           (b == nullptr || CompareNumbers(findings_.values(), a->token, b->token) > 0);
  }

  ValueId NamedOwner(uint32_t i) const {
    const std::string& field = findings_.options().owner_field;
    const ValueId asked = FieldOf(findings_.values(), op(i).input, field);
    return asked != kNoValue ? asked : FieldOf(findings_.values(), op(i).output, field);
  }

  struct Owner {
    std::vector<uint32_t> open;  // places in holdings_
    bool unsure = false;         // its last release has an unknown outcome
  };

  /// Pairs each release or commit with the latest open acquisition of its owner. An operation that
  /// names none has the last one that its process has named.
  void PairEnds(std::span<const uint32_t> operations) {
    std::unordered_map<int32_t, Owner> processes;
    std::unordered_map<ValueId, Owner> owners;
    std::unordered_map<int32_t, ValueId> last_named;
    for (const uint32_t i : operations) {
      const ValueId named = NamedOwner(i);
      if (named != kNoValue) last_named[op(i).process] = named;
      const auto known = last_named.find(op(i).process);
      const ValueId name = known == last_named.end() ? kNoValue : known->second;
      Owner& owner = name == kNoValue ? processes[op(i).process] : owners[name];
      if (op(i).function == kAcquire) {
        if (op(i).outcome == Outcome::kOk) TakeAcquire(i, name, &owner);
      } else if (op(i).function == commit_ || op(i).function == kRelease) {
        TakeEnd(i, name, &owner);
      } else if (only_finished_ && op(i).function == hold_ && !owner.open.empty()) {
        TakeSignOfLife(i, &holdings_[owner.open.back()]);
      } else if (!only_finished_) {
        UnknownFunction(findings_.history(), i, "acquire, release and commit");
      }
    }
  }

  /// A program may have let go just before it was seen alive, so its last signs do not count.
  static void TakeSignOfLife(uint32_t i, Holding* holding) {
    constexpr size_t kSignsOfASecond = 4;
    holding->signs.push_back(i);
    if (holding->signs.size() <= kSignsOfASecond) return;
    holding->end = holding->signs.front();
    holding->signs.erase(holding->signs.begin());
  }

  void TakeAcquire(uint32_t i, ValueId name, Owner* owner) {
    ++figures_.acquired;
    if (name != kNoValue && !owner->open.empty()) {
      holdings_[owner->open.back()].end = i;
      owner->open.pop_back();
    }
    owner->open.push_back(static_cast<uint32_t>(holdings_.size()));
    holdings_.push_back({i, FencingToken(findings_.values(), op(i).output), kNone, name});
  }

  void TakeEnd(uint32_t i, ValueId name, Owner* owner) {
    const Outcome outcome = op(i).outcome;
    // A failed release did not happen. A failed commit ends the holding all the same.
    if (op(i).function != commit_ && outcome == Outcome::kFail) return;
    const bool repeated =
        std::exchange(owner->unsure, name != kNoValue && outcome == Outcome::kInfo);
    if (owner->open.empty()) {
      // Another process may still be acquiring the lock for a named owner.
      const bool undecided = findings_.options().prefix && name != kNoValue;
      if (outcome == Outcome::kOk && !repeated && !undecided) NotHeld(i);
      return;
    }
    figures_.refused += outcome == Outcome::kFail;
    figures_.expired += Expired(i);
    holdings_[owner->open.back()].end = i;
    owner->open.pop_back();
  }

  /// Must be called in the order in which the acquisitions returned.
  void CompareToken(const Holding& holding, const Holding* largest_over) {
    if (!HasToken(holding)) return;
    ++figures_.tokens;
    const Position call = op(holding.acquire).call;
    const auto after = std::partition_point(largest_.begin(), largest_.end(),
                                            [&](const auto& entry) { return entry.first < call; });
    const Holding* before = after == largest_.begin() ? nullptr : (after - 1)->second;
    if (before == nullptr || (largest_over != nullptr && Larger(largest_over, before))) {
      before = largest_over;
    }
    const bool renews = before != nullptr && holding.owner != kNoValue &&
                        before->owner == holding.owner && before->token == holding.token;
    if (before != nullptr && !renews && !Larger(&holding, before)) OldToken(*before, holding);
    if (largest_.empty() || Larger(&holding, largest_.back().second)) {
      largest_.emplace_back(Begin(holding), &holding);
    }
  }

  bool Expired(uint32_t end) const {
    return expired_ != kNoValue && op(end).outcome == Outcome::kOk && op(end).output == expired_;
  }

  void NotHeld(uint32_t end) {
    findings_.Report("not-held", op(end).key, {end}, [&] {
      return Explained{Capital(findings_.Name(end)) + " gave back the lock" +
                           findings_.Of(op(end).key) + ", which the process did not hold.",
                       Json::object()};
    });
  }

  void OldToken(const Holding& before, const Holding& holding) {
    findings_.Report(
        "old-token", op(holding.acquire).key, {before.acquire, before.end, holding.acquire}, [&] {
          return Explained{Acquired(holding) + ", although " + findings_.Who(before.acquire) +
                               " had had token " + findings_.Text(before.token) + " before it " +
                               Findings::Event(Begin(before)) +
                               ": a store that compares tokens would refuse the new holder.",
                           {{"token", findings_.values().ToShortJson(holding.token)},
                            {"before", findings_.values().ToShortJson(before.token)}}};
        });
  }

  void TwoHolders(const Holding& first, const Holding& second) {
    findings_.Report(
        "two-holders", op(second.acquire).key,
        {first.acquire, first.end, second.acquire, second.end}, [&] {
          const Position until = std::min(End(first), End(second));
          const std::string time = Seconds(first, second);
          Json detail = {{"processes",
                          {findings_.history().ProcessJson(op(first.acquire).process),
                           findings_.history().ProcessJson(op(second.acquire).process)}},
                         {"from", Begin(second)}};
          if (until != kNever) detail["until"] = until;
          if (only_finished_) return OverlapOfWorkers(first, second, time, std::move(detail));
          for (const Holding* h : {&first, &second}) {
            if (h->end != kNone && Expired(h->end)) {
              detail["expired"].push_back(findings_.history().ProcessJson(op(h->acquire).process));
            }
          }
          return Explained{
              "The lock" + findings_.Of(op(second.acquire).key) +
                  " had two holders at once: " + Acquired(first) + " and " + Ended(first) +
                  "; meanwhile " + Acquired(second) + " and " + Ended(second) +
                  ". Both held it from " + "event " + std::to_string(Begin(second)) +
                  (until == kNever ? " on" : " to event " + std::to_string(until)) + time + ".",
              std::move(detail)};
        });
  }

  Explained OverlapOfWorkers(const Holding& first, const Holding& second, const std::string& time,
                             Json detail) const {
    const History& history = findings_.history();
    const auto name = [&](const Holding& h) {
      const std::string& node = history.node_names()[history.nodes()[h.acquire]];
      return node.empty() ? findings_.Who(h.acquire)
                          : NodesWithRoles({node}, history.course().roles.get());
    };
    const auto span = [&](const Holding& h) {
      const bool released = op(h.end).function != hold_;
      return name(h) + " held it from event " + std::to_string(Begin(h)) +
             (released ? " to event " + std::to_string(End(h)) : " on");
    };
    const std::string doubt = op(first.end).function != hold_
                                  ? ""
                                  : " " + name(first) +
                                        " lived on, and logged no release. Either it "
                                        "still held the lock, or it has let go without that line.";
    detail.update({{"moment", name(second) + " entered, while " + name(first) + " had not left"},
                   {"event", Begin(second)},
                   {"time", history.times()[second.acquire].ret}});
    return {"The lock" + findings_.Of(op(second.acquire).key) + " had two holders at once" + time +
                ".\n" + span(first) + ", and " + span(second) + "." + doubt,
            std::move(detail)};
  }

  /// "process 3 acquired it on n2 (event 12, token 7)".
  std::string Acquired(const Holding& h) const {
    const History& history = findings_.history();
    const std::string& node = history.node_names()[history.nodes()[h.acquire]];
    return findings_.Who(h.acquire) + " acquired it" + (node.empty() ? "" : " on " + node) +
           " (event " + std::to_string(Begin(h)) +
           (HasToken(h) ? ", token " + findings_.Text(h.token) : "") + ")";
  }

  std::string Ended(const Holding& h) const {
    if (h.end == kNone) return "had not given it back at the end";
    const std::string word(findings_.history().FunctionName(op(h.end).function));
    const std::string called = "called " + word + " at event " + std::to_string(End(h));
    if (op(h.end).outcome == Outcome::kInfo) return called + ", whose outcome is unknown";
    return Expired(h.end) ? called + ", which found that its lease had expired" : called;
  }

  /// How long both held the lock, " (1.25 s)"; "" if the history has no times.
  std::string Seconds(const Holding& first, const Holding& second) const {
    const auto times = findings_.history().times();
    const Holding& sooner = End(first) < End(second) ? first : second;
    if (sooner.end == kNone) return "";
    const int64_t begin = times[second.acquire].ret, end = times[sooner.end].call;
    if (begin == kNoTime || end == kNoTime) return "";
    char text[40];
    std::snprintf(text, sizeof text, " (%.2f s)", static_cast<double>(end - begin) / 1e9);
    return text;
  }

  Findings& findings_;
  const FunctionId commit_;  // kNoFunction: none in this history
  const FunctionId hold_ = FunctionNamed(findings_.history(), kStillHolds);
  const bool only_finished_;
  const int64_t lease_;
  const FasterTime faster_{findings_.history()};
  LockFigures& figures_;
  const ValueId expired_;
  std::vector<Holding> holdings_;
  std::vector<std::pair<Holding, Holding>> pairs_;  // holdings at the same time, of all keys
  // Each acquisition whose token was larger than all before, with the position of its return.
  std::vector<std::pair<Position, const Holding*>> largest_;
};

}  // namespace

uint64_t JudgeFinishedHoldings(Findings* findings) {
  LockFigures figures;
  LockSweep(findings, kNoFunction, &figures, true).AllKeys();
  return figures.held;
}

CheckResult CheckLock(const History& history, const CheckOptions& options) {
  LockFigures figures;
  CheckResult result = Judged("lock", history, options, [&](Findings* findings) {
    LockSweep(findings, FunctionNamed(history, "commit"), &figures).AllKeys();
    Shown shown;
    shown.data = {{"acquired", figures.acquired},
                  {"held", figures.held},
                  {"refused", figures.refused},
                  {"expired", figures.expired}};
    if (figures.held == 0) shown.unknown = "nobody held a lock, so there was no holder to judge";
    shown.valid = std::to_string(figures.held) + " times a lock was held, never by two at once";
    if (options.lease > 0) shown.valid += " within a lease of " + Duration(options.lease);
    if (figures.tokens > 0) shown.valid += ", and no token was older than one before";
    if (figures.refused > 0) {
      shown.valid += "; " + std::to_string(figures.refused) +
                     " more had lost the lock, and their work was refused";
    }
    return shown;
  });
  if (figures.outlived > 0) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                NumberOf("acquisition", figures.outlived),
                                "the answer took longer than the lease"});
  }
  if (result.verdict == Verdict::kValid && figures.tokens == 0) {
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply, "fencing tokens", "no acquire returned one"});
  }
  return result;
}

}  // namespace cleave
