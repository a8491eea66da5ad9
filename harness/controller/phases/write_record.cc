// See write_record.h.
#include "harness/controller/phases/write_record.h"

#include "harness/controller/parts/record_part.h"
#include "harness/record/hidden_parts.h"

namespace cleave {

void NoteOutcome(const TestOutcome& outcome, TestRecord* record) {
  record->violation = outcome.violation;
  record->early = outcome.early;
  record->origin = outcome.origin;
  record->missing = outcome.missing;
  record->error = outcome.error;
  record->error_cause = outcome.error_cause;
  record->interrupted = outcome.interrupted;
  record->recovery = outcome.recovery;
  record->audit = outcome.audit;
}

TestRecord RecordOf(const TestSetup& setup, const TestOutcome& outcome) {
  TestRecord record = NewTestRecord(setup.options);
  record.cleave = setup.version;
  record.started = UtcText(setup.directory.started());
  record.target_version = setup.target.Version();
  record.target_description = setup.target.Description();
  if (!record.target_description.is_null()) record.target = record.target_description.at("name");
  record.functions = setup.workload.functions;
  for (const auto& node : setup.cluster.nodes()) record.nodes.push_back(node->name());
  for (size_t i = 0; i < setup.roles.size(); ++i) {
    record.roles[setup.roles[i].name].push_back(record.nodes[i]);
  }
  record.machines = setup.machines;
  NoteOutcome(outcome, &record);
  return record;
}

void RecordTest(const TestSetup& setup, const TestOutcome& outcome, bool done) {
  TestRecord record = RecordOf(setup, outcome);
  // Until the end says otherwise: this process may be killed.
  if (!done) record.interrupted = true;
  record.warnings = setup.options.warnings;
  record.warnings.append_range(outcome.warnings);
  HideSecretsOfRun(setup.directory.path(), &record);
  Json json = ToJson(record);
  for (const auto& part : setup.parts) {
    if (auto* const recorded = dynamic_cast<RecordPart*>(part.get())) recorded->AddTo(&json);
  }
  setup.directory.WriteFile("test.json", DumpJson(json, 2) + "\n");
}

}  // namespace cleave
