// cleave isolation: plays a script for each anomaly at each isolation level, and prints which the
// server lets happen. The table is that of Kleppmann's Hermitage, https://github.com/ept/hermitage.
#include <algorithm>
#include <iomanip>
#include <iostream>
#include <span>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/commands/cli/commands.h"
#include "harness/commands/cli/sql/play_scripts.h"
#include "harness/commands/cli/target_arguments.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/plan/plan.h"
#include "reports/drawing/graph.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

constexpr const char* kSqlLevels[] = {"read uncommitted", "read committed", "repeatable read",
                                      "serializable"};

/// A step is [session, statement]. The rows are (0, 0, 0), (1, 1, 1) and (2, 1, 2), so group 2 is
/// empty. Each script can break `level` only by its own anomaly.
struct IsolationProbe {
  const char *anomaly, *meaning, *level, *steps;
  /// A second script, whose victim also writes. InnoDB's writes look past the snapshot.
  const char* with_writes = nullptr;
};

constexpr IsolationProbe kIsolationProbes[] = {
    {"G0", "dirty write", "read-uncommitted",
     R"([1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["update", ["id", 0, 0], ["val", 6]]],
        [2, ["update", ["id", 1, 1], ["val", 6]]], [1, ["update", ["id", 1, 1], ["val", 5]]],
        [1, ["commit"]], [2, ["commit"]])"},
    {"G1a", "aborted read", "read-committed",
     R"([1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["select", ["id", 0, 0]]],
        [1, ["rollback"]], [2, ["commit"]])"},
    {"G1b", "intermediate read", "read-committed",
     R"([1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["select", ["id", 0, 0]]],
        [1, ["update", ["id", 0, 0], ["val", 6]]], [1, ["commit"]], [2, ["commit"]])"},
    {"G1c", "circular information flow", "read-committed",
     R"([1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["update", ["id", 1, 1], ["val", 6]]],
        [1, ["select", ["id", 1, 1]]], [2, ["select", ["id", 0, 0]]],
        [1, ["commit"]], [2, ["commit"]])"},
    {"OTV", "observed transaction vanishes", "monotonic-snapshot-read",
     R"([1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["select", ["id", 0, 1]]],
        [1, ["update", ["id", 1, 1], ["val", 5]]], [1, ["commit"]], [2, ["commit"]])"},
    {"PMP", "phantom: predicate-many-preceders", "serializable",
     R"([1, ["select", ["grp", 2, 2]]], [2, ["insert", [3, 2, 0]]], [2, ["commit"]],
        [1, ["select", ["grp", 1, 2]]], [1, ["commit"]])",
     R"([1, ["select", ["grp", 2, 2]]], [2, ["insert", [3, 2, 0]]], [2, ["commit"]],
        [1, ["update", ["grp", 2, 2], ["val", 5]]], [1, ["commit"]])"},
    {"P4", "lost update", "serializable",
     R"([1, ["select", ["id", 0, 0]]], [2, ["select", ["id", 0, 0]]],
        [1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["update", ["id", 0, 0], ["val", 6]]],
        [1, ["commit"]], [2, ["commit"]])"},
    {"G-single", "read skew", "serializable",
     R"([1, ["select", ["id", 0, 0]]], [2, ["update", ["id", 0, 1], ["val", 5]]], [2, ["commit"]],
        [1, ["select", ["id", 1, 1]]], [1, ["commit"]])",
     R"([1, ["select", ["id", 0, 0]]], [2, ["update", ["id", 0, 1], ["val", 5]]], [2, ["commit"]],
        [1, ["update", ["id", 1, 1], ["grp", 2]]], [1, ["commit"]])"},
    {"G2-item", "write skew", "serializable",
     R"([1, ["select", ["id", 0, 1]]], [2, ["select", ["id", 0, 1]]],
        [1, ["update", ["id", 0, 0], ["val", 5]]], [2, ["update", ["id", 1, 1], ["val", 6]]],
        [1, ["commit"]], [2, ["commit"]])"},
    {"G2", "write skew on a predicate", "serializable",
     R"([1, ["select", ["grp", 2, 2]]], [2, ["select", ["grp", 2, 2]]],
        [1, ["insert", [3, 2, 0]]], [2, ["insert", [4, 2, 0]]],
        [1, ["commit"]], [2, ["commit"]])"}};

constexpr const char* kIsolationLegend =
    "seen: it happened. writes: it happened only to a transaction that also writes.\n"
    "-: the server prevented it in this script, which proves no more. ?: the script did not run.";
constexpr const char* kWhyUnknownCells =
    "A script also counts as not run if a slow statement upset its order. Try nearer the server.";

predicates::Script ScriptOfProbe(const char* steps, const char* level) {
  Json json = {{"isolation", level}, {"cells", 0}, {"cell", 0}};
  json["rows"] = predicates::SqlTable{.cells = 1}.FirstRows(0);
  int turn = 0;
  for (const Json& step : ParseJson(Format("[{}]", steps))) {
    Json& transaction = json["transactions"][step[0].get<size_t>() - 1];
    transaction["do"].push_back(step[1]);
    transaction["turns"].push_back(turn++);
  }
  return predicates::ReadScript(json);
}

std::string IsolationCell(std::span<const ScriptResult> results) {
  if (results[0].violated > 0) return "seen";
  if (results[0].finished == 0) return "?";
  return results.back().violated > 0 ? "writes" : results.back().finished > 0 ? "-" : "?";
}

