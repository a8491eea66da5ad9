// The section "Faults": all injected faults, with the evidence that each took effect and healed,
// and the time until all nodes answered again.
#include "harness/base/words.h"
#include "reports/destroyed.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/selection.h"

namespace cleave {
namespace {

/// Why the fault could not be injected or healed; "" if nothing went wrong.
std::string ErrorOf(const FaultSpan& fault) {
  for (const Json* value : {&fault.injected, &fault.removed}) {
    const Json& error = At(*value, "error");
    if (!error.is_null()) return error.is_string() ? error.get<std::string>() : DumpJson(error);
  }
  return "";
}

std::string Effect(const FaultSpan& fault) {
  const std::string error = ErrorOf(fault);
  if (!error.empty()) return Span("mark bad", "✕ " + error);
  if (!fault.effective) return Span("mark", "? no evidence");
  // An action may fail under a fault, so that is not marked as bad.
  if (fault.action) return *fault.effective ? Span("mark good", "✓ done") : Span("mark", "failed");
  return *fault.effective ? Span("mark good", "✓ took effect") : Span("mark bad", "✕ no effect");
}

std::string Healed(const FaultSpan& fault, const Clock& clock) {
  if (fault.refused) return "–";
  if (!fault.healed) return Span("mark bad", "✕ never");
  const bool proven = At(At(fault.removed, "evidence"), "healed") == true;
  return (proven ? Span("mark good", "✓") + " " : "") +
         Span("mark", clock.Text(clock.At(fault.healed)));
}

/// The slowest node to recover, and the nodes that never answered again.
std::string RecoveryText(const FaultSpan& fault, const NodeRecoveries& nodes, const Clock& clock) {
  int64_t slowest = kNoTime;
  std::string who, never;
  for (const auto& [node, time] : nodes) {
    if (time == kNoTime) {
      never += (never.empty() ? "" : ", ") + node;
    } else if (time > slowest) {
      slowest = time;
      who = node;
    }
  }
  std::string text;
  if (slowest != kNoTime) {
    text = clock.has_times() ? "after " + Duration(slowest - clock.At(fault.healed))
                             : clock.Text(slowest);
    text += " (" + who + " last)";
  }
  if (!never.empty()) text += (text.empty() ? "" : "; ") + ("no answer: " + never);
  return Escape(text);
}

/// The time to the first error, from the availability checker. It refers to a fault by the event of
/// its start.
std::string FirstError(const Json& results, const FaultSpan& span) {
  for (const Json& checker : ListAt(results, "checkers")) {
    if (TextAt(checker, "checker") != "availability") continue;
    for (const Json& fault : ListAt(At(checker, "data"), "faults")) {
      const uint64_t event = CountAt(fault, "event");
      if (event < span.asked.position || event > span.last()) continue;
      const Json& first = At(fault, "first-error-ms");
      if (TextAt(fault, "fault") != span.fault || !first.is_number()) continue;
      return Escape("after " + Duration(static_cast<int64_t>(first.get<double>() * 1e6)));
    }
  }
  return "–";
}

/// A value as words, each after a space: {"n3": [16, 17]} becomes " n3 16 17".
std::string PlainWords(const Json& value) {
  if (value.is_string()) return " " + value.get<std::string>();
  if (!value.is_structured() || value.empty()) return " " + DumpJson(value);
  std::string words;
  for (const auto& [name, part] : value.items()) {
    words += (value.is_object() ? " " + name : "") + PlainWords(part);
  }
  return words;
}

/// The evidence as text: "cut n1>n3 n3>n1, dropped 412". Leaves out what other columns show,
/// and the sums of a power loss if its damage is `told` in sentences.
std::string Words(const Json& evidence, bool told) {
  if (!evidence.is_object()) return DumpJson(evidence);
  std::string words;
  for (const auto& [name, value] : evidence.items()) {
    if (name == "effective" || name == "healed" || name == "action") continue;
    if (name == "place" || name == "last-calls" || name == "point") continue;
    if (name == "destroyed" || name == "calls" || name == "traffic") continue;
    if (name == "lost" && value.is_object() && told) continue;
    words += (words.empty() ? "" : ", ") + name + PlainWords(value);
  }
  return words;
}

std::string Evidence(const FaultSpan& fault, bool told) {
  std::string html;
  for (const Json& call : ListAt(EvidenceOfPlace(fault), "last-calls")) {
    html += (html.empty() ? "" : "<br>") + ("<code>" + Escape(PlainWords(call)) + "</code>");
  }
  if (!html.empty()) html = "<details><summary>last calls</summary>" + html + "</details>";
  const std::pair<const char*, const Json*> ends[] = {{"while active: ", &fault.injected},
                                                      {"at heal: ", &fault.removed}};
  for (const auto& [when, value] : ends) {
    const Json& evidence = At(*value, "evidence");
    const std::string words = evidence.is_null() ? "" : Words(evidence, told);
    if (words.empty()) continue;
    html += "<div class=\"evidence\">" + Span("quiet", fault.action ? "" : when) +
            Escape(Shorten(words, 300)) + "</div>";
  }
  return html;
}

/// The first sentences are in sight, and the others are folded.
std::string Destroyed(const FaultSpan& fault) {
  constexpr size_t kInSight = 4, kMost = 120;
  const std::vector<std::string> sentences = WhatFaultDestroyed(fault);
  std::string html;
  for (size_t i = 0; i < std::min(sentences.size(), kMost); ++i) {
    if (i == kInSight)
      html += "<details><summary>" + Grouped(sentences.size() - i) + " more</summary>";
    html += "<div>" + Escape(Shorten(sentences[i], 600)) + "</div>";
  }
  if (sentences.size() > kMost) html += "The history file has the others.";
  return html + (sentences.size() > kInSight ? "</details>" : "");
}

/// Links to the packet captures and to the copies of data.
std::string KeptFiles(const ReportInput& input) {
  if (!input.test || input.run_directory.empty()) return "";
  const auto link = [](const std::string& path, const std::string& text) {
    return "<a href=\"" + RelativeLink(path) + "\">" + Escape(text) + "</a>";
  };
  std::vector<std::string> captures;
  for (const std::string& node : input.test->nodes) {
    const std::string file = "nodes/" + node + "/packets.pcap";
    std::error_code ignored;
    if (exists(input.run_directory / file, ignored)) captures.push_back(link(file, node));
  }
  std::string html = captures.empty() ? "" : "<p>Packet captures: " + Join(captures) + "</p>";
  std::vector<Row> rows;
  for (const SavedCopy& copy : SavedCopies(input.run_directory)) {
    rows.push_back({link("saved/" + copy.name + "/", copy.name), Escape(Join(copy.nodes)),
                    "<code>cleave restart RUN --from " + copy.name + "</code>"});
  }
  if (rows.empty()) return html;
  return html + Table({"Saved data", "Nodes", "Start the store from it"}, rows,
                      "Copies of the data directories");
}

/// The entries of schedule.json. They are collapsed if the history has faults.
std::string Planned(const Json& schedule, size_t done) {
  std::vector<Row> rows;
  const Json& entries = ListAt(schedule, "faults");
  for (const Json& entry : entries) {
    if (rows.size() == kMostTableRows) break;
    const Json& at = At(entry, entry.contains("after") ? "after" : "at");
    rows.push_back({Escape(at.is_number() ? Duration(static_cast<int64_t>(at.get<double>() * 1e9))
                                          : DumpJson(at)),
                    Escape(TextAt(entry, "f")),
                    "<code>" + Escape(Shorten(DumpJson(At(entry, "value")), 300)) + "</code>"});
  }
  if (rows.empty()) return "";
  return "<details" + std::string(done == 0 ? " open" : "") +
         "><summary>schedule.json: " + Grouped(entries.size()) +
         " entries, which --schedule replays</summary>" +
         RowsNote(entries.size(), "the first ones. schedule.json has all") +
         Table({"At", "Operation", "Parameters"}, rows, "The schedule that replays these faults") +
         "</details>";
}

}  // namespace

std::string RenderFaults(const ReportInput& input) {
  const Clock clock(input.history);
  const std::vector<FaultSpan> faults = FaultsAsStruck(input.history);
  const std::vector<NodeRecoveries> recoveries = Recoveries(input.history, clock, faults);
  std::vector<Row> rows, damage;
  for (const size_t i : SelectFaults(input.history, input.results, faults, kMostTableRows)) {
    const FaultSpan& fault = faults[i];
    const int64_t began = clock.At(fault.begun ? fault.begun : fault.asked);
    const bool lasted = fault.stopped && clock.has_times();
    const std::string chip = Span("chip " + Kind(fault.fault), fault.fault);
    const std::string destroyed = Destroyed(fault);
    if (!destroyed.empty()) damage.push_back({chip, Escape(clock.Text(began)), destroyed});
    rows.push_back({chip, WithCode(Shorten(Describe(fault), 320)), Escape(clock.Text(began)),
                    lasted ? Escape(Duration(clock.At(fault.stopped) - began)) : "–", Effect(fault),
                    FirstError(input.results, fault), Healed(fault, clock),
                    RecoveryText(fault, recoveries[i], clock),
                    Evidence(fault, !destroyed.empty())});
  }
  const std::string planned = Planned(input.schedule, faults.size());
  std::string kept = KeptFiles(input);
  if (!damage.empty()) {
    kept.insert(0, Table({"Fault", "Injected", "Damage"}, damage, "What each fault destroyed"));
  }
  if (rows.empty() && !input.test) return planned;  // of another tool, which need not inject any
  if (rows.empty())
    return (planned.empty() ? "<p>No fault was injected into this run.</p>" : planned) + kept;
  const std::string note = RowsNote(faults.size(),
                                    "first the faults before an anomaly and those that went wrong, "
                                    "then a sample of the others. The history file has all");
  return note +
         TableOfKnown({"Fault", "Description", "Injected", "Duration", "Effect", "First error",
                       "Healed", "Recovery time", "Evidence"},
                      rows, "Faults in the order of their injection") +
         kept + planned;
}

}  // namespace cleave
