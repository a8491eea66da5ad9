// See mvcc_history.h.
#include "checkers/mvcc/mvcc_history.h"

#include <algorithm>

#include "checkers/words.h"
#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {

const MvccRequest* MvccHistory::RequestOf(uint32_t operation) const {
  const auto found = std::ranges::lower_bound(requests, operation, {}, &MvccRequest::operation);
  return found != requests.end() && found->operation == operation ? &*found : nullptr;
}

int64_t MvccHistory::Beginning() const {
  int64_t first = INT64_MAX;
  for (const MvccRequest& request : requests) {
    if (request.revision > 0) first = std::min(first, request.revision - (request.writes ? 1 : 0));
  }
  return first;
}

std::string MvccHistory::Name(uint32_t operation) const {
  const Operation& op = source->operations()[operation];
  if (!report) {
    const std::string& f = source->FunctionName(op.function);
    return ProcessOf(*source, op) + (f == "transact" ? "transaction" : f) +
           OnNode(*source, operation) + AtEvent(op.call);
  }
  constexpr const char* kKinds[] = {"transaction", "grant of a lease", "revocation of a lease",
                                    "compaction"};
  constexpr const char* kSteps[] = {"read", "put", "delete"};
  const MvccRequest* const request = RequestOf(operation);
  const std::string name = request == nullptr ? "watch"
                           : request->then.size() == 1 && request->conditions.empty()
                               ? kSteps[static_cast<size_t>(request->then[0].kind)]
                               : kKinds[static_cast<size_t>(request->kind)];
  return Format(
      "the {}{}", name,
      source->has_origins() ? Format(" ({})", source->OriginOf(operation)) : AtEvent(op.call));
}

std::string MvccHistory::KeyText(MvccKey key) const {
  return key == keys.size() ? "the last key" : Shortened(DumpJson(std::string(keys[key])));
}

std::string MvccHistory::ValueText(ValueId value) const {
  if (value == kUnknownValue) return "some value";
  if (report && value == kNull) return "\"\"";
  return (report && source->values().IsInt(value) ? "hash " : "") +
         source->values().ToShortText(value);
}

}  // namespace cleave
