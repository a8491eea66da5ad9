// See seen_anomaly.h.
#include "harness/record/findings/seen_anomaly.h"

#include <algorithm>
#include <map>
#include <sstream>

#include "harness/history/verdict_words.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/calm_failure.h"
#include "harness/record/findings/accepted.h"

namespace cleave {
namespace {

/// `number` counts the anomalies of the earlier checks.
void AddAnomaliesOfCheck(const CheckResult& check, size_t number, SeenAnomalies* all) {
  std::map<std::vector<std::string>, size_t> seen;  // the place of each
  for (const Anomaly& cited : check.anomalies) {
    SeenAnomaly one = {cited.name, KindOf(cited), WhatHappened(cited.explanation), cited.log_line};
    one.explanation = Shorten(cited.explanation, 20'000);
    one.features = NeededFeaturesAt(cited.detail, one.kind);
    one.needs = At(cited.detail, "needs");
    if (one.needs.contains("fate")) one.sentence += HeadlineOfStory(cited.detail);
    one.number = ++number;
    one.check = check.checker;
    one.count = check.anomaly_count;
    for (const char* list : {"not", "also-not"}) {
      for (const Json& level : ListAt(check.data, list)) {
        if (level.is_string()) one.broken.push_back(level);
      }
    }
    const std::vector<std::string> key = {one.name,
                                          one.kind,
                                          MessageOfAnomaly(one),
                                          DumpJson(At(one.needs, "frames")),
                                          TextAt(one.needs, "ending"),
                                          TextAt(one.needs, "fate"),
                                          NoFaultPreceded(one.needs) ? "calm" : ""};
    const auto [place, fresh] = seen.try_emplace(key, all->size());
    if (fresh) all->push_back(one);
    // The earliest one shows best how little the bug needs.
    Json& needs = (*all)[place->second].needs;
    // But a known cause must explain each of them.
    std::set<FaultsByPlace> places = ContextOf(needs).places;
    places.merge(ContextOf(one.needs).places);
    AnomalyContext::Names functions = ContextOf(needs).functions;
    if (functions) {
      const std::vector<std::string> own = NamesOrNone(ContextOf(one.needs).functions);
      std::erase_if(*functions, [&own](const auto& f) { return !std::ranges::contains(own, f); });
    }
    if (ListAt(one.needs, "faults").size() < ListAt(needs, "faults").size()) needs = one.needs;
    AddContext({.functions = std::move(functions), .places = std::move(places)}, &needs);
  }
  if (seen.empty()) all->emplace_back(check.checker, check.checker, check.reason);
}

}  // namespace

SeenAnomalies SeenAnomaliesOf(const Judgement& judgement) {
  SeenAnomalies all;
  size_t earlier = 0;
  for (const CheckResult& check : judgement.results) {
    if (check.verdict == Verdict::kInvalid) AddAnomaliesOfCheck(check, earlier, &all);
    earlier += check.anomalies.size();
  }
  return all;
}

std::vector<std::string> NeededFeaturesAt(const Json& json, const std::string& kind) {
  std::vector<std::string> features;
  if (json.contains("needed-features")) {
    for (const Json& one : json.at("needed-features")) {
      if (one.is_string()) features.push_back(one.get<std::string>());
    }
    return features;
  }
  std::istringstream in(kind.substr(std::min(kind.find(" with "), kind.size())));
  for (std::string joint, feature; in >> joint >> feature;) features.push_back(feature);
  return features;
}

}  // namespace cleave
