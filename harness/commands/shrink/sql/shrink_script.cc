// See shrink_script.h. Starting a server costs more than playing a script, so each run plays many
// candidates: all single cuts of the best script, and then the harmless cuts together.
#include "harness/commands/shrink/sql/shrink_script.h"

#include <algorithm>
#include <functional>
#include <iostream>
#include <set>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/write_file.h"
#include "harness/commands/shrink/outcome.h"
#include "harness/commands/suite/results/digest.h"
#include "harness/commands/suite/run_files.h"
#include "harness/commands/suite/stopwatch.h"
#include "harness/plan/plan.h"
#include "harness/record/data_folder.h"
#include "harness/record/run_directory.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "targets/registry.h"
#include "workloads/built_in.h"
#include "workloads/sql/script_file.h"

namespace cleave {
namespace predicates {
namespace {

/// Statements are named by their turns, so a cut still fits after other cuts.
using Cut = std::function<void(Script*)>;

void CutTurn(int turn, Script* script) {
  for (Transaction& transaction : script->transactions) {
    std::vector<Statement>& statements = transaction.statements;
    const auto erase = [&](size_t i) {
      statements.erase(statements.begin() + static_cast<ptrdiff_t>(i));
      transaction.turns.erase(transaction.turns.begin() + static_cast<ptrdiff_t>(i));
    };
    size_t i = std::ranges::find(transaction.turns, turn) - transaction.turns.begin();
    if (i == statements.size()) continue;
    const Verb verb = statements[i].verb;
    if (verb >= Verb::kAlter) statements.clear();  // Its end stands for the whole transaction.
    if (verb < Verb::kAlter) erase(i);
    while (verb == Verb::kSavepoint && i < statements.size() && statements[i].verb != Verb::kUndo)
      ++i;
    if (verb == Verb::kSavepoint && i < statements.size()) erase(i);
  }
  if (script->transactions.size() == 1) return;
  std::erase_if(script->transactions, [](const auto& one) { return one.statements.empty(); });
}

void SimplifyTurn(int turn, Script* script) {
  for (Transaction& transaction : script->transactions) {
    const size_t i = std::ranges::find(transaction.turns, turn) - transaction.turns.begin();
    if (i == transaction.statements.size()) continue;
    Statement& statement = transaction.statements[i];
    statement.where.parity = -1;
    if (statement.Reads()) statement.verb = Verb::kSelect;
  }
}

std::vector<Cut> CutsOf(const Script& script) {
  std::vector<Cut> cuts;
  for (const Transaction& transaction : script.transactions) {
    for (size_t i = 0; i < transaction.turns.size(); ++i) {
      const Statement& statement = transaction.statements[i];
      const int turn = transaction.turns[i];
      const bool whole = statement.verb >= Verb::kAlter;
      if (whole ? script.transactions.size() > 2 : transaction.turns.size() > 2) {
        cuts.emplace_back([turn](Script* one) { CutTurn(turn, one); });
      }
      if (statement.where.parity >= 0 || (statement.Reads() && statement.verb != Verb::kSelect)) {
        cuts.emplace_back([turn](Script* one) { SimplifyTurn(turn, one); });
      }
    }
  }
  for (const Features feature : EachFeature(script.table.features)) {
    cuts.emplace_back([feature](Script* one) { one->table.features &= ~feature; });
    if ((feature & kIndexes & ~kIndex) == 0) continue;
    cuts.emplace_back([feature](Script* one) {
      if ((one->table.features & feature) != 0) one->table.features ^= feature | kIndex;
    });
  }
  for (const int cells : {0, script.table.cells / 2}) {
    if (cells == script.table.cells) continue;
    cuts.emplace_back(
        [cells](Script* one) { one->table.cells = std::min(one->table.cells, cells); });
  }
  for (const Tuple& row : script.table.rows) {
    cuts.emplace_back([row](Script* one) { std::erase(one->table.rows, row); });
  }
  return cuts;
}

/// Whether the script gives a key to a row after it has begun with that key, or has used it.
bool ReusesKey(const Script& script) {
  std::set<int> keys;
  for (const Tuple& row : script.table.rows) keys.insert(row[kId]);
  for (const Transaction& transaction : script.transactions) {
    for (const Statement& one : transaction.statements) {
      if (one.verb == Verb::kInsert && !keys.insert(one.row[kId]).second) return true;
      if (one.Updates() && one.sets == kId && !keys.insert(one.to).second) return true;
    }
  }
  return false;
}

std::string NeededFeatures(const Script& script) {
  Features features = script.table.features | (ReusesKey(script) ? Features{kReuse} : 0);
  for (const Transaction& one : script.transactions) features |= FeaturesOf(one.statements);
  return features == 0 ? "none" : FeatureNames(features);
}

/// The scripts of the anomalies of this kind. A second one helps if the first was a race.
std::vector<Script> ScriptsOfRun(const std::filesystem::path& run, const std::string& kind) {
  std::vector<Script> scripts;
  const Judgement results = JudgementFromJson(ReadJson(run / "results.json"));
  for (const auto& [check, cited] : AnomaliesOf(results)) {
    const Json& script = At(cited->detail, "script");
    if (cited->kind == kind && script.is_object()) scripts.push_back(ReadScript(script));
  }
  return scripts;
}

class ScriptShrinker {
 public:
  ScriptShrinker(TestRequest request, std::string level, const Rerun& rerun, bool quiet,
                 const ScriptPlayer& player)
      : request_(std::move(request)),
        level_(std::move(level)),
        rerun_(rerun),
        quiet_(quiet),
        player_(player) {}

