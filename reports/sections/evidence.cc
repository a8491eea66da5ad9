// Draws an anomaly: its diagram, cycle or table, its proof, and its operations. The section "More
// anomalies" has all but the one with which the page begins.
#include "reports/sections/evidence.h"

#include <algorithm>

#include "harness/history/checks.h"
#include "harness/record/responses.h"
#include "harness/record/severity.h"
#include "reports/drawing/diagram.h"
#include "reports/drawing/graph.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/sections/answers_table.h"
#include "reports/sections/partial_orders.h"
#include "reports/sections/story.h"
#include "reports/selection.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

constexpr size_t kSelfEvident = 2;  // so few operations need no order to be understood

/// "T3: " if the explanation calls the operation T3; "" if it has no such name.
std::string NameOf(const Operation& op, const Json& detail) {
  for (const Json& transaction : ListAt(detail, "transactions")) {
    if (transaction.contains("event") && CountAt(transaction, "event") == op.call) {
      return TextAt(transaction, "name") + ": ";
    }
  }
  return "";
}

/// A request of the workload api is shown as it was sent.
std::string OperationInTable(const History& history, uint32_t i, const Json& detail) {
  const Operation& op = history.operations()[i];
  const bool request = history.FunctionName(op.function) == "request" && op.input != kNoValue;
  const std::string text = request ? TextAt(history.values().ToJson(op.input), "text") : "";
  return text.empty() ? DescribeCited(history, i, detail) : text;
}

std::string OperationsTable(const History& history, const std::vector<uint32_t>& operations,
                            const Json& detail, const std::string& report, const char* caption) {
  const Clock clock(history);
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
                        Escape(Shorten(OperationInTable(history, i, detail), 300)) + "</code>",
                    Span("outcome " + outcome, outcome), Escape(clock.Text(clock.Call(i))),
                    Escape(clock.Text(clock.Return(i)))});
  }
  return TableOfKnown({"Event", "Process", "Node", "Operation", "Outcome", "Called", "Returned"},
                      rows, caption) +
         RowsNote(operations.size(), "the first ones. results.json has all");
}

/// What the diagram says of the operations of an anomaly. Changes *operations to those that it
/// draws.
DiagramNotes NotesOn(const History& history, const std::string& checker, const Anomaly& anomaly,
                     std::vector<uint32_t>* operations) {
  const Json& detail = anomaly.detail;
  DiagramNotes notes = FirstPartialOrder(detail, history);
  const std::vector<uint32_t> blamed = WrongOperations(history, checker, anomaly);
  // An order in which another operation is stuck would point to another culprit.
  const bool misleads = !blamed.empty() && blamed != notes.accused;
  if (misleads) notes.accused = blamed;
  if (misleads || operations->size() <= kSelfEvident) notes.order.clear();
  std::vector<uint32_t> drawn = *operations, pictured;
  drawn.insert(drawn.end(), notes.order.begin(), notes.order.end());
  drawn.insert(drawn.end(), notes.accused.begin(), notes.accused.end());
  std::sort(drawn.begin(), drawn.end());
  drawn.erase(std::unique(drawn.begin(), drawn.end()), drawn.end());
  for (const uint32_t i : drawn) {
    if (!TransactionLabel(detail, history.operations()[i].call).empty()) pictured.push_back(i);
    notes.labels[i] = DescribeBriefly(history, i, detail);
    if (HasElement(history, i, detail) == false) notes.accused.push_back(i);
  }
  // The diagram leaves out transactions that are not in the graph, because they only prove one of
  // its edges.
  *operations = pictured.empty() ? std::move(drawn) : std::move(pictured);
  return notes;
}

/// A weaker promise lets a read return an old value, so real time would prove nothing there.
bool IsAboutRealTime(const std::string& checker, const Anomaly& anomaly) {
  if (AnomalyNamed(anomaly.name).Has(AnomalyInfo::kGone | AnomalyInfo::kDivergence)) return true;
  const Json& detail = anomaly.detail;
  return detail.contains("missed") ||
         (CheckNamed(checker).Has(CheckInfo::kPerKey) && detail.contains("accused"));
}

std::string DiagramOf(const History& history, const std::string& checker, const Anomaly& anomaly) {
  std::vector<uint32_t> operations = anomaly.operations;
  const std::vector<FaultSpan> faults = FaultsDuring(history, operations);
  DiagramNotes notes = NotesOn(history, checker, anomaly, &operations);
  if (IsAboutRealTime(checker, anomaly) && !notes.accused.empty() &&
      operations.size() <= kMostDrawnOperations) {
    const auto end = [&history](uint32_t i) { return history.operations()[i].ret; };
    notes.values = ValuesOfRegister(history, operations, std::ranges::max(notes.accused, {}, end));
  }
  return "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"Diagram\">" +
         SpaceTimeDiagram(history, operations, faults, notes) + "</div>";
}

