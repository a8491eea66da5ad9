// See facts.h.
#include "reports/facts.h"

#include "harness/base/visible_text.h"
#include "harness/base/words.h"
#include "harness/run/record/run_effort.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::vector<std::string> Strings(const Json& list) {
  std::vector<std::string> strings;
  if (!list.is_array()) return strings;
  for (const Json& item : list)
    strings.push_back(item.is_string() ? item.get<std::string>() : DumpJson(item));
  return strings;
}

/// The $'…' of bash, zsh and POSIX 2024. It keeps a command on one line and its control characters
/// visible, so that it survives a terminal, a table and a report.
std::string QuotedWithEscapes(const std::string& word) {
  std::string quoted = "$'";
  for (const unsigned char c : word) {
    if (c == '\n' || c == '\t') {
      quoted += c == '\n' ? "\\n" : "\\t";
    } else if (c < ' ' || c > '~') {
      quoted += "\\" + std::to_string(c >> 6) + std::to_string(c >> 3 & 7) + std::to_string(c & 7);
    } else {
      if (c == '\'' || c == '\\') quoted += '\\';
      quoted += static_cast<char>(c);
    }
  }
  return quoted + "'";
}

std::string Quoted(const std::string& word) {
  const bool plain = !word.empty() && std::all_of(word.begin(), word.end(), [](unsigned char c) {
    return std::isalnum(c) || std::string_view("-_./:=,@+").find(c) != std::string_view::npos;
  });
  if (plain) return word;
  if (VisibleText(word) != word) return QuotedWithEscapes(word);
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

}  // namespace

std::string Describe(const FaultSpan& fault) {
  const Json& place = EvidenceOfPlace(fault);
  if (!place.is_null()) return TextAt(place, "place");
  std::string text = fault.fault + (IsOfAudit(fault) ? " by the audit" : "");
  if (fault.injected.contains("how") && fault.healed) {
    const std::string node = TextAt(At(fault.removed, "evidence"), "restarted");
    return text + (node.empty() ? ", which never struck" : ", which only restarted " + node);
  }
  if (const std::string change = TextAt(fault.injected, "change"); !change.empty()) {
    const bool drifts = fault.injected.contains("ppm");
    return text + " " + change + " by " + DumpJson(At(fault.injected, drifts ? "ppm" : "ms")) +
           (drifts ? " ppm: " : " ms: ") + Join(fault.nodes, " ");
  }
  const std::string shape = TextAt(fault.parameters, "shape", TextAt(fault.injected, "shape"));
  if (!shape.empty() && shape != "groups") text += " " + shape;  // the groups are added below
  const Json& groups = At(fault.injected, "groups").is_array() ? At(fault.injected, "groups")
                                                               : At(fault.parameters, "groups");
  if (groups.is_array() && !groups.empty()) {
    std::string sides;
    for (const Json& group : groups) {
      if (!sides.empty()) sides += " |";
      for (const std::string& node : Strings(group)) sides += (sides.empty() ? "" : " ") + node;
    }
    return text + ": " + sides;
  }
  if (!fault.nodes.empty()) text += ":";
  for (const std::string& node : fault.nodes) text += " " + node;
  return text;
}

std::string WithoutBackticks(std::string text) {
  std::erase(text, '`');
  return text;
}

static void AddFaultsOfAudit(const History& history, std::vector<FaultSpan>* faults) {
  std::map<std::string, FaultSpan> away;  // by node
  for (const FaultEvent& event : history.faults()) {
    const std::string& name = history.FunctionName(event.function);
    if (name != kHandoverMark && name != kHandoverEndedMark) continue;
    const Json value = history.values().ToJson(event.value);
    FaultSpan& span = away[TextAt(value, "node")];
    if (name == kHandoverMark) {
      span.fault = TextAt(value, "fault");
      span.nodes = {TextAt(value, "node")};
      span.asked = span.begun = {event.position, event.time};
      span.parameters = {{kHandoverMark, true}};
      span.injected = value;
    } else if (span.begun) {
      span.stopped = span.healed = {event.position, event.time};
      span.removed = value;
      span.effective = At(At(value, "evidence"), "effective") == true;
      faults->push_back(span);
    }
  }
}