  /// False if none of them shows an anomaly.
  bool Shrink(const std::vector<Script>& first) {
    const std::vector<size_t> repeated = Failing(first, 3);
    if (repeated.empty()) return false;
    best_ = first[repeated[0]];
    while (!interrupted_ && clock_.seconds() < rerun_.limits.budget && CutOnce()) {
    }
    return true;
  }

  ScriptResult Measure(int times) {
    Failing({best_}, times);
    return interrupted_ ? ScriptResult() : last_.results[0];
  }
  const Script& best() const { return best_; }
  const std::string& version() const { return last_.version; }
  bool interrupted() const { return interrupted_; }

 private:
  std::vector<size_t> Failing(const std::vector<Script>& scripts, int times) {
    std::vector<size_t> failing;
    if (interrupted_ || scripts.empty()) return failing;
    if (!quiet_) std::cerr << "Playing " << CountOf(scripts.size(), "script") << ".\n";
    const std::filesystem::path directory = rerun_.output / "run";
    RemoveRuns(directory);
    const auto run =
        player_.play(request_, scripts, std::vector(scripts.size(), level_), times, directory);
    interrupted_ = !run;
    if (run) last_ = *run;
    for (size_t i = 0; run && i < scripts.size(); ++i) {
      if (run->results[i].violated > 0) failing.push_back(i);
    }
    return failing;
  }

  bool CutOnce() {
    const std::vector<Cut> cuts = CutsOf(best_);
    std::vector<Script> singles(cuts.size(), best_), together;
    for (size_t i = 0; i < cuts.size(); ++i) cuts[i](&singles[i]);
    const std::vector<size_t> harmless = Failing(singles, 1);
    if (harmless.empty()) return false;
    best_ = singles[harmless[0]];
    for (size_t i = 1; i < harmless.size(); ++i) {
      Script next = together.empty() ? best_ : together.back();
      cuts[harmless[i]](&next);
      const auto empty = [](const Transaction& one) { return one.statements.empty(); };
      if (std::ranges::none_of(next.transactions, empty)) together.push_back(std::move(next));
    }
    const std::vector<size_t> failing = Failing(together, 1);
    if (!failing.empty()) best_ = together[failing.back()];
    return true;
  }

  const TestRequest request_;
  const std::string level_;
  const Rerun& rerun_;
  const bool quiet_;
  const ScriptPlayer player_;
  const Stopwatch clock_;
  Script best_;
  ScriptRun last_;
  bool interrupted_ = false;
};

}  // namespace
}  // namespace predicates

std::optional<int> ShrinkToScript(const Original& original, const Rerun& rerun,
                                  const RerunArguments& arguments, const ScriptPlayer& player) {
  const auto scripts =
      predicates::ScriptsOfRun(original.directory, original.result.anomalies[0].kind);
  if (scripts.empty()) return std::nullopt;
  TestRequest request = original.request;
  request.Set(&TestOptions::yes, true);  // PrepareRerun has asked.
  request.Set(&TestOptions::quiet, true);
  const TestOptions& options = request.options();
  const std::string level =
      options.consistency.empty()
          ? PromiseOf(*RequireTarget(options), MakeSql({}).interface, options.target_flags)
          : options.consistency;
  predicates::ScriptShrinker shrinker(request,
                                      level == "linearizable" ? "strict-serializable" : level,
                                      rerun, arguments.quiet, player);
  const int times = static_cast<int>(std::min<size_t>(arguments.runs, 1000));
  const ScriptResult result = shrinker.Shrink(scripts) ? shrinker.Measure(times) : ScriptResult();
  if (shrinker.interrupted()) return 2;
  if (!result.shown.anomaly) {
    const char* summary =
        "Played step by step and without faults, the statements do not repeat the anomaly.";
    std::cout << summary << "\n";
    if (original.as_run.schedule.faults.empty()) {
      WriteShrinkFiles({{"status", "not-reproduced"}, {"summary", summary}}, rerun.output);
      return 2;
    }
    RemoveRuns(rerun.output / "run");
    return std::nullopt;
  }
  const std::vector<predicates::Script> best(1, shrinker.best());
  const std::string head = Format(
      "{}: {}\n"
      "It repeated in {} of {} on {} {}.\n"
      "Features that it needs: {}\n",
      result.shown.anomaly->name, WhatHappened(result.shown.anomaly->explanation), result.violated,
      CountOf(times, "play"), request.options().target, Printable(shrinker.version()),
      predicates::NeededFeatures(best[0]));
  std::string file;
  for (const std::string& line : SplitLines(head + WhyItIsWrong(result.shown.anomaly->explanation)))
    file += Format("-- {}\n", line);
  ReplaceFile(rerun.output / "script.sql",
              Format("{}\n"
                     "{}\n"
                     "-- Run each line in the session that it names, in this order.\n"
                     "{}",
                     file, result.shown.schema, result.shown.sql));
  ReplaceFile(rerun.output / "script.json", ScriptFileText(best, 5));
  const TestRequest again = player.request_of(original.request, rerun.output / "script.json", best);
  const std::string command = Format("cleave test {}", rerun.redact(CommandLine(again.Words())));
  const std::string summary =
      Format("Shrunk to a script that failed in {} of {}, and needs these features: {}. Script: {}",
             result.violated, CountOf(times, "play"), predicates::NeededFeatures(best[0]),
             (rerun.output / "script.sql").string());
  const Json outcome = {{"status", "shrunk"},
                        {"summary", summary},
                        {"statements", "script.sql"},
                        {"command", command}};
  WriteShrinkFiles(outcome, rerun.output);
  std::cout << head << "\n"
            << Printable(result.shown.sql)
            << "\nfor a bug report: " << (rerun.output / "script.sql").string()
            << "\nplay it again: " << command << std::endl;
  return 1;
}

}  // namespace cleave
