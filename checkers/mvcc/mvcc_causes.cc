// See mvcc_causes.h.
#include "checkers/mvcc/mvcc_causes.h"

#include <algorithm>

namespace cleave {
namespace {

/// What the answers say about when an unanswered request can have happened.
class MvccBounds {
 public:
  MvccBounds(const MvccLog& log, int64_t empty) : log_(log) {
    for (const MvccRevision& revision : log.revisions(empty + 1)) {
      if (revision.writer != nullptr) continue;
      for (const MvccChange& change : revision.changes) {
        shown_[{change.entry.key, change.entry.value}] = revision.number;
      }
    }
    for (const MvccRequest& request : log.history().requests) {
      for (const MvccCondition& condition : request.conditions) {
        if (condition.field != MvccCondition::Field::kValue) continue;
        shown_.emplace(MvccEffect(condition.key, static_cast<ValueId>(condition.number)), 0);
      }
      if (request.outcome != Outcome::kInfo) continue;
      for (const MvccEffect& effect : Effects(request)) ++makers_[effect];
    }
    FindAbsences();
  }

  static std::vector<MvccEffect> Effects(const MvccRequest& request) {
    std::vector<MvccEffect> effects = MvccEffectsOf(request.then);
    for (const MvccEffect& effect : MvccEffectsOf(request.otherwise)) effects.push_back(effect);
    std::ranges::sort(effects);
    effects.erase(std::ranges::unique(effects).begin(), effects.end());
    return effects;
  }

  MvccSpan Span(const MvccRequest& request) const {
    MvccSpan span = {log_.NewestAt(request.call) + 1, INT64_MAX};
    const auto within = [&](int64_t first, int64_t last) {
      span = {std::max(span.first, first), std::min(span.last, last)};
    };
    for (const MvccEffect& effect : Effects(request)) {
      const auto shown = shown_.find(effect);
      if (effect.second == kNoValue || shown == shown_.end() || shown->second == 0) continue;
      if (makers_.at(effect) == 1) within(shown->second, shown->second);
    }
    if (!MvccEffectsOf(request.otherwise).empty()) return span;
    for (const MvccCondition& condition : request.conditions) {
      if (condition.field != MvccCondition::Field::kMod || condition.number <= 0) continue;
      const auto later = log_.ChangesOf(condition.key, condition.number + 1);
      within(condition.number + 1, later.empty() ? INT64_MAX : later[0]->entry.mod);
    }
    for (const MvccStep& step : request.then) {
      const auto absent = absent_.find(step.range.key);
      if (step.kind != MvccStep::Kind::kPut || step.lease != 0 || absent == absent_.end()) continue;
      within(absent->second + 1, INT64_MAX);
    }
    return span;
  }

  /// The request without its reads, and without the values that no answer shows.
  std::vector<int64_t> Likeness(const MvccRequest& request) const {
    std::vector<int64_t> words;
    for (const MvccCondition& c : request.conditions) {
      words.insert(words.end(), {c.key, static_cast<int>(c.field), c.number});
    }
    for (const auto branch : {request.then, request.otherwise}) {
      words.push_back(-1);
      for (const MvccStep& step : branch) {
        if (step.kind == MvccStep::Kind::kGet) continue;
        const bool told = step.value == kNoValue || shown_.contains({step.range.key, step.value});
        words.insert(words.end(), {step.range.key, step.range.end, step.lease,
                                   told ? step.value : kUnknownValue});
      }
    }
    return words;
  }

 private:
  /// If only one request can change a key, it had not done so while a read missed that key.
  void FindAbsences() {
    if (makers_.contains({kNone, kNoValue})) return;
    std::set<MvccKey> lonely;
    for (const auto& [effect, makers] : makers_) {
      const MvccKey key = effect.first;
      if (effect.second != kUnknownValue || makers > 1) continue;
      if (log_.ChangesOf(key).empty() && !makers_.contains({key, kNoValue})) lonely.insert(key);
    }
    const auto& requests = log_.history().requests;
    for (auto request = requests.rbegin(); request != requests.rend(); ++request) {
      if (lonely.empty()) return;
      for (const MvccStep& step : request->steps()) {
        if (!step.listed) continue;
        const MvccRange range = log_.history().Shown(step);
        for (auto key = lonely.lower_bound(range.key); key != lonely.end() && range.Has(*key);) {
          absent_[*key] = step.at != 0 ? step.at : request->revision;
          key = lonely.erase(key);
        }
      }
    }
  }

  const MvccLog& log_;
  boost::unordered_flat_map<MvccEffect, int64_t> shown_;  // in which gap; 0: in a condition
  boost::unordered_flat_map<MvccEffect, uint32_t> makers_;
  boost::unordered_flat_map<MvccKey, int64_t> absent_;  // until which revision
};

}  // namespace

MvccCauses::MvccCauses(const MvccLog& log, int64_t empty) {
  const MvccBounds bounds(log, empty);
  std::map<std::vector<int64_t>, std::vector<Cause>> families;
  for (const MvccRequest& request : log.history().requests) {
    if (request.outcome != Outcome::kInfo) continue;
    const MvccSpan span = bounds.Span(request);
    if (span.first > span.last) continue;
    families[bounds.Likeness(request)].push_back({.span = span, .request = &request});
  }
  for (auto& [likeness, twins] : families) {
    // Twins come in call order, and their spans differ only by that.
    for (uint32_t i = 0; i < twins.size(); ++i) {
      Cause cause = twins[i];
      cause.family = static_cast<uint32_t>(families_);
      cause.twins = i + 1;
      if (cause.twins < twins.size()) cause.span.last = twins[i + 1].span.first - 1;
      const std::vector<MvccEffect> effects = MvccBounds::Effects(*cause.request);
      if (!effects.empty()) causes_.push_back(cause);
      for (const MvccEffect& effect : effects) causes_.emplace_back(cause).effect = effect;
    }
    ++families_;
  }
  std::ranges::sort(causes_, {}, [](const Cause& cause) {
    return std::tuple(cause.effect, cause.span.first, cause.request->call);
  });
  for (uint32_t i = 0; i < causes_.size(); ++i) {
    uint32_t& longer = causes_[i].longer = i - 1;  // kNone before the first
    while (longer != kNone && causes_[longer].span.last <= causes_[i].span.last) {
      longer = causes_[longer].longer;
    }
  }
}

uint32_t MvccCauses::From(uint32_t i, MvccEffect effect, int64_t revision) const {
  for (; i != kNone && causes_[i].effect == effect; i = causes_[i].longer) {
    if (causes_[i].span.last >= revision) return i;
  }
  return kNone;
}

uint32_t MvccCauses::First(MvccEffect effect, int64_t revision) const {
  const auto place = [](const Cause& cause) { return std::pair(cause.effect, cause.span.first); };
  const auto end = std::ranges::upper_bound(causes_, std::pair(effect, revision), {}, place);
  return From(static_cast<uint32_t>(end - causes_.begin()) - 1, effect, revision);
}

uint32_t MvccCauses::Next(uint32_t i, int64_t revision) const {
  return From(i - 1, causes_[i].effect, revision);
}

}  // namespace cleave
