// What a storm of strikes knows of the clients' requests.
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "harness/history/service.h"
#include "harness/run/generator.h"

namespace cleave {

/// Times are nanoseconds of the history.
class RequestWatch {
 public:
  /// Returns how long the request of a completion has taken; 0 for other events.
  int64_t Take(const Event& event) {
    if (event.type == EventType::kInvoke) {
      open_[event.process] = event.time;
      asked_.insert(event.node);
      return 0;
    }
    const auto call = open_.extract(event.process);
    const Service service = ServiceOf(event);
    answers_ += service != Service::kAway;
    served_ += event.type == EventType::kOk;
    if (call.empty()) return 0;
    const int64_t wait = event.time - call.mapped();
    if (IsService(service) && !listening_) usual_ += (wait - usual_) / 8;
    if (listening_ && wait > LongWait()) waits_ms_.push_back(wait / kMillisecond);
    return wait;
  }

  bool HasClients(const std::string& node) const { return asked_.contains(node); }
  bool AnyClients() const { return !asked_.empty(); }
  int64_t answers() const { return answers_; }
  int64_t served() const { return served_; }
  /// About how long a request takes.
  int64_t usual() const { return usual_; }

  /// From now on, it notes how long the requests wait.
  void Listen() { listening_ = true; }
  /// How many requests that began before this time are still open.
  int64_t OpenSince(int64_t time) const {
    return std::ranges::count_if(open_, [time](const auto& call) { return call.second < time; });
  }
  /// No request takes this long unless it waits for a timeout.
  int64_t LongWait() const { return std::max(4 * usual_, 30 * kMillisecond); }
  std::vector<int64_t> TakeWaitsMs() {
    listening_ = false;
    return std::exchange(waits_ms_, {});
  }

 private:
  std::map<int32_t, int64_t> open_;  // by process
  std::set<std::string> asked_;      // nodes
  std::vector<int64_t> waits_ms_;
  int64_t answers_ = 0, served_ = 0, usual_ = 0;
  bool listening_ = false;
};

}  // namespace cleave
