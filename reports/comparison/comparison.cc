// See comparison.h.
#include "reports/comparison/comparison.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostSeeds = 6;

/// What a run was, part by part: {"nodes", "nodes 3"}. Runs with equal parts are alike.
using Parts = std::vector<std::pair<std::string, std::string>>;

std::string OptionWords(const std::string& name, const Json& value) {
  static const std::set<std::string> kTimes = {"time limit",       "nemesis interval", "calm",
                                               "op timeout",       "recovery time",    "max rto",
                                               "failover timeout", "max lag"};
  const bool no_time = kTimes.contains(name) && value == 0;
  if (no_time || value == "" || value == false || (value.is_array() && value.empty())) {
    return "no " + name;
  }
  if (value == true) return name;
  if (value.is_array()) return name + " " + Join(value.get<std::vector<std::string>>());
  if (kTimes.contains(name)) return name + " " + Duration(value.get<int64_t>());
  if (value.is_string()) return name + " " + value.get<std::string>();
  const bool whole = value.is_number_float() && value == std::floor(value.get<double>());
  return name + " " + (whole ? std::to_string(value.get<int64_t>()) : DumpJson(value));
}

/// Leaves out what makes no difference to the store, and the seed.
Parts PartsOf(const TestRecord& test) {
  static const std::set<std::string> kWithoutEffect = {
      "target", "target_flags", "packages",   "seed",      "store",      "command",
      "quiet",  "online",       "keep_going", "save_data", "backtraces", "core_files"};
  Parts parts = {
      {"target", test.target + (test.target_version.empty() ? "" : " ") + test.target_version}};
  const Json options = ToJson(test).at("options");
  for (const auto& [flag, value] : test.options.target_flags) {
    parts.emplace_back(flag, OptionWords(flag, value == "true" ? Json(true) : Json(value)));
  }
  for (const auto& [member, value] : options.items()) {
    if (kWithoutEffect.contains(member)) continue;
    std::string name = member == "nemesis" ? "faults" : member;
    std::replace(name.begin(), name.end(), '_', ' ');
    parts.emplace_back(name, OptionWords(name, value));
  }
  const uint64_t gibibytes = (test.memory + (1 << 29)) >> 30;
  parts.emplace_back("machine",
                     std::to_string(test.cores) + " cores, " + std::to_string(gibibytes) + " GiB");
  parts.emplace_back("cleave", "Cleave " + test.cleave);
  return parts;
}

/// "" if there is no such part: a flag that another target has.
std::string PartNamed(const Parts& parts, const std::string& name) {
  for (const auto& [known, words] : parts) {
    if (known == name) return words;
  }
  return "";
}

/// "no bug" is only worth saying if nothing else is.
void DropAbsentParts(std::vector<std::string>* title) {
  const auto absent = [](const std::string& words) { return words.starts_with("no "); };
  if (!std::all_of(title->begin(), title->end(), absent)) std::erase_if(*title, absent);
}