std::vector<FaultSpan> FaultsAsStruck(const History& history) {
  std::vector<FaultSpan> faults = FaultSpans(history);
  const auto times = history.times();
  for (FaultSpan& fault : faults) {
    const auto time_at = [](const Json& json, const char* name) {
      return static_cast<int64_t>(std::min<uint64_t>(CountAt(json, name), 1ULL << 40)) * 1'000'000;
    };
    const Json& place = EvidenceOfPlace(fault);
    const Json& losses = At(At(fault.injected, "evidence"), "destroyed");
    const bool trap = place.contains("after-ms") && fault.stopped;
    if (fault.begun.time == kNoTime || !(trap || (losses.is_object() && !losses.empty()))) continue;
    const FaultMoment latest = trap ? fault.stopped : fault.begun;
    int64_t time =
        trap ? fault.begun.time + time_at(place, "after-ms") : time_at(losses.front(), "at-ms");
    time = std::min(std::max(time, fault.asked.time), latest.time);
    const auto next = std::ranges::lower_bound(times, time, {}, &Times::call);
    const Position call =
        next == times.end() ? kNever : history.operations()[next - times.begin()].call;
    fault.asked = fault.begun = {std::min(call, latest.position), time};
  }
  AddFaultsOfAudit(history, &faults);
  return faults;
}

bool IsOfAudit(const FaultSpan& fault) { return fault.parameters.contains(kHandoverMark); }

bool NeverStruck(const FaultSpan& fault) {
  return fault.refused ||
         (fault.injected.contains("how") && fault.healed && EvidenceOfPlace(fault).is_null() &&
          !At(fault.removed, "evidence").contains("restarted"));
}

bool EndsServers(const FaultSpan& fault) {
  return At(At(fault.injected, "evidence"), "gone") == true ||
         At(EvidenceOfPlace(fault), "gone") == true;
}

std::string Kind(const std::string& fault) {
  for (const char* known : {"partition", "kill", "pause"}) {
    if (fault == known) return "kind-" + fault;
  }
  return "kind-other";
}

std::string LinkToMoment(const Clock& clock, int64_t time) {
  return "<a href=\"#timeline\" data-time=\"" + std::to_string(time) + "\">" +
         Escape(clock.Text(time)) + "</a>";
}

std::optional<uint32_t> OperationAt(const History& history, uint64_t position) {
  const auto operations = history.operations();
  const auto it = std::lower_bound(operations.begin(), operations.end(), position,
                                   [](const Operation& op, uint64_t p) { return op.call < p; });
  if (it == operations.end() || it->call != position) return std::nullopt;
  return static_cast<uint32_t>(it - operations.begin());
}

std::vector<uint32_t> OperationsOf(const Json& anomaly, const History& history) {
  std::vector<uint32_t> found;
  const Json& operations = At(anomaly, "operations");
  if (!operations.is_array()) return found;
  for (const Json& operation : operations) {
    const Json& index = At(operation, "index");
    if (!index.is_number_integer() || index.get<double>() < 0) continue;
    if (const auto i = OperationAt(history, index.get<uint64_t>())) found.push_back(*i);
  }
  return found;
}

uint64_t CountMismatches(const History& history) {
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  uint64_t count = 0;
  for (size_t i = 0; i < ops.size(); ++i) {
    ValueId error = history.errors()[i];
    if (ops[i].outcome != Outcome::kFail || error == kNoValue) continue;
    if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
    count += values.kind(error) == ValueKind::kString && values.AsText(error) == "mismatch";
  }
  return count;
}

std::string CommandLine(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + Quoted(word);
  return line;
}

}  // namespace cleave
