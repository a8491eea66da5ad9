// The section "Statistics": operations and latencies by function, errors, and the figures of the
// other checkers.
#include "harness/base/percentile.h"
#include "harness/record/recorded_command.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

/// Counts and latencies by function. They come from the history itself, so every run has them.
std::string FunctionTable(const History& history) {
  struct Group {
    uint64_t counts[3] = {};
    std::vector<int64_t> latencies;  // of those answered ok
  };
  std::map<FunctionId, Group> groups;
  const Clock clock(history);
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    Group& group = groups[op.function];
    ++group.counts[static_cast<size_t>(op.outcome)];
    if (op.outcome == Outcome::kOk && clock.has_times() && clock.Return(i) != kNoTime) {
      group.latencies.push_back(clock.Return(i) - clock.Call(i));
    }
  }
  Row header = {"Function", "ok", "fail", "info"};
  std::vector<uint32_t> percentiles;
  if (clock.has_times()) {
    header.insert(header.end(), {"Median", "p95", "p99", "Max"});
    percentiles = {500, 950, 990, 1000};
  }
  std::vector<Row> rows;
  for (auto& [function, group] : groups) {
    Row row = {"<b>" + Escape(history.FunctionName(function)) + "</b>"};
    for (const uint64_t count : group.counts) row.push_back(Grouped(count));
    for (const uint32_t per_mille : percentiles) {
      row.push_back(group.latencies.empty() ? "–"
                                            : Duration(Percentile(&group.latencies, per_mille)));
    }
    rows.push_back(std::move(row));
  }
  return Table(header, rows,
               percentiles.empty() ? "Operations by function"
                                   : "Operations by function, with the latencies of ok operations");
}

std::string CommandTable(const History& history) {
  std::map<std::pair<std::string, std::string>, std::pair<uint64_t, uint64_t>> counts;
  for (const MarkedCommand& one : CommandsOf(history)) {
    auto& [starts, answers] = counts[{one.Subject(), one.Ending()}];
    ++starts;
    answers += one.answers;
  }
  std::vector<Row> rows;
  rows.reserve(counts.size());
  for (const auto& [what, count] : counts) {
    rows.push_back(
        {WithCode(what.first), Escape(what.second), Grouped(count.first), Grouped(count.second)});
  }
  return Table({"Command", "Ending", "Starts", "Answers of the store"}, rows, "Your commands");
}

std::string SymbolText(const History& history, ValueId symbol) {
  const bool text = history.values().kind(symbol) == ValueKind::kString;
  return text ? std::string(history.values().AsText(symbol)) : history.values().ToText(symbol);
}

std::string ErrorTable(const History& history) {
  std::map<ValueId, std::array<uint64_t, 3>> errors;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const ValueId error = history.errors()[i];
    if (error == kNoValue || error == kNull) continue;
    // Group by the symbol alone, because the texts differ in addresses and numbers.
    const bool pair = history.values().IsList(error) && !history.values().Elements(error).empty();
    const ValueId symbol = pair ? history.values().Elements(error)[0] : error;
    ++errors[symbol][static_cast<size_t>(history.operations()[i].outcome)];
  }
  if (errors.empty()) return "";
  std::vector<std::pair<ValueId, std::array<uint64_t, 3>>> sorted(errors.begin(), errors.end());
  std::stable_sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) {
    return a.second[1] + a.second[2] > b.second[1] + b.second[2];
  });
  std::vector<Row> rows;
  for (size_t i = 0; i < sorted.size() && i < 30; ++i) {
    rows.push_back(
        {"<code>" + Escape(Shorten(SymbolText(history, sorted[i].first), 160)) + "</code>",
         Grouped(sorted[i].second[1]), Grouped(sorted[i].second[2])});
  }
  return Table({"Error", "fail", "info"}, rows, "Errors that clients saw");
}

}  // namespace

std::string RenderStatistics(const ReportInput& input) {
  const History& history = input.history;
  std::string html =
      HasExchanges(history) ? CommandTable(history) : FunctionTable(history) + ErrorTable(history);
  for (const CheckResult& check : input.results.results) {
    if (!check.data.empty()) html += FoldedJson("Figures of " + Escape(check.checker), check.data);
  }
  return html;
}

}  // namespace cleave