std::string HtmlOfPlay(const PlayedScript& played) {
  const std::string sql = Format("<pre tabindex=\"0\">{}</pre>", Escape(played.sql));
  if (played.anomaly) {
    return Format("<p class=\"happened\">{}</p>{}{}",
                  Escape(WhatHappened(played.anomaly->explanation)),
                  DependencyGraph(played.anomaly->detail), sql);
  }
  if (!played.finished) {
    return Format("<p class=\"note\">The script did not run to its end, or not in its order.</p>{}",
                  sql);
  }
  return Format("<p class=\"quiet\">The server prevented it.</p>{}", sql);
}

/// Prints the table, and writes the page. Returns whether every cell is known.
bool ShowIsolation(const ScriptRun& run, const std::string& title,
                   const std::filesystem::path& page) {
  constexpr int kLevelWidth = 18;
  const auto width = [](const IsolationProbe& probe) {
    return std::max(7, static_cast<int>(std::string_view(probe.anomaly).size()) + 2);
  };
  std::ostringstream text;
  text << title << "\n\n" << std::left << std::setw(kLevelWidth) << "";
  Row header = {"Level"};
  for (const IsolationProbe& probe : kIsolationProbes) {
    text << std::setw(&probe + 1 == std::end(kIsolationProbes) ? 0 : width(probe)) << probe.anomaly;
    header.emplace_back(probe.anomaly);
  }
  std::vector<Row> rows;
  std::string sections;
  std::span<const ScriptResult> rest = run.results;
  bool known = true;
  for (const char* level : kSqlLevels) {
    text << "\n" << std::setw(kLevelWidth) << level;
    Row& row = rows.emplace_back(1, level);
    sections += Format("<section><h2>At {}</h2>", level);
    for (const IsolationProbe& probe : kIsolationProbes) {
      const auto results = rest.first(probe.with_writes == nullptr ? 1 : 2);
      rest = rest.subspan(results.size());
      const std::string cell = IsolationCell(results);
      const std::string id = probe.anomaly + (Format("-{}", rows.size()));
      known = known && cell != "?";
      text << std::setw(&probe + 1 == std::end(kIsolationProbes) ? 0 : width(probe)) << cell;
      const char* style = cell == "-" ? "valid" : cell == "seen" ? "invalid" : "unknown";
      row.push_back(Format("<a href=\"#{}\">{}</a>", id, Span(Format("badge {}", style), cell)));
      sections += Format("<article class=\"anomaly\" id=\"{}\"><h4>{} ({})</h4>{}", id,
                         probe.anomaly, probe.meaning, HtmlOfPlay(results[0].shown));
      if (results.size() > 1)
        sections += Format("<h4>With a write</h4>{}", HtmlOfPlay(results[1].shown));
      sections += "</article>";
    }
    sections += "</section>";
  }
  std::cout << text.str() << "\n\n" << kIsolationLegend << std::endl;
  if (!known) std::cout << kWhyUnknownCells << std::endl;
  const std::string top = Format(
      "<section><h2>{}</h2>{}<p class=\"explanation\">{}</p><h4>Each script begins with this "
      "table</h4><pre tabindex=\"0\">{}</pre></section>",
      Escape(title), Table(header, rows, "Each cell leads to its statements and results"),
      kIsolationLegend, Escape(run.results[0].shown.schema));
  ReplaceFile(page, RenderFrame({title, "", top + sections, "Written by cleave isolation."}));
  std::cout << "evidence: " << page.string() << std::endl;
  return known;
}

int ProbeIsolation(const TestRequest& request) {
  const auto target = RequireTarget(request.options().target);
  if (!Offers(*target, MakeSql({}))) {
    throw UsageError(
        Format("{} is no SQL database: name postgres, mariadb, mysql or galera", target->name));
  }
  std::vector<predicates::Script> scripts;
  std::vector<std::string> levels;
  for (const char* level : kSqlLevels) {
    for (const IsolationProbe& probe : kIsolationProbes) {
      for (const char* steps : {probe.steps, probe.with_writes}) {
        if (steps == nullptr) continue;
        scripts.push_back(ScriptOfProbe(steps, level));
        levels.emplace_back(probe.level);
      }
    }
  }
  // On a busy machine a slow statement may pass for a blocked one, and spoil a play.
  constexpr int kPlays = 2;
  const auto directory = MakeDatedDirectory(request.options().store / "isolation");
  const std::optional<ScriptRun> run = PlayScripts(request, scripts, levels, kPlays, directory);
  const std::string title = target->name + (run ? " " + Printable(run->version) : "");
  return run && ShowIsolation(*run, title, directory / "isolation.html") ? 0 : 2;
}

}  // namespace

void AddIsolation(CLI::App& app, Action* action) {
  CLI::App* command =
      app.add_subcommand("isolation", "Show which anomalies each level of a SQL database permits");
  auto request = std::make_shared<TestRequest>();
  const auto add = [&](const char* name) {
    const auto row = std::ranges::find(TestOptionsWithTargets(), name, &TestOption::name);
    return AddTestOption(command, *row, request.get());
  };
  add("target")->description("postgres, mariadb, mysql or galera")->required();
  add("connect")->description("use a server that is running, in a schema of the run's own");
  add("bin")->description("runs the programs in this folder, not the installed ones");
  add("release")->description("runs this release, which `cleave install` fetches");
  add("set")->description("change a setting of the target; may be repeated")->take_all();
  for (const char* name : {"store", "yes", "quiet"}) add(name);
  command->footer(
      "Exit: 0 the table is complete, 2 a script did not run, 130 interrupted by Ctrl-C,\n"
      "254 bad usage, 255 the environment failed.\n\n"
      "Examples:\n"
      "  cleave isolation postgres\n"
      "  cleave isolation mysql --connect mysql://me@db1/scratch");
  command->callback(
      [action, request] { *action = [request] { return ProbeIsolation(*request); }; });
}

}  // namespace cleave
