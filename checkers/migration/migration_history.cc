// See migration_history.h.
#include "checkers/migration/migration_history.h"

#include <algorithm>

#include "checkers/function_named.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// The text of a field; "" if the event has none.
std::string TextIn(const Json& event, const char* field) {
  const auto found = event.is_object() ? event.find(field) : event.end();
  return found != event.end() && found->is_string() ? found->get<std::string>() : "";
}

}  // namespace

MigrationHistory::MigrationHistory(const History& the_history) : history(the_history) {
  FindScans();
  FollowProcedure();
  if (moved != nullptr) FindLastBeforeMove();
}

void MigrationHistory::FindLastBeforeMove() {
  for (const Operation& write : history.operations()) {
    if (write.function != kWrite || write.outcome != Outcome::kOk) continue;
    if (write.ret < moved->position) last_before_move = std::max(last_before_move, write.ret);
  }
}

void MigrationHistory::FindScans() {
  const ValueTable& values = history.values();
  const FunctionId scan = FunctionNamed(history, "scan"), watch = FunctionNamed(history, "watch");
  const ValueId destination = values.FindString("destination");
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    if (op(i).function != scan && op(i).function != watch) continue;
    if (op(i).outcome != Outcome::kOk || op(i).output == kNoValue) continue;
    if (values.kind(op(i).output) != ValueKind::kMap) continue;  // the store is gone
    if (op(i).function == watch) {
      watches.push_back(i);
    } else {
      scans[op(i).input == destination ? kDestination : kSource] = i;
    }
  }
}

void MigrationHistory::FollowProcedure() {
  bool clients = false;
  bool ended = false;
  std::string failed_step, failure;
  for (const RunMark& event : history.course().Marks({"begin-step", "end-step", "clients"})) {
    const std::string& f = event.name;
    const Json& value = event.value;
    const std::string step = TextIn(value, "step");
    if (f == "begin-step") {
      if (began == nullptr) began = &event;
      steps.Begin(step, event.position);
    }
    if (f == "end-step") {
      steps.End(step, event.position);
      ended = true;
      if (value.is_object() && value.contains("failed")) {
        failed_step = step;
        failure = step + " " + TextIn(value, "ended");
      } else if (step == failed_step) {
        failure.clear();  // another attempt has succeeded
      }
    }
    if (f != "clients") continue;
    const std::string on = TextIn(value, "on");
    if (!clients && on != "destination") {  // until now, the stores were only prepared
      began = nullptr;
      steps = {};
    }
    clients = true;
    if (on == "destination" && moved == nullptr) moved = &event;
    application = application || on == "application";
  }
  succeeded = ended && failure.empty();
  if (!failure.empty()) gave_up = "the procedure gave up: " + failure;
  if (began == nullptr || !clients || moved != nullptr || application) return;
  stayed = "the clients never moved to the destination";
  stayed +=
      failure.empty() ? "; a copy is judged with --consistency prefix" : ", because " + gave_up;
}

bool MigrationHistory::AfterCutover(uint32_t write) const {
  if (moved != nullptr && op(write).call > moved->position) return true;
  if (scans[kSource] == kNone || scans[kDestination] == kNone) return false;
  const auto nodes = history.nodes();
  const uint16_t destination = nodes[scans[kDestination]];
  return nodes[write] == destination && destination != nodes[scans[kSource]];
}

Position MigrationHistory::Acknowledged(uint32_t write, uint32_t scan) const {
  if (scan == kNone || op(write).outcome != Outcome::kOk) return kNever;
  if (op(write).ret > op(scan).call) return kNever;
  return scan == scans[kSource] && AfterCutover(write) ? kNever : op(write).ret;
}

}  // namespace cleave
