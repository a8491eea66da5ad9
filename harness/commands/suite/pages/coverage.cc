// See coverage.h.
#include "harness/commands/suite/pages/coverage.h"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/folding.h"
#include "harness/commands/suite/results/refused_workload.h"
#include "harness/record/run_pace.h"
#include "reports/run_figures.h"

namespace cleave {
namespace {

constexpr std::pair<const char*, const char*> kDimensionTitles[] = {
    {"workload", "Workloads"},
    {"sequence", "Sequences"},
    {"fault", "Faults"},
    {"action", "Actions"},
    {"move-turn", "Strikes at moves"},
    {"shape", "Selectors of random faults"},
    {"order", "Kinds of run"},
    {"nemesis-overlap", "Overlap"},
    {"rhythm", "Rhythm"},
    {"nodes", "Nodes"},
    {"concurrency", "Clients"},
    {"rate", "Rate"},
    {"op-timeout", "Timeout"},
    {"variant", "Variants"},
    {"rare-variant", "Rare variants"},
    {"beside", "During the workload"},
    {"load", "Load"},
    {"value-size", "Bytes of a value"},
    {"tuning", "Settings"},
    {"setting", "Settings of the workload"},
    {"key-count", "Keys at once"},
    {"ops-per-key", "Operations on a key"}};

struct DimensionCoverage {
  std::vector<std::string> covered, missing;                 // HTML
  std::map<std::string, std::vector<std::string>> left_out;  // by reason
  std::string Share() const {
    return Format("{} of {}", Grouped(covered.size()), Grouped(covered.size() + missing.size()));
  }
};

std::map<std::string, DimensionCoverage> CoverageOf(const TestDigest& test) {
  std::map<std::string, size_t> runs, failures;
  std::map<std::string, std::string> space = test.test->explore.space;
  for (const NightRun* run : test.runs) {
    const std::string refused = RefusedChoiceOf(*run);
    if (!refused.empty()) space[refused] = kServerRefusesIt;
    for (const std::string& item : run->explored.covered) {
      if (item == refused) continue;
      ++runs[item];
      failures[item] += run->first.judgement.verdict == Verdict::kInvalid;
    }
  }
  std::vector<std::pair<std::string, std::string>> items(space.begin(), space.end());
  std::ranges::sort(items, [](const auto& one, const auto& other) {
    return strverscmp(one.first.c_str(), other.first.c_str()) < 0;  // 5 comes before 10
  });
  std::map<std::string, DimensionCoverage> dimensions;
  for (const auto& [item, why_not] : items) {
    DimensionCoverage& dimension = dimensions[item.substr(0, item.find('='))];
    const std::string value = item.substr(item.find('=') + 1);
    if (failures[item] > 0) {
      dimension.covered.push_back(Span(
          "badge invalid",
          Format("{} ({} of {} invalid)", value, Grouped(failures[item]), Grouped(runs[item]))));
    } else if (runs[item] > 0) {
      dimension.covered.push_back(
          Span("badge valid", Format("{} ({})", value, Grouped(runs[item]))));
    } else if (why_not.empty()) {
      dimension.missing.push_back(Span("badge", value));
    } else {
      dimension.left_out[why_not].push_back(value);
    }
  }
  return dimensions;
}

std::string FewOrFolded(const std::vector<std::string>& values) {
  constexpr size_t kMostOpen = 30;
  const std::string html = Join(values, " ");
  return values.size() <= kMostOpen ? html : Fold(CountOf(values.size(), "value"), html);
}

std::string RarePathsHtml(const std::map<std::string, DimensionCoverage>& dimensions) {
  if (!dimensions.contains("path")) return "";
  const DimensionCoverage& paths = dimensions.at("path");
  const std::vector<Row> rows = {{Format("Rare paths<br>{}", Span("quiet", paths.Share())),
                                  FewOrFolded(paths.covered), FewOrFolded(paths.missing)}};
  return TableOfKnown({"What the store did", "Entered (runs)", "Never seen"}, rows,
                      "A path counts only if the store's log or files show it");
}

std::string NewBehaviour(const TestDigest& test) {
  constexpr size_t kMostShown = 200;
  std::vector<std::string> items;
  size_t quiet = 0;  // runs since the last news
  for (auto run = test.runs.rbegin(); run != test.runs.rend(); ++run) {
    for (const std::string& sign : (*run)->explored.news)
      items.push_back(Format("<li>{}</li>", Escape(sign)));
    quiet += items.empty();
  }
  if (items.empty()) return "<p>No run showed a new kind of error or log line.</p>";
  const std::string title =
      Format("{} of errors and log lines{}", CountOf(items.size(), "new kind"),
             quiet > 0 ? Format(", none in the last {}", CountOf(quiet, "run")) : "");
  items.resize(std::min(items.size(), kMostShown));
  return Fold(title, Format("<ul>{}</ul>", Join(items, "")));
}

double NumberOrZero(const Json& json, std::string_view key) {
  return At(json, key).is_number() ? At(json, key).get<double>() : 0;
}

std::string TimeOfSearch(const TestDigest& test) {
  double runs = 0, shrinking = 0, faults = 0;
  std::map<std::string, double> phases;
  for (const NightRun* run : test.runs) {
    runs += 1000 * (run->first.seconds + (run->alone ? run->alone->seconds : 0));
    shrinking += 1000 * NumberOrZero(run->explored.shrunk, "seconds");
    faults += NumberOrZero(run->explored.pace, "faults");
    for (const PacePhase& phase : kPacePhases)
      phases[phase.key] += NumberOrZero(At(run->explored.pace, "ms"), phase.key);
  }
  std::vector<Row> rows;
  double rest = runs;
  const auto add = [&](const char* what, double time) {
    if (time < 1) return;
    const std::string percent = std::to_string(std::lround(100 * time / (runs + shrinking)));
    rows.push_back({what, ShortTime(time),
                    Format("<meter max=\"100\" value=\"{}\"></meter> {}%", percent, percent)});
    rest -= time;
  };
  if (runs <= 0) return "";
  for (const PacePhase& phase : kPacePhases) add(phase.words, phases[phase.key]);
  if (rows.empty()) return "";  // older searches have not measured it
  add("other", rest);
  add("shrinking", shrinking);
  const auto per_minute = static_cast<uint64_t>(std::lround(faults * 60'000 / runs));
  return Table(
      {"Where the time went", "Time", "Share"}, rows,
      Format("Summed over all jobs; each injected {} a minute", CountOf(per_minute, "fault")));
}

std::string ExploredRuns(const TestDigest& test) {
  std::vector<Row> rows;
  rows.reserve(test.runs.size());
  for (const NightRun* run : test.runs) {
    rows.push_back(
        {VerdictBadge(run->first.error.empty() ? run->first.judgement.Word() : run->first.error),
         Format("<a href=\"{}\">{}</a>", Escape(EvidencePath(run->first)), run->seed),
         ShortTime(1000 * run->first.seconds), Escape(Join(run->explored.words, " "))});
  }
  return Fold(Format("All {}", CountOf(rows.size(), "run")),
              TableOfTests({"Verdict", "Seed", "Time", "Options"}, rows, ""));
}

}  // namespace

std::string CoverageSentence(const TestDigest& test) {
  const auto dimensions = CoverageOf(test);
  std::vector<std::string> parts;
  for (const std::string name : {"workload", "sequence", "fault", "action", "path"}) {
    if (!dimensions.contains(name) || dimensions.at(name).Share() == "0 of 0") continue;
    parts.push_back(dimensions.at(name).Share() + (name == "path" ? " rare " : " ") + name + "s");
  }
  if (dimensions.contains("move-turn")) {
    parts.push_back(Format("{} strikes at moves", dimensions.at("move-turn").Share()));
  }
  return parts.empty() ? "" : Format("Covered {}.", Join(parts));
}

std::string CoverageHtml(const TestDigest& test) {
  const auto dimensions = CoverageOf(test);
  std::vector<Row> rows, left_out;
  for (const auto& [name, title] : kDimensionTitles) {
    if (!dimensions.contains(name)) continue;
    const DimensionCoverage& dimension = dimensions.at(name);
    for (const auto& [why, values] : dimension.left_out)
      left_out.push_back({title, Escape(Join(values)), Escape(why)});
    if (dimension.covered.empty() && dimension.missing.empty()) continue;
    rows.push_back({title + ("<br>" + Span("quiet", dimension.Share())),
                    FewOrFolded(dimension.covered), FewOrFolded(dimension.missing)});
  }
  const size_t earlier = test.test->explore.earlier_runs;
  const std::string tables = Format(
      "<div class=\"covered\">{}</div>{}{}",
      Table({"What varied", "Covered (runs)", "Not covered"}, rows,
            "A fault counts only if it took effect. The top of the page names only the common "
            "faults that no run had"),
      RarePathsHtml(dimensions),
      left_out.empty() ? ""
                       : Table({"What", "Left out", "Why"}, left_out,
                               "A longer search would not try these either"));
  return Format(
      "<h3>{}</h3><p>Every run began with <code>{}</code>.{}</p>{}{}{}", Escape(test.test->name),
      Escape(test.test->command),
      earlier > 0 ? Format(" The search remembered {}.", CountOf(earlier, "earlier run")) : "",
      Fold("What the search tried, and where its time went", tables + TimeOfSearch(test)),
      NewBehaviour(test), ExploredRuns(test));
}

std::string ShrunkHtml(const NightRun& run) {
  const Json& shrunk = run.explored.shrunk;
  if (shrunk.is_null()) return "";
  std::string html = "<h4>Shrinking</h4><p>" + Escape(TextAt(shrunk, "summary"));
  if (!shrunk.contains("command")) return html + "</p>";
  const std::string folder = Escape(run.first.directory + kShrunkSuffix);
  const auto link = [&folder](const std::string& file, const std::string& words) {
    return Format(" <a href=\"{}/{}\">{}</a>", folder, file, words);
  };
  html += shrunk.contains("statements") ? link("script.sql", "Script")
                                        : Format("{} ·{}", link("report.html", "Report"),
                                                 link("suite.json", "Row for a suite"));
  html += "</p><ol>";
  for (const Json& step : ListAt(shrunk, "steps")) {
    if (step.is_string()) html += Format("<li>{}</li>", Escape(step.get<std::string>()));
  }
  return Format(
      "{}</ol><div class=\"command\"><pre data-schedule=\"{}/schedule.json\">{}</pre></div>", html,
      folder, Escape(TextAt(shrunk, "command")));
}

std::string TrialInBrief(const ExploredRun& run) {
  std::map<std::string, std::string> values;
  for (size_t i = 0; i + 1 < run.words.size(); ++i) values[run.words[i]] = run.words[i + 1];
  const bool written = values.contains("--sequences");
  std::vector<std::string> parts = {values["--workload"], values["--sequences"],
                                    written ? "" : values["--nemesis"]};
  std::erase(parts, "");
  return Join(parts, ": ");
}

}  // namespace cleave
