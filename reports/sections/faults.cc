// The section "Faults" is one table of all injected faults and what they did. The section "Schedule
// and saved data" has what repeats them.
#include <cmath>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/record/data_folder.h"
#include "harness/record/fault_outages.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/sections.h"
#include "reports/sections/destroyed.h"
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

/// The slowest node to recover, and the nodes that never answered again.
/// `next` is the time of the first fault that began after its healing.
std::string RecoveryText(const FaultSpan& fault, const FaultOutage& outage, int64_t next,
                         int64_t clients_stopped) {
  if (!fault.healed) return fault.refused ? "" : Span("mark bad", "✕ never healed");
  if (!outage.recovery && clients_stopped <= fault.healed.time) return "the clients had stopped";
  std::vector<std::string> parts;
  if (outage.recovery) {
    const bool shared = !outage.alone || next < fault.healed.time + *outage.recovery;
    parts.push_back(Format("{}{}{}", ShortTime(static_cast<double>(*outage.recovery) / 1e6),
                           shared ? " *" : "",
                           outage.slowest.empty() ? "" : Format(" ({} last)", outage.slowest)));
  }
  if (!outage.silent.empty()) parts.push_back(Format("no later answer: {}", Join(outage.silent)));
  return Escape(Join(parts, "; "));
}

std::string OutageCell(const FaultOutage& outage, std::optional<int64_t> time) {
  if (!time) return "";
  return Span("mark", ShortTime(static_cast<double>(*time) / 1e6) + (outage.alone ? "" : " *"));
}

/// What the rows do not show: an outage between the faults, and the timers behind their figures.
std::string NotesOnOutages(const ReportInput& input, const std::vector<FaultOutage>& outages) {
  constexpr double kNoticeableMs = 100;
  const RunFigures figures = FiguresOf(input.results);
  std::string html;
  const auto longest = std::ranges::max(outages, {}, &FaultOutage::downtime).downtime.value_or(0);
  for (const double ms : figures.longest_downtime) {
    if (ms < static_cast<double>(longest) / 1e6 + kNoticeableMs) continue;
    const auto begin = input.results.DataOf("availability").value("gap-begins-ms", 0.0) * 1e6;
    html += Format("<p>The longest downtime of the run is in no row: {}, from {} on.</p>",
                   ShortTime(ms), LinkToMoment(Clock(input.history), std::llround(begin)));
  }
  if (!figures.timers.empty())
    html += Format("<p>These figures were {}.</p>", Escape(figures.timers));
  return html;
}

/// A store that nobody asks has no downtime.
std::string LengthCell(const FaultSpan& fault, const Clock& clock, int64_t clients_stopped) {
  if (!fault.stopped || !clock.has_times()) return "";
  const int64_t began = clock.At(fault.asked), ended = clock.At(fault.stopped);
  if (clients_stopped <= began || clients_stopped >= ended) return Escape(Duration(ended - began));
  return Escape(Duration(ended - began) + ", but the clients stopped after " +
                Duration(clients_stopped - began));
}

/// The effect, which unfolds to what the injector has recorded.
std::string EffectWithEvidence(const FaultSpan& fault) {
  Json evidence;
  for (const auto& [when, value] :
       {std::pair("injected", &fault.injected), {"healed", &fault.removed}}) {
    Json recorded = At(*value, "evidence");
    if (!recorded.is_object()) continue;
    for (const char* told : {"destroyed", "calls", "traffic"}) recorded.erase(told);
    evidence[when] = std::move(recorded);
  }
  return evidence.is_null() ? Effect(fault) : FoldedJson(Effect(fault), evidence, 3000);
}

/// The first sentence is in sight, and the others are folded.
std::string Destroyed(const FaultSpan& fault) {
  constexpr size_t kMost = 120;
  const std::vector<std::string> sentences = WhatFaultDestroyed(fault);
  if (sentences.size() <= 1) return Escape(Join(sentences));
  std::string html = "<details><summary>" + Escape(Shorten(sentences[0], 600)) + "</summary>";
  for (size_t i = 1; i < std::min(sentences.size(), kMost); ++i) {
    html += "<div>" + Escape(Shorten(sentences[i], 600)) + "</div>";
  }
  return html + (sentences.size() > kMost ? "The history file has the others." : "") + "</details>";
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
    rows.push_back({Escape(copy.name), Escape(Join(copy.nodes)),
                    "<code>cleave restart RUN --from " + copy.name + "</code>"});
  }
  if (rows.empty()) return html;
  return html +
         Table({"Saved data", "Nodes", "Start the store from it"}, rows,
               "Copies of the data directories") +
         "<p>The copies are in <code>" +
         Escape((DataOfRun(input.run_directory) / "saved").string()) +
         "</code> on the machine of the run.</p>";
}

/// The entries of schedule.json.
std::string Planned(const Json& schedule) {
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
  return "<details><summary>schedule.json: " + Grouped(entries.size()) +
         " entries, which --schedule replays</summary>" +
         RowsNote(entries.size(), "the first ones. schedule.json has all") +
         Table({"At", "Operation", "Parameters"}, rows, "The schedule that replays these faults") +
         "</details>";
}

}  // namespace

std::string RenderFaults(const ReportInput& input) {
  const Clock clock(input.history);
  const std::vector<FaultSpan> faults = FaultsAsStruck(input.history);
  const std::vector<FaultOutage> outages = OutagesOfFaults(input.results, faults);
  const int64_t stopped = input.history.course().phases.clients_stopped;
  const int64_t clients_stopped = stopped == kNoTime ? INT64_MAX : clock.At({0, stopped});
  std::vector<Row> rows;
  for (const size_t i : SelectFaults(input.history, input.results, faults, kMostTableRows)) {
    const FaultSpan& fault = faults[i];
    const int64_t began = clock.At(fault.asked);
    const FaultOutage& outage = outages[i];
    const auto later = std::find_if(faults.begin() + std::ptrdiff_t(i), faults.end(), [&](auto& f) {
      return !f.refused && f.asked.position > fault.last();
    });
    const std::string recovery = RecoveryText(
        fault, outage, later == faults.end() ? INT64_MAX : clock.At(later->asked), clients_stopped);
    rows.push_back({LinkToMoment(clock, began),
                    "<span class=\"chip " + Kind(fault.fault) + "\">" +
                        WithCode(Shorten(Describe(fault), 320)) + "</span>",
                    Labelled("Lasted", LengthCell(fault, clock, clients_stopped)),
                    EffectWithEvidence(fault),
                    Labelled("Downtime", OutageCell(outage, outage.downtime)),
                    Labelled("Writes down", OutageCell(outage, outage.write_downtime)),
                    Labelled("Recovery time", recovery), Destroyed(fault)});
  }
  if (rows.empty()) return "";  // The banner says that there was none.
  const std::string note = RowsNote(faults.size(),
                                    "first the faults before an anomaly and those that went wrong, "
                                    "then a sample of the others. The history file has all");
  return note +
         AsCards(TableOfKnown({"Injected", "Fault", "Lasted", "Effect", "Downtime", "Writes down",
                               "Recovery time", "Damage"},
                              rows,
                              "Lasted: until the healing began. Downtime: the longest time without "
                              "any answer, also after healing. Writes down: the same for writes. "
                              "Recovery time: from healing until every node had answered. "
                              "*: another fault was active in that time.")) +
         NotesOnOutages(input, outages);
}

std::string RenderKeptFiles(const ReportInput& input) {
  return KeptFiles(input) + Planned(input.schedule);
}

}  // namespace cleave
