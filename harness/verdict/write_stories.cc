// Chooses the anomalies that get the story of a write, and orders them. See write_story.h.
#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"
#include "harness/record/anomaly_context.h"
#include "harness/verdict/story_sources.h"
#include "harness/verdict/write_story.h"

namespace cleave {

void AddStoriesOfWrites(const History& history, const KeysOnDisks& disks,
                        std::vector<CheckResult>* results) {
  static const std::map<WriteFate::Kind, AnomalyContext::Fate> kFatesAtEnd = {
      {WriteFate::kNeverSeen, AnomalyContext::Fate::kNeverSeen},
      {WriteFate::kNotRead, AnomalyContext::Fate::kNotRead},
      {WriteFate::kVanished, AnomalyContext::Fate::kVanished},
      {WriteFate::kLackedByNode, AnomalyContext::Fate::kOnOneNode}};
  const auto is_stale = [](const Anomaly& one) {
    return AnomalyNamed(one.name).Has(AnomalyInfo::kStale);
  };
  std::optional<StorySources> sources;
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (!sources) sources.emplace(StorySources{history, disks});
      const std::optional<WriteFate> fate = FateOfMissedWrite(history, anomaly, sources->faults);
      if (!fate) continue;
      Json& story = anomaly.detail["story"] = TellWriteStory(*sources, *fate, !is_stale(anomaly));
      if (fate->record && story.contains("when")) {
        story["brief"] = Format("{} Record {} went missing {}.", WhatHappened(anomaly.explanation),
                                fate->record->value, TextAt(story, "when"));
      }
      if (is_stale(anomaly) && kFatesAtEnd.contains(fate->kind))
        AddContext({.fate = kFatesAtEnd.at(fate->kind)}, &anomaly.detail["needs"]);
    }
    // A write that stays away says the most, and a proof with two suspects the least.
    const auto end = std::ranges::find_if_not(result.anomalies, is_stale);
    std::ranges::stable_sort(result.anomalies.begin(), end, std::greater(), [](const Anomaly& one) {
      return std::tuple(ContextOf(At(one.detail, "needs")).fate.has_value(),
                        At(one.detail, "story").contains("followed"),
                        ListAt(one.detail, "accused").size() == 1);
    });
  }
}

}  // namespace cleave
