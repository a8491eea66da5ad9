// See service.h, and docs/reference/clients.md for the errors.
#include "harness/history/service.h"

#include <string_view>

namespace cleave {
namespace {

Service ServiceOfFailure(std::string_view error, bool acquires) {
  using enum Service;
  constexpr std::pair<std::string_view, Service> kMeanings[] = {
      {"mismatch", kAnswered},
      {"empty", kAnswered},
      {"too-late", kAnswered},
      {"key-does-not-exist", kRefusedByData},
      {"key-already-exists", kRefusedByData},
      {"lock-lost", kRefusedByData},
      {"insufficient", kRefusedByData},
      {"timeout", kAway},
      {"connection-closed", kAway},
      {"connection-refused", kAway},
      {"unreachable", kAway},
      {"crash", kAway},
      {"error", kAway},
      {"temporarily-unavailable", kAway}};
  if (acquires && (error == "conflict" || error == "key-already-exists" || error == "mismatch")) {
    return kLockHeld;
  }
  for (const auto& [name, service] : kMeanings) {
    if (name == error) return service;
  }
  return kRejected;
}

}  // namespace

ValueId ErrorSymbol(const History& history, size_t operation) {
  const ValueTable& values = history.values();
  const ValueId all = history.errors()[operation];
  return values.IsList(all) && !values.Elements(all).empty() ? values.Elements(all)[0] : all;
}

const Json& ErrorSymbol(const Event& completion) {
  const Json& all = completion.error;
  return all.is_array() && !all.empty() ? all[0] : all;
}

Service ServiceOf(const History& history, size_t operation) {
  const Operation& op = history.operations()[operation];
  if (op.outcome == Outcome::kInfo) return Service::kAway;
  if (op.outcome == Outcome::kOk) return Service::kAnswered;
  const bool acquires = op.function == kAcquire;
  if (op.has_observed) return acquires ? Service::kLockHeld : Service::kAnswered;
  if (op.mismatch) return ServiceOfFailure("mismatch", acquires);
  const ValueTable& values = history.values();
  const ValueId error = ErrorSymbol(history, operation);
  const bool named = error != kNoValue && values.kind(error) == ValueKind::kString;
  return ServiceOfFailure(named ? values.AsText(error) : "", acquires);
}

Service ServiceOf(const Event& completion) {
  if (completion.type == EventType::kOk) return Service::kAnswered;
  if (completion.type != EventType::kFail) return Service::kAway;
  const bool acquires = completion.f == "acquire";
  if (completion.has_observed) return acquires ? Service::kLockHeld : Service::kAnswered;
  const Json& error = ErrorSymbol(completion);
  return ServiceOfFailure(error.is_string() ? error.get<std::string>() : "", acquires);
}

}  // namespace cleave
