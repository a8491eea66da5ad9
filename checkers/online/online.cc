// The table of online checkers; see online.h.
#include "checkers/online/online.h"

#include "checkers/counter/online_counter.h"
#include "checkers/initial_value.h"
#include "checkers/lock/online_lock.h"
#include "checkers/promise.h"
#include "checkers/queue/online_queue.h"
#include "checkers/register/online_register.h"
#include "checkers/set/online_set.h"
#include "checkers/transactions/lists/online_append.h"

namespace cleave {
namespace {

using Made = std::unique_ptr<OnlineChecker>;

template <class Object>
Made ForEachKey(Object fresh) {
  return std::make_unique<OnlineKeys<Object>>(std::move(fresh));
}

/// The online form forgets an element that came out, so it cannot recognise a redelivery.
Made OnlineQueueInAnyOrder(const CheckOptions& options) {
  return AllowsDuplicates(options.consistency_models) ? nullptr : ForEachKey(OnlineQueue(false));
}

struct OnlineRow {
  const char* checker;
  Made (*make)(const CheckOptions& options);
};

const OnlineRow kOnline[] = {
    {"linearizable",
     [](const CheckOptions& o) {
       return ForEachKey(OnlineRegister(TokenOf(ParseJson(o.initial))));
     }},
    {"set",
     [](const CheckOptions& o) {
       return ForbidsStaleReads(o.consistency_models) ? ForEachKey(OnlineSet()) : nullptr;
     }},
    {"append", [](const CheckOptions& o) { return MakeOnlineAppend(o); }},
    {"counter", [](const CheckOptions& o) { return ForEachKey(OnlineCounter(InitialCount(o))); }},
    {"queue", OnlineQueueInAnyOrder},
    {"total-queue", OnlineQueueInAnyOrder},
    {"fifo-queue", [](const CheckOptions&) { return ForEachKey(OnlineQueue(true)); }},
    {"lock", [](const CheckOptions&) { return ForEachKey(OnlineTwoHolders()); }},
    {"mutex", [](const CheckOptions&) { return ForEachKey(OnlineLock(1)); }},
    {"owner-mutex", [](const CheckOptions&) { return ForEachKey(OnlineLock(1)); }},
    {"semaphore", [](const CheckOptions& o) { return ForEachKey(OnlineLock(o.permits)); }},
};

}  // namespace

std::unique_ptr<OnlineChecker> MakeOnlineChecker(std::string_view checker,
                                                 const CheckOptions& options) {
  const CheckerInfo* const info = FindChecker(checker);
  for (const OnlineRow& row : kOnline) {
    if (info != nullptr && row.checker == std::string_view(info->name)) return row.make(options);
  }
  return nullptr;
}

std::vector<std::string> OnlineCheckerNames() {
  std::vector<std::string> names;
  for (const OnlineRow& row : kOnline) names.emplace_back(row.checker);
  return names;
}

}  // namespace cleave
