// Sends the requests of a file again, for --requests.
//
// Requests with times are sent beside the faults, and a busy machine can change their order.
// Requests with steps take turns with the faults, so the order is the same on every machine.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "harness/run/generator.h"
#include "workloads/own/api/requests.h"

namespace cleave {

class RequestReplay : public Generator, public std::enable_shared_from_this<RequestReplay> {
 public:
  RequestReplay(const ApiRequests& requests, int threads);

  /// Returns the run's generator of faults, which then waits for the steps. The replay lasts until
  /// the faults have had their time. `faults` may be nullptr.
  GeneratorPtr Beside(GeneratorPtr faults);
  Step Next(const Context& context, const GeneratorPtr& self) const override;
  /// Hears each event of a client.
  void Take(const Event& event);

 private:
  class FaultsInTurn;
  /// The requests of one scope and one client. The first stays until the store may have got it.
  struct Lane {
    std::deque<ApiRequest> left;
    int32_t thread = 0;
    int attempts = 0, misses = 0;
    int64_t paused_until = 0;
  };

  bool HasTurn(const Lane& lane) const { return !lane.left.empty() && lane.left[0].step <= step_; }
  bool StepIsOver() const;
  void TakeInSteps(const Event& event, Lane* lane);
  void TakeByTime(const Event& event, Lane* lane) const;

  std::vector<Lane> lanes_;
  const int threads_;
  const size_t listed_;
  bool in_steps_ = false, has_faults_ = false, faults_over_ = false;
  int step_ = 1;
  std::optional<int64_t> last_progress_;
  mutable std::optional<int64_t> begin_;
  mutable std::map<int32_t, size_t> offered_;  // the lane of each thread's latest request
};

}  // namespace cleave
