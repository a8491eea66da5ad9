// See empty_answers.h.
#include "checkers/queue/empty_answers.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "checkers/by_key.h"
#include "checkers/promise.h"
#include "checkers/queue/passages.h"
#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {
namespace {

class EmptyAnswersOfKey {
 public:
  explicit EmptyAnswersOfKey(Findings* findings) : findings_(*findings) {}

  /// Returns how many answers it has judged.
  size_t Run(std::span<const uint32_t> operations) {
    for (const uint32_t i : operations) Put(i);
    for (const uint32_t i : operations) Take(i);
    for (const auto& [element, place] : places_) {
      if (place != kNone && stays_[place].put_ret != kNever) by_put_ret_.push_back(place);
    }
    std::ranges::sort(by_put_ret_, {}, [&](uint32_t place) { return stays_[place].put_ret; });
    size_t used = 0;
    for (const uint32_t place : by_put_ret_) {
      Passage& stay = stays_[place];
      if (stay.take != kNone) continue;
      stay.take_call = crashed_drain_;
      if (used < crashed_.size()) stay.take_call = std::min(stay.take_call, crashed_[used++]);
    }
    Judge();
    return answers_.size();
  }

 private:
  void Put(uint32_t i) {
    const Operation& op = findings_.op(i);
    findings_.Step(1, i);
    if (op.function != kEnqueue || op.outcome == Outcome::kFail || op.input == kNull) return;
    const auto [place, fresh] = places_.try_emplace(op.input, stays_.size());
    if (!fresh) place->second = kNone;
    if (fresh) stays_.push_back({.put_call = op.call, .put_ret = op.ret, .put = i});
  }

  void Take(uint32_t i) {
    const Operation& op = findings_.op(i);
    if (op.function == kEnqueue) return;
    if (FoundQueueEmpty(findings_.history(), i)) answers_.push_back(i);
    if (op.outcome == Outcome::kInfo && op.function == kDequeue) crashed_.push_back(op.call);
    if (op.outcome == Outcome::kInfo && op.function == kDrain) {
      crashed_drain_ = std::min(crashed_drain_, op.call);
    }
    if (op.outcome != Outcome::kOk) return;
    const bool many = op.function == kDrain && findings_.values().IsList(op.output);
    for (const ValueId v :
         many ? findings_.values().Elements(op.output) : std::span(&op.output, 1)) {
      const auto place = places_.find(v);
      if (place == places_.end() || place->second == kNone) continue;
      stays_[place->second].take = i;
      stays_[place->second].take_call = op.call;
    }
  }

  /// The stays that begin before an answer's call reach up to `covered`. Further stays may continue
  /// them without a gap. Later answers are called later, so one pass serves all.
  void Judge() {
    size_t next = 0;
    Position covered = 0;
    for (const uint32_t answer : answers_) {
      const Operation& op = findings_.op(answer);
      for (; next < by_put_ret_.size(); ++next) {
        const Passage& stay = stays_[by_put_ret_[next]];
        if (stay.put_ret > std::max(op.call, covered)) break;
        covered = std::max(covered, stay.take_call);
      }
      if (covered > op.ret) Report(answer);
    }
  }

  void Report(uint32_t answer) {
    if (findings_.Full()) return findings_.CountMore("not-empty", 1);
    const Operation& op = findings_.op(answer);
    std::vector<uint32_t> cited = {answer};
    std::vector<std::string> inside;
    for (const uint32_t place : FewestToCover(stays_, by_put_ret_, op.call, op.ret)) {
      const Passage& stay = stays_[place];
      cited.insert(cited.end(), {stay.put, stay.take});
      inside.push_back(
          Format("{} was acknowledged at event {}, and nothing can have taken it{}",
                 findings_.Text(findings_.op(stay.put).input), stay.put_ret,
                 stay.take_call == kNever ? "" : Format(" before event {}", stay.take_call)));
    }
    findings_.Report("not-empty", op.key, cited, [&] {
      return Explained{Format("The queue{} said that it was empty, but it was not.\n"
                              "{} was {}. Element {}.",
                              findings_.Of(op.key), findings_.Name(answer), CalledAt(op.call),
                              Listed(inside, "; ")),
                       {}};
    });
  }

  Findings& findings_;
  boost::unordered_flat_map<ValueId, uint32_t> places_;  // in stays_; kNone: enqueued twice
  std::vector<Passage> stays_;                           // `put` and `take` are operations
  std::vector<uint32_t> by_put_ret_, answers_;
  std::vector<Position> crashed_;    // the calls of dequeues of unknown outcome
  Position crashed_drain_ = kNever;  // the first call of such a drain
};

}  // namespace

bool FoundQueueEmpty(const History& history, uint32_t operation) {
  const ValueTable& values = history.values();
  const Operation& op = history.operations()[operation];
  if (op.function == kDrain) return op.outcome == Outcome::kOk;
  if (op.function != kDequeue || op.outcome == Outcome::kInfo) return false;
  if (op.outcome == Outcome::kOk) return op.output == kNoValue || op.output == kNull;
  if (op.has_observed) {
    return op.output == kNull || (values.IsList(op.output) && values.Elements(op.output).empty());
  }
  ValueId error = history.errors()[operation];
  if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
  if (error == kNoValue || values.kind(error) != ValueKind::kString) return false;
  return values.AsText(error) == "empty" || values.AsText(error) == "exhausted";
}

Shown JudgeEmptyAnswers(Findings* findings) {
  if (!ForbidsStaleReads(findings->options().consistency_models)) return {};
  const ByKey keys(findings->history());
  size_t answers = 0;
  for (size_t i = 0; i < keys.size(); ++i) {
    answers += EmptyAnswersOfKey(findings).Run(keys.Operations(i));
  }
  return {Format("the queue was empty whenever it said so ({})", NumberOf("time", answers)), ""};
}

}  // namespace cleave