/// Names the parts that differ in the columns' titles, and the others once.
void NameDifferences(const std::vector<Parts>& parts, Comparison* comparison) {
  static const std::set<std::string> kWorthNaming = {"target", "workload", "bug",       "nodes",
                                                     "faults", "rate",     "time limit"};
  std::vector<std::string> names;
  for (const Parts& own : parts) {
    for (const auto& [name, words] : own) {
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  for (const std::string& name : names) {
    const std::string first = PartNamed(parts[0], name);
    const bool same = std::all_of(parts.begin(), parts.end(),
                                  [&](const Parts& own) { return PartNamed(own, name) == first; });
    if (same) {
      if (kWorthNaming.contains(name) && !first.starts_with("no ")) {
        comparison->same.push_back(first);
      }
      continue;
    }
    for (size_t i = 0; i < parts.size(); ++i) {
      const std::string words = PartNamed(parts[i], name);
      if (!words.empty()) comparison->columns[i].title.push_back(words);
    }
    if (name == "workload") {
      comparison->notes.emplace_back(
          "The workloads differ, so latency and throughput are not comparable.");
    }
  }
  for (ComparedColumn& column : comparison->columns) DropAbsentParts(&column.title);
}

/// Gives each run a column of its own, if a single column has few enough.
void SeparateSeeds(const std::vector<ComparedRun>& runs, Comparison* comparison) {
  if (comparison->columns.size() > 1) return;
  if (runs.size() > kMostSeeds) {
    comparison->columns[0].title = {runs[0].test.target};
    return;
  }
  comparison->columns.clear();
  std::set<uint64_t> seeds;
  for (const ComparedRun& run : runs) seeds.insert(run.test.options.seed);
  for (size_t i = 0; i < runs.size(); ++i) {
    const TestRecord& test = runs[i].test;
    std::vector<std::string> title = {"seed " + std::to_string(test.options.seed)};
    if (seeds.size() < runs.size()) title.push_back(test.started.substr(0, 19));
    comparison->columns.push_back({title, {i}, {}});
  }
}

std::string Rounded(double number) { return Grouped(std::llround(number)); }

enum class Unit : uint8_t { kMilliseconds, kLostWrites, kShare, kPerSecond };

/// "0.31 s" looks shorter than "51 ms", so beside milliseconds it is "310 ms".
std::string CellOf(double value, Unit unit, double least_of_row) {
  constexpr double kShortestInSeconds = 99.5;
  if (value < 0) return "–";
  if (unit == Unit::kShare) return Percent(value);
  if (unit != Unit::kMilliseconds) return Rounded(value);
  const bool beside_ms = least_of_row < kShortestInSeconds && value >= kShortestInSeconds;
  return beside_ms ? Rounded(value) + " ms" : ShortTime(value);
}

class Rows {
 public:
  explicit Rows(Comparison* comparison) : comparison_(*comparison) {}

  void Title(const std::string& label) { comparison_.rows.push_back({label, {}, {}}); }

  /// A row of words.
  template <class Words>
  void Add(const std::string& label, const Words& words) {
    ComparedRow row{label, {}, {}};
    for (const ComparedColumn& column : comparison_.columns) {
      row.cells.push_back(words(column.figures));
    }
    comparison_.rows.push_back(std::move(row));
  }

  /// A row of numbers. `numbers` returns those of a column, and `choose` takes one of them.
  template <class Numbers>
  void Add(const std::string& label, const Numbers& numbers, double (*choose)(std::vector<double>),
           Unit unit = Unit::kMilliseconds) {
    std::vector<double> values;
    double least = INFINITY;
    for (const ComparedColumn& column : comparison_.columns) {
      const std::vector<double> own = numbers(column.figures);
      values.push_back(own.empty() ? -1 : choose(own));
      if (!own.empty()) least = std::min(least, values.back());
    }
    ComparedRow row{label, {}, unit == Unit::kShare ? std::vector<double>() : values};
    for (const double value : values) row.cells.push_back(CellOf(value, unit, least));
    const bool most_wins = unit == Unit::kShare || unit == Unit::kPerSecond;
    const size_t best =
        (most_wins ? std::ranges::max_element(values) : std::ranges::min_element(values)) -
        values.begin();
    if (values.size() > 1 && !std::ranges::contains(values, -1) &&
        std::ranges::count(row.cells, row.cells[best]) == 1) {
      row.best = best;
    }
    comparison_.rows.push_back(std::move(row));
  }

 private:
  Comparison& comparison_;
};

double Longest(std::vector<double> values) {
  return *std::max_element(values.begin(), values.end());
}

void AddFaultRows(const std::string& name, Rows* rows) {
  const auto of = [&name](const RunFigures& figures) {
    const FaultFigures* fault = figures.Find(name);
    return fault == nullptr ? FaultFigures() : *fault;
  };
  rows->Title("During " + name);
  rows->Add("injected", [&](const RunFigures& f) {
    const FaultFigures fault = of(f);
    if (fault.strikes.empty()) return std::string("–");
    return std::to_string(fault.strikes.size()) + " ×" + (fault.overlapped() ? " *" : "");
  });
  const auto unserved = [&](const RunFigures& f) { return of(f).Unserved(); };
  const auto recovery = [&](const RunFigures& f) { return of(f).Recovery(); };
  rows->Add("downtime, max", unserved, Longest);
  rows->Add("downtime, median", unserved, MedianOf);
  rows->Add("write downtime, max", [&](const RunFigures& f) { return of(f).Unwritten(); }, Longest);
  rows->Add("recovery time, max", recovery, Longest);
  rows->Add("recovery time, median", recovery, MedianOf);
  rows->Add("median latency", [&](const RunFigures& f) { return of(f).latency.median; }, MedianOf);
  rows->Add("p99 latency", [&](const RunFigures& f) { return of(f).latency.slowest; }, MedianOf);
}

void AddDowntimeRow(const std::string& name, Rows* rows) {
  rows->Add(name, [&name](const RunFigures& figures) {
    const FaultFigures* fault = figures.Find(name);
    if (fault == nullptr || fault->Unserved().empty()) return std::string("–");
    return ShortTime(Longest(fault->Unserved())) + (fault->overlapped() ? " *" : "");
  });
}

void AddFailoverRows(Rows* rows) {
  const auto times = [](const RunFigures& f) { return f.failover_times; };
  const auto losses = [](const RunFigures& f) { return f.failover_losses; };
  rows->Title("Failovers");
  rows->Add("measured", [](const RunFigures& f) { return Grouped(f.failover_times.size()); });
  rows->Add("writes down (RTO), max", times, Longest);
  rows->Add("writes down (RTO), median", times, MedianOf);
  rows->Add("writes lost (RPO), max", losses, Longest, Unit::kLostWrites);
  rows->Add("writes lost (RPO), median", losses, MedianOf, Unit::kLostWrites);
}

void AddRows(Comparison* comparison, bool brief) {
  Rows rows(comparison);
  std::vector<std::string> faults;
  bool several = false, shared = false, failovers = false;
  for (const ComparedColumn& column : comparison->columns) {
    several = several || column.runs.size() > 1;
    failovers = failovers || !column.figures.failover_times.empty();
    for (const FaultFigures& fault : column.figures.faults) {
      shared = shared || fault.overlapped();
      if (std::find(faults.begin(), faults.end(), fault.fault) != faults.end()) continue;
      faults.push_back(fault.fault);
    }
  }
  if (several) rows.Add("runs", [](const RunFigures& f) { return std::to_string(f.runs); });
  rows.Add("verdict", VerdictWords);
  rows.Add("strongest consistency that held", LevelWords);
  rows.Add("lost or wrong", WrongWords);
  rows.Add(
      "availability", [](const RunFigures& f) { return f.served_share; }, MedianOf, Unit::kShare);
  rows.Add(
      "throughput (ops/s)", [](const RunFigures& f) { return f.answers_per_second; }, MedianOf,
      Unit::kPerSecond);
  rows.Add("longest downtime", [](const RunFigures& f) { return f.longest_downtime; }, Longest);
  if (failovers) AddFailoverRows(&rows);
  rows.Title("Without faults");
  rows.Add("median latency", [](const RunFigures& f) { return f.latency.median; }, MedianOf);
  rows.Add("p99 latency", [](const RunFigures& f) { return f.latency.slowest; }, MedianOf);
  if (brief && !faults.empty()) rows.Title("Longest downtime during");
  for (const std::string& fault : faults) (brief ? AddDowntimeRow : AddFaultRows)(fault, &rows);
  if (shared) {
    comparison->notes.emplace_back(
        "*: other faults were in force at least once at the same time, and may have caused this.");
  }
}

}  // namespace

Comparison Compare(const std::vector<ComparedRun>& runs, bool brief) {
  Comparison comparison;
  std::vector<Parts> parts;  // of each column
  for (size_t i = 0; i < runs.size(); ++i) {
    const Parts own = PartsOf(runs[i].test);
    const auto column = std::find(parts.begin(), parts.end(), own) - parts.begin();
    if (column == std::ssize(parts)) {
      parts.push_back(own);
      comparison.columns.emplace_back();
    }
    comparison.columns[static_cast<size_t>(column)].runs.push_back(i);
  }
  NameDifferences(parts, &comparison);
  SeparateSeeds(runs, &comparison);
  for (ComparedColumn& column : comparison.columns) {
    for (const size_t run : column.runs) column.figures.Add(FiguresOf(runs[run].results));
  }
  std::set<std::string> timers;
  for (const ComparedColumn& column : comparison.columns) {
    if (column.figures.timers.empty()) continue;
    timers.insert(Format("{} was {}.", runs[column.runs[0]].test.target, column.figures.timers));
  }
  comparison.notes.append_range(timers);
  AddRows(&comparison, brief);
  return comparison;
}

}  // namespace cleave
