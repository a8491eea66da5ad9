// See run_figures.h.
#include "reports/run_figures.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "harness/history/anomalies.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections/failovers.h"

namespace cleave {
namespace {

/// A number that must not be negative; -1 if there is none.
double NumberAt(const Json& json, std::string_view key) {
  const Json& value = At(json, key);
  return value.is_number() && value.get<double>() >= 0 ? value.get<double>() : -1;
}

LatencyFigures LatencyOf(const Json& percentiles) {
  const double median = NumberAt(percentiles, "p50"), slowest = NumberAt(percentiles, "p99");
  if (median < 0 || slowest < 0) return {};
  return {{median}, {slowest}};
}

void AddTo(std::vector<double>* values, const std::vector<double>& more) {
  values->insert(values->end(), more.begin(), more.end());
}

void AddTo(LatencyFigures* latency, const LatencyFigures& more) {
  AddTo(&latency->median, more.median);
  AddTo(&latency->slowest, more.slowest);
}

FaultFigures* FaultNamed(const std::string& fault, std::vector<FaultFigures>* faults) {
  for (FaultFigures& known : *faults) {
    if (known.fault == fault) return &known;
  }
  faults->push_back({fault, {}, {}});
  return &faults->back();
}

void ReadAvailability(const Json& data, RunFigures* figures) {
  const double asked = NumberAt(data, "asked-ms"), answers = NumberAt(data, "answers");
  if (asked > 0 && answers >= 0) figures->answers_per_second.push_back(answers / asked * 1000);
  const double share = NumberAt(data, "served-share");
  if (share >= 0) figures->served_share.push_back(share);
  const double longest = NumberAt(data, "longest-gap-ms");
  if (longest >= 0) figures->longest_downtime.push_back(longest);
  const Json& latency = At(data, "latency-ms");
  figures->latency = LatencyOf(At(latency, "without-faults"));
  for (const Json& strike : ListAt(data, "faults")) {
    const double unserved = NumberAt(strike, "longest-gap-ms");
    if (!At(strike, "alone").is_boolean() || unserved < 0) continue;  // of an older version
    FaultFigures* fault = FaultNamed(TextAt(strike, "fault"), &figures->faults);
    fault->strikes.push_back({unserved, NumberAt(strike, "all-recovered-ms"),
                              At(strike, "alone") == true, NumberAt(strike, "write-gap-ms")});
  }
  for (FaultFigures& fault : figures->faults) {
    fault.latency = LatencyOf(At(At(latency, "during"), fault.fault));
  }
}

/// Counts the anomalies of a checker by name. Some checkers count them themselves; others explain
/// the first few, and say how many there are.
void ReadAnomalies(const CheckResult& check, std::map<std::string, uint64_t>* anomalies) {
  const Json& counted = At(check.data, "anomalies");
  if (counted.is_object() && !counted.empty()) {
    for (const auto& [name, count] : counted.items()) (*anomalies)[name] += CountAt(counted, name);
    return;
  }
  std::map<std::string, uint64_t> listed;
  uint64_t sum = 0;
  for (const Anomaly& anomaly : check.anomalies) {
    const uint64_t alike = StandsFor(anomaly.detail);
    listed[anomaly.name] += alike;
    sum += alike;
  }
  const uint64_t all = check.anomaly_count;
  if (all > sum) listed[listed.size() == 1 ? listed.begin()->first : "anomaly"] += all - sum;
  for (const auto& [name, count] : listed) (*anomalies)[name] += count;
}

/// The strongest levels that the checkers could prove. If there is none, a violation says at least
/// that the promised one did not hold.
std::string LevelOf(const Judgement& results) {
  for (const CheckResult& check : results.results) {
    std::string names;
    for (const Json& level : ListAt(check.data, "holds")) {
      if (level.is_string()) names += (names.empty() ? "" : ", ") + level.get<std::string>();
    }
    if (!names.empty()) return names;
  }
  const CheckResult* judge = results.JudgeOfData();
  if (judge == nullptr || judge->verdict != Verdict::kInvalid || results.promise.empty()) return "";
  // A check that names a broken promise of its own has judged no level.
  return TextAt(judge->data, "broken").empty() ? "not " + results.promise : "";
}

/// "a in 9 of 10, b in 1", the most frequent first; only "a" if there is no other.
std::string Shares(const std::map<std::string, size_t>& counts, size_t runs) {
  std::vector<std::pair<size_t, std::string>> sorted;
  for (const auto& [name, count] : counts) sorted.emplace_back(count, name.empty() ? "–" : name);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  if (sorted.empty()) return "–";
  if (sorted.size() == 1) return sorted[0].second;
  std::string text;
  for (const auto& [count, name] : sorted) {
    text += (text.empty() ? "" : ", ") + name + " in " + std::to_string(count);
    if (&name == &sorted[0].second) text += " of " + std::to_string(runs);
  }
  return text;
}

}  // namespace

bool FaultFigures::overlapped() const {
  return !std::ranges::all_of(strikes, &StrikeFigures::alone);
}

std::vector<double> FaultFigures::Unserved() const {
  std::vector<double> times;
  times.reserve(strikes.size());
  for (const StrikeFigures& strike : strikes) times.push_back(strike.unserved);
  return times;
}

std::vector<double> FaultFigures::Unwritten() const {
  std::vector<double> times;
  for (const StrikeFigures& strike : strikes) {
    if (strike.unwritten >= 0) times.push_back(strike.unwritten);
  }
  return times;
}

std::vector<double> FaultFigures::Recovery() const {
  std::vector<double> times;
  for (const StrikeFigures& strike : strikes) {
    if (strike.recovery >= 0) times.push_back(strike.recovery);
  }
  return times;
}

void RunFigures::Add(const RunFigures& more) {
  runs += more.runs;
  passed += more.passed;
  for (const auto& [verdict, count] : more.verdicts) verdicts[verdict] += count;
  for (const auto& [level, count] : more.levels) levels[level] += count;
  for (const auto& [name, count] : more.anomalies) anomalies[name] += count;
  acknowledged += more.acknowledged;
  AddTo(&answers_per_second, more.answers_per_second);
  AddTo(&served_share, more.served_share);
  AddTo(&longest_downtime, more.longest_downtime);
  if (timers.empty()) timers = more.timers;
  AddTo(&latency, more.latency);
  AddTo(&failover_times, more.failover_times);
  AddTo(&failover_losses, more.failover_losses);
  for (const FaultFigures& fault : more.faults) {
    FaultFigures* known = FaultNamed(fault.fault, &faults);
    known->strikes.insert(known->strikes.end(), fault.strikes.begin(), fault.strikes.end());
    AddTo(&known->latency, fault.latency);
  }
}

const FaultFigures* RunFigures::Find(const std::string& fault) const {
  for (const FaultFigures& known : faults) {
    if (known.fault == fault) return &known;
  }
  return nullptr;
}

RunFigures FiguresOf(const Judgement& results) {
  RunFigures figures;
  figures.runs = 1;
  figures.verdicts[results.Word()] = 1;
  figures.passed = results.verdict == Verdict::kValid ? 1 : 0;
  figures.levels[LevelOf(results)] = 1;
  for (const CheckResult& check : results.results) {
    if (check.verdict == Verdict::kInvalid) ReadAnomalies(check, &figures.anomalies);
    if (check.data.contains("lost")) figures.acknowledged += CountAt(check.data, "acknowledged");
  }
  ReadAvailability(results.DataOf("availability"), &figures);
  figures.timers = ChangedTimersNote(FailoverData(results));
  for (const Json& stored : ListAt(FailoverData(results), "rows")) {
    const Json row = WithoutAmbiguousFigures(stored);
    const double down = NumberAt(row, "writes-down-ms");
    if (down >= 0) figures.failover_times.push_back(down);
    if (NumberAt(row, "lost") >= 0) figures.failover_losses.push_back(NumberAt(row, "lost"));
  }
  return figures;
}

double MedianOf(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

std::string ShortTime(double ms) {
  char text[32];
  if (ms < 9.95) {
    std::snprintf(text, sizeof text, "%.1f ms", ms);
  } else if (ms < 99.5) {
    std::snprintf(text, sizeof text, "%.0f ms", ms);
  } else if (ms < 995) {
    std::snprintf(text, sizeof text, "%.2f s", ms / 1000);
  } else if (ms < 9950) {
    std::snprintf(text, sizeof text, "%.1f s", ms / 1000);
  } else if (ms < 119'500) {
    std::snprintf(text, sizeof text, "%.0f s", ms / 1000);
  } else {
    std::snprintf(text, sizeof text, "%.0f min", ms / 60'000);
  }
  return text;
}

std::string Percent(double share) {
  if (share >= 1) return "100 %";
  char text[32];
  std::snprintf(text, sizeof text, "%.1f %%", std::floor(share * 1000) / 10);
  return text;
}

std::string LevelWords(const RunFigures& figures) { return Shares(figures.levels, figures.runs); }

std::string VerdictWords(const RunFigures& figures) {
  return Shares(figures.verdicts, figures.runs);
}

std::string WrongWords(const RunFigures& figures) {
  std::string text;
  for (const auto& [name, count] : figures.anomalies) {
    if (count == 0) continue;
    text += text.empty() ? "" : ", ";
    if (AnomalyNamed(name).Has(AnomalyInfo::kGone) && figures.acknowledged > 0) {
      text += Grouped(count) + " of " + Grouped(figures.acknowledged) + " acknowledged lost";
    } else {
      text += Grouped(count) + " × " + name;
    }
  }
  if (!text.empty()) return text;
  return figures.passed > 0 && figures.passed == figures.runs ? "nothing" : "–";
}

}  // namespace cleave