/// What the audit has found: a row for each place that differs, and a column for each copy.
std::string CopiesTable(const Json& places) {
  std::vector<std::string> copies;
  std::map<std::string, std::map<std::string, std::string>> cells;  // by path and copy
  for (const Json& place : places) {
    const Json& sides = ListAt(place, "sides");
    for (const Json& side : sides) {
      for (const Json& copy : ListAt(side, "copies")) {
        if (!copy.is_string()) continue;
        const std::string name = copy;
        if (std::ranges::count(copies, name) == 0) copies.push_back(name);
        cells[TextAt(place, "path")][name] =
            Span(&side == &sides[0] ? "value" : "value differs", TextAt(side, "value"));
      }
    }
  }
  // "n1 before" stays before "n1 afterwards".
  std::ranges::stable_sort(copies, {},
                           [](const std::string& copy) { return copy.substr(0, copy.find(' ')); });
  std::vector<Row> rows;
  for (auto& [path, values] : cells) {
    rows.push_back({Span("value", path)});
    for (const std::string& copy : copies) rows.back().push_back(values[copy]);
  }
  copies.insert(copies.begin(), "Object");
  return Table(copies, rows, "The first places that differ");
}

/// The parts of `detail` that the page does not show in another form.
std::string OtherDetails(Json detail) {
  if (!detail.is_object()) return "";
  for (const char* shown : {"partial", "transactions", "edges", "element", "count", "labels", "sql",
                            "schema", "accused", "brief", "key", "places", "circumstances",
                            "answers", "recent", "responses", "story", "missed"}) {
    detail.erase(shown);
  }
  return detail.empty() ? "" : FoldedJson("Machine-readable details", detail);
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

std::string ResponsesOfAnomaly(const Json& detail) {
  std::string items;
  for (const std::string& sentence : ResponsesIn(detail))
    items += "<li>" + WithCode(sentence) + "</li>";
  return items.empty() ? "" : "<ul class=\"quiet\">" + items + "</ul>";
}

bool CitesHints(const std::string& checker) {
  return CheckNamed(checker).Has(CheckInfo::kCitesHints);
}

/// The explanation without its first line.
std::string ProofOf(const Anomaly& anomaly) {
  const std::string why = WhyItIsWrong(anomaly.explanation);
  const std::string& name = anomaly.name;
  // A program's own words keep their columns and their backticks.
  const bool of_program =
      anomaly.detail.contains("command") || anomaly.detail.contains("assertion");
  if (of_program && !why.empty())
    return "<pre class=\"said\" tabindex=\"0\">" + Escape(why) + "</pre>";
  const bool quotes_log = IsCrash(name) || IsStandstill(name);
  const std::string words = quotes_log ? WhatHappened(why) : why;
  if (why.empty()) return "";
  return "<p class=\"explanation\">" + WithCode(words) + "</p>" +
         (words == why ? "" : "<pre tabindex=\"0\">" + Escape(WhyItIsWrong(why)) + "</pre>");
}

/// A table with nodes and times, which stands in for the proof; "" if the anomaly has none.
std::string StoryOfAnomaly(const History& history, const Anomaly& anomaly,
                           const std::vector<StoryContext>& context = {}) {
  constexpr size_t kMostRowsOfStory = 8;
  const Json& detail = anomaly.detail;
  if (detail.contains("story")) return StoryOfWrite(history, detail, context);
  const std::vector<uint32_t>& operations = anomaly.operations;
  const auto has_node_and_time = [&](uint32_t i) {
    return history.nodes()[i] != 0 && history.times()[i].call >= 0 && history.times()[i].ret >= 0;
  };
  const bool fits =
      operations.size() <= kMostRowsOfStory && std::ranges::all_of(operations, has_node_and_time);
  return detail.contains("accused") && fits
             ? StoryOfOperations(history, operations, detail, context)
             : "";
}

}  // namespace

/// A loss blames no operation in its sentence. Its proof ends with the look that missed the write.
std::vector<uint32_t> WrongOperations(const History& history, const std::string& checker,
                                      const Anomaly& anomaly) {
  const Json& detail = anomaly.detail;
  const std::vector<uint32_t>& cited = anomaly.operations;
  const bool missed = CheckNamed(checker).Has(CheckInfo::kReadsBack) ||
                      AnomalyNamed(anomaly.name).Has(AnomalyInfo::kLoss | AnomalyInfo::kStale);
  // The search for an order knows best which operation is stuck.
  if (!missed || cited.size() < 2 || detail.contains("accused") || detail.contains("partial"))
    return BlamedOperations(history, detail);
  return {cited.back()};
}

