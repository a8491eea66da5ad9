// The section "Evidence": for each anomaly a sentence that says what happened, a diagram, the
// active faults and the operations. For a run without anomalies, it says what the run proves.
#include "reports/evidence.h"

#include <set>

#include "reports/diagram.h"
#include "reports/facts.h"
#include "reports/graph.h"
#include "reports/html.h"
#include "reports/partial_orders.h"
#include "reports/sections.h"
#include "reports/selection.h"

namespace cleave {
namespace {

constexpr size_t kOpenAnomalies = 3;  // one of each name; the others are collapsed
constexpr size_t kSelfEvident = 2;    // so few operations need no order to be understood

/// "T3: " if the explanation calls the operation T3; "" if it has no such name.
std::string NameOf(const Operation& op, const Json& detail) {
  for (const Json& transaction : ListAt(detail, "transactions")) {
    if (transaction.contains("event") && CountAt(transaction, "event") == op.call) {
      return TextAt(transaction, "name") + ": ";
    }
  }
  return "";
}

std::string OperationsTable(const History& history, const Clock& clock,
                            const std::vector<uint32_t>& operations, const Json& detail,
                            const std::string& report) {
  std::vector<Row> rows;
  for (const uint32_t i : operations) {
    if (rows.size() == kMostTableRows) break;
    const Operation& op = history.operations()[i];
    const std::string outcome = OutcomeName(op.outcome);
    rows.push_back({"<a href=\"" + Escape(report) + "#timeline\" data-operation=\"" +
                        std::to_string(i) + "\">" + std::to_string(op.call) + "</a>",
                    Escape(history.ProcessName(op.process)),
                    Escape(history.node_names()[history.nodes()[i]]),
                    Escape(NameOf(op, detail)) + "<code>" +
                        Escape(Shorten(DescribeCited(history, i, detail), 300)) + "</code>",
                    Span("outcome " + outcome, outcome), Escape(clock.Text(clock.Call(i))),
                    Escape(clock.Text(clock.Return(i)))});
  }
  return TableOfKnown({"Event", "Process", "Node", "Operation", "Outcome", "Called", "Returned"},
                      rows, "Operations of this anomaly") +
         RowsNote(operations.size(), "the first ones. results.json has all");
}

/// The events from the first call to the last return of `operations`. One of unknown outcome counts
/// until that return.
std::pair<Position, Position> SpanOf(const History& history,
                                     const std::vector<uint32_t>& operations) {
  Position first = kNever, last = 0;
  for (const uint32_t i : operations) {
    const Operation& op = history.operations()[i];
    first = std::min(first, op.call);
    last = std::max(last, op.ret == kNever ? op.call : op.ret);
  }
  return {first, last};
}

bool Overlap(const FaultSpan& fault, Position first, Position last) {
  return fault.asked.position <= last && fault.last() >= first;
}

/// Names the faults, and the operations during which each was active, if it was not active all the
/// time.
std::string FaultsThen(const History& history, const std::vector<uint32_t>& operations,
                       const std::vector<FaultSpan>& faults, const DiagramNotes& notes) {
  constexpr size_t kMostFaults = 12, kMostNamed = 3;
  if (faults.empty()) return "<p class=\"quiet\">No fault was active during these operations.</p>";
  const Position end = SpanOf(history, operations).second;
  std::string html = "<p>Faults active then: ";
  for (size_t f = 0; f < faults.size() && f < kMostFaults; ++f) {
    html += (f == 0 ? "" : ", ") + Span("chip " + Kind(faults[f].fault),
                                        Shorten(WithoutBackticks(Describe(faults[f])), 200));
    std::string during;
    size_t count = 0;
    for (const uint32_t i : operations) {
      const Operation& op = history.operations()[i];
      if (!Overlap(faults[f], op.call, op.ret == kNever ? end : op.ret)) continue;
      if (++count > kMostNamed) continue;
      during += (count == 1 ? "<code>" : ", <code>") + Escape(Shorten(notes.labels.at(i), 44)) +
                "</code>";
    }
    if (count == operations.size()) continue;
    html += count == 0            ? " only between these operations"
            : count <= kMostNamed ? " only during " + during
                                  : " during " + Grouped(count) + " of these operations";
  }
  if (faults.size() > kMostFaults) {
    html += " and " + Grouped(faults.size() - kMostFaults) + " more";
  }
  return html + "</p>";
}

/// What the diagram says of the operations of an anomaly. Changes *operations to those that it
/// draws.
DiagramNotes NotesOn(const History& history, const Json& detail,
                     std::vector<uint32_t>* operations) {
  DiagramNotes notes = FirstPartialOrder(detail, history);
  if (operations->size() <= kSelfEvident) notes.order.clear();
  std::vector<uint32_t> drawn = *operations, pictured;
  drawn.insert(drawn.end(), notes.order.begin(), notes.order.end());
  drawn.insert(drawn.end(), notes.accused.begin(), notes.accused.end());
  std::sort(drawn.begin(), drawn.end());
  drawn.erase(std::unique(drawn.begin(), drawn.end()), drawn.end());
  for (const uint32_t i : drawn) {
    const std::string label = TransactionLabel(detail, history.operations()[i].call);
    if (!label.empty()) pictured.push_back(i);
    notes.labels[i] = label.empty() ? DescribeCited(history, i, detail) : label;
    if (HasElement(history, i, detail) == false) notes.accused.push_back(i);
  }
  // The diagram leaves out transactions that are not in the graph, because they only prove one of
  // its edges.
  *operations = pictured.empty() ? std::move(drawn) : std::move(pictured);
  return notes;
}

std::string DiagramOf(const History& history, const std::vector<uint32_t>& operations,
                      const std::vector<FaultSpan>& faults, const Json& detail,
                      bool name_faults = true) {
  const auto [first, last] = SpanOf(history, operations);
  std::vector<FaultSpan> active;
  for (const FaultSpan& fault : faults) {
    if (Overlap(fault, first, last) && !NeverStruck(fault)) active.push_back(fault);
  }
  std::vector<uint32_t> drawn = operations;
  const DiagramNotes notes = NotesOn(history, detail, &drawn);
  return "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Diagram\">" +
         SpaceTimeDiagram(history, drawn, active, notes) + "</div>" +
         (faults.empty() || !name_faults ? "" : FaultsThen(history, operations, active, notes));
}

/// The parts of `detail` that the page does not show in another form.
std::string OtherDetails(Json detail) {
  if (detail.is_object()) {
    for (const char* shown : {"partial", "transactions", "edges", "element", "count"}) {
      detail.erase(shown);
    }
    for (const char* of_sql : {"labels", "sql", "schema"}) detail.erase(of_sql);
  }
  if (detail.empty()) return "";
  return "<details><summary>Machine-readable details</summary><pre>" +
         Escape(Shorten(DumpJson(detail, 2), 20'000)) + "</pre></details>";
}

std::string SqlOfAnomaly(const Json& detail) {
  const std::string sql = TextAt(detail, "sql"), features = TextAt(detail, "features");
  if (sql.empty()) return "";
  return "<h4>The statements in the order in which they were sent</h4><pre tabindex=\"0\">" +
         Escape(sql) + "</pre><p class=\"quiet\">Features in use: " +
         Escape(features.empty() ? "none" : features) +
         ". <code>cleave shrink RUN</code> finds those that it needs, and writes a script.</p>"
         "<details><summary>The table as it was created</summary><pre tabindex=\"0\">" +
         Escape(TextAt(detail, "schema")) + "</pre></details>";
}

/// The explanation without its first line.
std::string ProofOf(const Json& anomaly) {
  const std::string why = WhyItIsWrong(TextAt(anomaly, "explanation"));
  const std::string name = TextAt(anomaly, "name");
  const bool quotes_log = name == "crashed" || name == "did-not-recover";
  const std::string words = quotes_log ? WhatHappened(why) : why;
  if (why.empty()) return "";
  return "<p class=\"explanation\">" + WithCode(words) + "</p>" +
         (words == why ? "" : "<pre tabindex=\"0\">" + Escape(WhyItIsWrong(why)) + "</pre>");
}

/// `report` is the address of the page with the timeline; "" means this page.
std::string RenderAnomaly(const CitedAnomaly& cited, size_t number, const History& history,
                          const Clock& clock, const std::vector<FaultSpan>& faults,
                          const std::string& report = "") {
  const Json& anomaly = *cited.anomaly;
  const Json& detail = At(anomaly, "detail");
  const std::vector<uint32_t> operations = OperationsOf(anomaly, history);
  const std::string id = std::to_string(number), explanation = TextAt(anomaly, "explanation");
  std::string html = "<article class=\"anomaly\"" +
                     (report.empty() ? " id=\"anomaly-" + id + "\"" : "") + "><header><h3>" +
                     Escape(TextAt(anomaly, "name", "anomaly")) +
                     "</h3><p class=\"quiet\">found by " + Escape(cited.checker);
  if (anomaly.contains("key")) {
    const Json& key = anomaly["key"];
    html += " · key <code>" + Escape(key.is_string() ? key.get<std::string>() : DumpJson(key)) +
            "</code>";
  }
  html += "</p></header><p class=\"happened\">" + WithCode(WhatHappened(explanation)) + "</p>";
  const std::string graph = DependencyGraph(detail);
  if (!graph.empty()) {
    html +=
        "<p class=\"quiet\">An arrow leads from a transaction to one that must come later.</p>" +
        graph + "<p class=\"quiet\">When they ran" +
        (history.node_names().size() > 1 ? ", and on which nodes:</p>" : ":</p>");
  }
  if (!operations.empty()) html += DiagramOf(history, operations, faults, detail);
  if (graph.empty()) html += ProofOf(anomaly);  // the sentences below a graph say the same
  html += SqlOfAnomaly(detail);
  if (!operations.empty()) {
    html += (operations.size() > kSelfEvident ? PartialOrders(detail, history) : "") +
            "<p class=\"actions\"><a class=\"button\" href=\"" + Escape(report) +
            "#timeline\" data-anomaly=\"" + id + "\">Show in timeline</a></p>" +
            OperationsTable(history, clock, operations, detail, report);
  }
  return html + OtherDetails(detail) + "</article>";
}

/// What a run without anomalies proves: the number of operations, and the faults that took effect.
std::string NoAnomaly(const History& history, const std::vector<FaultSpan>& faults) {
  std::map<std::string, std::pair<size_t, size_t>> kinds;  // fault → {all, effective}
  bool known = false;  // other tools do not record whether a fault took effect
  for (const FaultSpan& fault : faults) {
    auto& [all, effective] = kinds[fault.fault];
    ++all;
    effective += fault.effective.value_or(false);
    known = known || fault.effective;
  }
  size_t ok = 0;
  for (const Operation& op : history.operations()) ok += op.outcome == Outcome::kOk;
  std::string html =
      "<p>No anomaly was found in " + Grouped(ok) + " successful operations" +
      (history.keys().empty() ? "" : " on " + Grouped(history.keys().size()) + " keys") + ".</p>";
  if (faults.empty()) return html + "<p>The history records no fault.</p>";
  html += "<ul class=\"proof\">";
  for (const auto& [fault, counts] : kinds) {
    html += "<li>" + Span("chip " + Kind(fault), fault) + " injected " + Grouped(counts.first) +
            (counts.first == 1 ? " time" : " times");
    if (known) {
      html += ", took effect " + Grouped(counts.second) + (counts.second == 1 ? " time" : " times");
    }
    html += "</li>";
  }
  return html + "</ul>";
}

}  // namespace

std::string RenderAnomaly(const ReportInput& input, size_t number, const std::string& report) {
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (number >= anomalies.size() || !anomalies[number].anomaly->is_object()) return "";
  return RenderAnomaly(anomalies[number], number, input.history, Clock(input.history),
                       FaultsAsStruck(input.history), report);
}

std::string PictureOfAnomaly(const History& history, const Json& anomaly) {
  const Json& detail = At(anomaly, "detail");
  const std::vector<uint32_t> operations = OperationsOf(anomaly, history);
  const std::string graph = DependencyGraph(detail);
  if (!graph.empty()) return graph;
  if (operations.empty()) return ProofOf(anomaly);
  return DiagramOf(history, operations, FaultsAsStruck(history), detail, false) + ProofOf(anomaly);
}

std::string RenderEvidence(const ReportInput& input) {
  const std::vector<FaultSpan> faults = FaultsAsStruck(input.history);
  const std::vector<CitedAnomaly> anomalies = AnomaliesOf(input.results);
  if (anomalies.empty()) return NoAnomaly(input.history, faults);
  const Clock clock(input.history);
  std::string open, collapsed;
  std::set<std::string> names;
  uint64_t found = 0, explained = 0;
  for (size_t i = 0; i < anomalies.size(); ++i) {
    const Json& cited = *anomalies[i].anomaly;
    if (!cited.is_object()) continue;
    explained += StandsFor(At(cited, "detail"));
    const std::string name = TextAt(cited, "name", "anomaly");
    const std::string anomaly = RenderAnomaly(anomalies[i], i, input.history, clock, faults);
    if (names.size() < kOpenAnomalies && names.insert(name).second) {
      open += anomaly;
      continue;
    }
    collapsed +=
        "<details class=\"log\"><summary>" + Escape(name) + ": " +
        Span("quiet", WithoutBackticks(Shorten(WhatHappened(TextAt(cited, "explanation")), 200))) +
        "</summary>" + anomaly + "</details>";
  }
  for (const Json& checker : ListAt(input.results, "checkers")) {
    found += CountAt(checker, "anomaly-count");
  }
  if (!collapsed.empty()) collapsed = "<h3 class=\"more\">More anomalies</h3>" + collapsed;
  if (found > explained) {
    collapsed += "<p class=\"quiet\">" + Grouped(found - explained) +
                 " more anomalies were found, but are not explained.</p>";
  }
  return open + collapsed;
}

}  // namespace cleave
