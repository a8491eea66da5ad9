// See directory_record.h.
#include "harness/record/directory_record.h"

#include <algorithm>
#include <array>

#include "harness/base/json_at.h"
#include "harness/record/data_folder.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, 9> kCrashStepKinds = {
    "call", "lost", "failed", "line", "crash", "fix", "skipped", "later", "start"};

/// Calls the function with the key and the member of each plain value.
void EachValueOfFinding(auto& finding, auto visit) {
  visit("name", finding.name);
  visit("cause", finding.cause);
  visit("headline", finding.headline);
  visit("crash", finding.crash);
  visit("advice", finding.advice);
  visit("where", finding.where);
  visit("on-ext4", finding.on_ext4);
  visit("at-creation", finding.at_creation);
  visit("difference", finding.difference);
  visit("states", finding.states);
  visit("saved", finding.saved);
}

void EachValueOfStates(auto& record, auto visit) {
  visit("calls", record.calls);
  visit("changes", record.changes);
  visit("lines", record.lines);
  visit("syncs", record.syncs);
  visit("stopped-run", record.stopped_run);
  visit("mapped", record.mapped);
  visit("has-setup", record.has_setup);
  visit("accepts-start", record.accepts_start);
  visit("states", record.states);
  visit("recoveries", record.recoveries);
  visit("failed-syncs", record.failed_syncs);
  visit("unseen-kills", record.unseen_kills);
  visit("tried-each-kind", record.tried_each_kind);
  visit("complete", record.complete);
  visit("ms", record.milliseconds);
  visit("jobs", record.jobs);
  visit("runs-elsewhere", record.runs_elsewhere);
  visit("piped", record.piped);
  visit("vacuity", record.vacuity);
  visit("has-lives", record.has_lives);
  visit("no-second-life", record.no_second_life);
  visit("lives", record.lives);
  visit("kills", record.kills);
  visit("failed-writes", record.failed_writes);
  visit("planned-writes", record.planned_writes);
  visit("unmet-faults", record.unmet_faults);
  visit("stopped-starts", record.stopped_starts);
  visit("rest-ms", record.rest_milliseconds);
}

struct StoredValueReader {
  const Json& json;
  void operator()(const char* key, std::string& text) const { text = TextAt(json, key); }
  void operator()(const char* key, uint64_t& count) const { count = CountAt(json, key); }
  void operator()(const char* key, bool& flag) const { flag = At(json, key) == true; }
  void operator()(const char* key, DirectoryRecord::Vacuity& why) const {
    why = static_cast<DirectoryRecord::Vacuity>(
        std::min<uint64_t>(CountAt(json, key), DirectoryRecord::kConstantDump));
  }
};

Json JsonOfCrashFinding(const CrashFinding& finding) {
  Json json = {{"check", finding.check.ToJson()}, {"steps", ToJson(finding.steps)}};
  EachValueOfFinding(finding, [&](const char* key, const auto& value) { json[key] = value; });
  return json;
}

CrashFinding CrashFindingFromJson(const Json& json) {
  CrashFinding finding = {.check = RecordedCommand::FromJson(At(json, "check")),
                          .steps = CrashStepsFromJson(ListAt(json, "steps"))};
  EachValueOfFinding(finding, StoredValueReader{json});
  return finding;
}

}  // namespace

std::string SubjectOf(const RecordedCommand& command, const TestOptions& options) {
  if (command.role != RecordedCommand::kCheck || options.dump.empty()) return command.Subject();
  return "--dump" + command.Subject().substr(command.Option().size());
}

Json ToJson(const std::vector<CrashStep>& steps) {
  Json json = Json::array();
  for (const CrashStep& step : steps) {
    json.push_back({{"kind", kCrashStepKinds[step.kind]}, {"text", step.text}});
    if (!step.note.empty()) json.back()["note"] = step.note;
  }
  return json;
}

std::vector<CrashStep> CrashStepsFromJson(const Json& json) {
  std::vector<CrashStep> steps;
  for (const Json& step : json) {
    const auto kind = std::ranges::find(kCrashStepKinds, TextAt(step, "kind"));
    if (kind == kCrashStepKinds.end()) continue;
    steps.push_back({static_cast<CrashStep::Kind>(kind - kCrashStepKinds.begin()),
                     TextAt(step, "text"), TextAt(step, "note")});
  }
  return steps;
}

Json ToJson(const DirectoryRecord& record) {
  Json json = {{"version", 1}, {"coverage", Json::array()}, {"findings", Json::array()}};
  EachValueOfStates(record, [&](const char* key, const auto& value) { json[key] = value; });
  for (const auto& [selector, points, tried] : record.coverage) {
    json["coverage"].push_back({{"selector", selector}, {"points", points}, {"tried", tried}});
  }
  for (const CrashFinding& one : record.findings) {
    json["findings"].push_back(JsonOfCrashFinding(one));
  }
  if (record.failed_run) json["failed-run"] = record.failed_run->ToJson();
  if (record.undecided) json["undecided"] = JsonOfCrashFinding(*record.undecided);
  return json;
}

DirectoryRecord DirectoryRecordFromJson(const Json& json) {
  DirectoryRecord record;
  EachValueOfStates(record, StoredValueReader{json});
  for (const Json& row : ListAt(json, "coverage")) {
    record.coverage.push_back(
        {TextAt(row, "selector"), CountAt(row, "points"), CountAt(row, "tried")});
  }
  for (const Json& one : ListAt(json, "findings")) {
    record.findings.push_back(CrashFindingFromJson(one));
  }
  if (const Json& run = At(json, "failed-run"); run.is_object()) {
    record.failed_run = RecordedCommand::FromJson(run);
  }
  if (const Json& state = At(json, "undecided"); state.is_object()) {
    record.undecided = CrashFindingFromJson(state);
  }
  return record;
}

std::filesystem::path SavedState(const std::filesystem::path& run, size_t number) {
  return DataOfRun(run) / "saved" / std::to_string(number);
}

}  // namespace cleave