bool IsToldAsStory(const History& history, const std::string& checker, const Anomaly& anomaly) {
  const Json& detail = anomaly.detail;
  return !CitesHints(checker) && ListAt(detail, "answers").empty() &&
         ListAt(detail, "edges").empty() && !StoryOfAnomaly(history, anomaly).empty();
}

std::string PictureOfAnomaly(const History& history, const std::string& checker,
                             const Anomaly& anomaly, const std::string& report,
                             const std::vector<StoryContext>& context) {
  const Json& detail = anomaly.detail;
  const std::vector<uint32_t>& operations = anomaly.operations;
  if (CitesHints(checker)) {
    // Any of these requests may be innocent, so there is no diagram.
    const Json& places = ListAt(detail, "places");
    const std::string why =
        "<p class=\"quiet\">" + Escape(TextAt(detail, "circumstances")) + "</p>";
    return (places.empty() ? ProofOf(anomaly) : "<div>" + CopiesTable(places) + why + "</div>") +
           (operations.empty()
                ? ""
                : "<div>" +
                      OperationsTable(history, operations, detail, report,
                                      "The last operations that name the first object") +
                      "</div>");
  }
  if (!ListAt(detail, "answers").empty()) {
    return "<div>" + AnswersTable(history, detail) + "</div>" + ProofOf(anomaly);
  }
  const std::string graph = DependencyGraph(detail);
  // The sentences below a graph are the proof.
  if (!graph.empty()) return graph + ResponsesOfAnomaly(detail);
  if (detail.contains("command"))
    return StoryOfAnomaly(history, anomaly, context) + ProofOf(anomaly);
  // The proof speaks of events and processes, so it follows among the particulars.
  if (const std::string story = StoryOfAnomaly(history, anomaly, context); !story.empty())
    return DiagramOf(history, checker, anomaly) + story + ResponsesOfAnomaly(detail);
  return (operations.empty() ? "" : DiagramOf(history, checker, anomaly)) + ProofOf(anomaly) +
         ResponsesOfAnomaly(detail);
}

std::string ParticularsOfAnomaly(const History& history, const std::string& checker,
                                 const Anomaly& anomaly, const std::string& report) {
  const Json& detail = anomaly.detail;
  const std::vector<uint32_t>& operations = anomaly.operations;
  if (operations.empty() || CitesHints(checker)) return OtherDetails(detail);
  const bool has_graph = !ListAt(detail, "edges").empty();
  const bool has_story = !StoryOfAnomaly(history, anomaly).empty();
  return (has_graph ? DiagramOf(history, checker, anomaly) : "") +
         (has_story ? ProofOf(anomaly) : "") + SqlOfAnomaly(detail) +
         (operations.size() > kSelfEvident ? PartialOrders(detail, history) : "") +
         OperationsTable(history, operations, detail, report, "Operations of this anomaly") +
         OtherDetails(detail);
}

std::string RenderAnomaly(const ReportInput& input, size_t number, const std::string& report) {
  const auto anomalies = AnomaliesOf(input.results);
  if (number >= anomalies.size()) return "";
  const std::string& checker = anomalies[number].first->checker;
  const Anomaly& anomaly = *anomalies[number].second;
  std::string html = "<article class=\"anomaly\"><header><h3>" + Escape(anomaly.name) + "</h3>" +
                     Span("quiet", "found by " + checker) + "</header><p class=\"happened\">" +
                     WithCode(WhatHappened(anomaly.explanation)) + "</p>" +
                     PictureOfAnomaly(input.history, checker, anomaly, report);
  if (!anomaly.operations.empty()) {
    html += "<p class=\"actions\"><a class=\"button\" href=\"" + Escape(report) +
            "#timeline\" data-anomaly=\"" + std::to_string(number) + "\">Show in timeline</a></p>";
  }
  return html + ParticularsOfAnomaly(input.history, checker, anomaly, report) + "</article>";
}

std::string RenderEvidence(const ReportInput& input) {
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  const auto anomalies = AnomaliesOf(input.results);
  std::string html;
  uint64_t found = 0, explained = 0;
  for (size_t i = 0; i < anomalies.size(); ++i) {
    const Anomaly& anomaly = *anomalies[i].second;
    explained += StandsFor(anomaly.detail);
    if (first && i == first->number) continue;
    const std::string happened = Shorten(WhatHappened(anomaly.explanation), 200);
    html += "<details class=\"log\"><summary id=\"" + AnchorOfAnomaly(i) + "\">" +
            Escape(anomaly.name) + ": " + Span("quiet", WithoutBackticks(happened)) + "</summary>" +
            RenderAnomaly(input, i, "") + "</details>";
  }
  for (const CheckResult& check : input.results.results) found += check.anomaly_count;
  if (found <= explained) return html;
  return html + "<p class=\"quiet\">" + Grouped(found - explained) +
         " more anomalies were found, but are not explained.</p>";
}

}  // namespace cleave
