// Decides the outcome of an operation whose client threw, did not answer, or answered nonsense.
#include "harness/run/clients/answers.h"

#include <algorithm>
#include <vector>

#include "harness/base/words.h"
#include "harness/history/service.h"
#include "harness/record/logins/secrets.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

constexpr int kDeepest = 64;

struct {
  std::vector<std::string> names;
  bool beside_the_usual = true;
} own_reads;

bool IsReadName(const std::string& f) { return f == "r" || IsReadFunction(f); }

/// Walks level by level instead of recursing, to need no stack.
bool DeeperThan(const Json& json, int deepest) {
  if (!json.is_structured()) return false;
  std::vector<const Json*> level = {&json}, next;
  for (int depth = 1; !level.empty(); ++depth) {
    if (depth > deepest) return true;
    next.clear();
    for (const Json* parent : level) {
      for (const Json& child : *parent) {
        if (child.is_structured()) next.push_back(&child);
      }
    }
    level.swap(next);
  }
  return false;
}

Json ErrorOf(const Completion& completion) {
  if (completion.text.empty()) return completion.error.empty() ? Json() : Json(completion.error);
  return Json::array(
      {completion.error.empty() ? "error" : completion.error, Redact(completion.text)});
}

}  // namespace

void SetReadFunctions(std::vector<std::string> names, bool beside_the_usual) {
  own_reads = {std::move(names), beside_the_usual};
}

bool IsRead(const std::string& f, const Json& value) {
  if (std::ranges::count(own_reads.names, f) > 0) return true;
  if (!own_reads.beside_the_usual) return false;
  if (IsReadName(f)) return true;
  if (f != "txn" || !value.is_array()) return false;
  // A transaction that polls also commits the offsets of its consumer group.
  return std::all_of(value.begin(), value.end(), [](const Json& micro) {
    return micro.is_array() && !micro.empty() && micro[0].is_string() && micro[0] != "poll" &&
           IsReadName(micro[0].get_ref<const std::string&>());
  });
}

bool StoreAnswered(const Event& event) { return ServiceOf(event) >= Service::kLockHeld; }

Completion Unanswered(std::string error, std::string text) {
  Completion completion = Refused(std::move(error), std::move(text));
  completion.outcome = Outcome::kInfo;
  return completion;
}

Completion Thrown(const std::exception_ptr& error) {
  Completion completion = Unanswered("exception", ExceptionText(error));
  completion.served = false;
  try {
    std::rethrow_exception(error);
  } catch (const StoreError& store) {
    completion.error = store.symbol;
    if (store.definite) completion.outcome = Outcome::kFail;
  } catch (...) {  // it says nothing about the outcome
  }
  return completion;
}

Completion NotOpened(const std::exception_ptr& error) {
  Completion failed = Refused("open", ExceptionText(error));
  failed.served = false;
  return failed;
}

bool IsEnvironmentError(const std::exception_ptr& error) {
  if (error == nullptr) return false;
  try {
    std::rethrow_exception(error);
  } catch (const EnvironmentError&) {
    return true;
  } catch (...) {
    return false;
  }
}

EventType TypeOf(Outcome outcome) {
  switch (outcome) {
    case Outcome::kOk: return EventType::kOk;
    case Outcome::kFail: return EventType::kFail;
    case Outcome::kInfo: break;
  }
  return EventType::kInfo;
}

int64_t TimeoutOf(const Op& op, int64_t usual) {
  const int64_t timeout = std::max(usual, op.timeout);
  return op.patience > 0 ? std::min(timeout, op.patience) : timeout;
}

void DescribeOperation(const Op& op, const Completion* completion, Event* event) {
  const bool done = completion != nullptr;
  event->type = done ? TypeOf(completion->outcome) : EventType::kInvoke;
  event->f = op.f;
  event->key = op.key;
  event->node = done ? completion->node : "";
  event->value = done && !completion->value.is_null() ? completion->value : op.value;
  if (event->value.is_discarded()) event->value = nullptr;  // a null that is meant as the result
  event->error = done && event->type != EventType::kOk ? ErrorOf(*completion) : Json();
  event->has_observed = done && event->type == EventType::kFail && completion->observed;
  if (event->has_observed) event->observed = completion->observed.value_or(Json());
}

Event EventOf(const Op& op, const Completion* completion) {
  Event event;
  DescribeOperation(op, completion, &event);
  return event;
}

Completion Decide(const std::string& f, const Json& value, Completion completion) {
  if (IsNonsense(completion)) {
    completion = Unanswered("nonsense", "the answer is nested too deeply to be data");
  }
  const bool unknown = completion.outcome == Outcome::kInfo;
  if (unknown && IsRead(f, value)) completion.outcome = Outcome::kFail;
  return completion;
}

bool IsNonsense(const Completion& completion) {
  return DeeperThan(completion.value, kDeepest) ||
         (completion.observed && DeeperThan(*completion.observed, kDeepest));
}

std::string ExceptionText(const std::exception_ptr& error) {
  try {
    std::rethrow_exception(error);
  } catch (const std::exception& e) {
    return e.what();
  } catch (...) {
    return "an exception that is not a std::exception";
  }
}

std::string ErrorInOneLine(const Json& error) {
  std::vector<std::string> parts;
  for (const Json& part : error)
    parts.push_back(part.is_string() ? part.get<std::string>() : DumpJson(part));
  const std::string text = Join(parts, ": ");
  return text.substr(0, std::min<size_t>(text.find('\n'), 300));
}

}  // namespace cleave
