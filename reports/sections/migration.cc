// The section "Migration": the procedure over time, its steps as a table, and how far the
// destination was behind. Other runs do not have it.
#include "harness/history/run_course.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/sections/migration_chart.h"

namespace cleave {
namespace {

std::string Ending(const StepSpan& step) {
  if (step.ending.empty()) {
    return Span("mark bad", step.ended == kNoTime ? "✕ had not ended" : "✕ killed");
  }
  return step.failed ? Span("mark bad", step.ending) : Span("mark good", "✓ " + step.ending);
}

std::string StepsTable(const MigrationFacts& facts, const Clock& clock) {
  std::vector<Row> rows;
  bool modelled = false;
  for (const StepSpan& step : facts.steps) {
    const int64_t took = step.ended == kNoTime ? 0 : step.ended - step.begun;
    const int64_t model = TimeByModel(step);
    modelled = modelled || model > 0;
    rows.push_back(
        {Escape(step.name), step.attempt > 1 ? std::to_string(step.attempt) : "–",
         Escape(clock.Text(step.begun)), took > 0 ? Escape(Duration(took)) : "–",
         step.progress.empty() ? "–" : Grouped(static_cast<uint64_t>(step.progress.back().second)),
         model > 0 ? Escape(Duration(model)) : "–", Ending(step)});
  }
  return TableOfKnown({"Step", "Attempt", "Began", "Took", "Rows", "By the model", "Ended"}, rows,
                      modelled
                          ? "The model is T = t0 + n·(d + overhead)/b: a start, and then a time "
                            "for each row. The first half of a step's progress predicts the "
                            "whole step."
                          : "What the procedure did");
}

/// How long clients could not write while they moved.
std::string Interruption(const MigrationFacts& facts) {
  for (size_t i = 0; i + 1 < facts.clients.size(); ++i) {
    if (facts.clients[i].place != "nowhere") continue;
    const int64_t time = facts.clients[i + 1].time - facts.clients[i].time;
    return "<div class=\"figures\">" + Figure(Duration(time), "clients stopped for the cutover") +
           "</div>";
  }
  return "";
}

/// A copy that was cut off shows here at once.
std::string RowsTable(const Json& tables) {
  std::vector<Row> rows;
  if (!tables.is_object()) return "";
  for (const auto& [name, counts] : tables.items()) {
    const auto count = [&](const char* store) {
      return At(counts, store).is_number() ? Grouped(CountAt(counts, store)) : "–";
    };
    rows.push_back({Escape(name), count("source"), count("destination")});
  }
  return TableOfKnown({"Table", "Rows in the source", "Rows in the destination"}, rows,
                      "In the end, as both stores showed them");
}

}  // namespace

std::string RenderMigration(const ReportInput& input) {
  MigrationFacts facts = FactsOfMigration(input.history);
  if (facts.clients.empty() && facts.steps.empty()) return "";
  const Clock clock(input.history);
  const std::vector<FaultSpan>& faults = input.history.course().faults;
  const Json& data = input.results.DataOf("migration");
  CountProgress(ListAt(data, "series"), &facts.steps);
  return "<div class=\"scroll\">" + MigrationChart(facts, faults, data, clock.end()) + "</div>" +
         Interruption(facts) + StepsTable(facts, clock) + RowsTable(At(data, "tables"));
}

}  // namespace cleave
