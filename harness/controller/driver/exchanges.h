// Turns the traffic of a user's command into the operations of the history. So the gates of the
// faults, the figures of downtime and the timeline work as for any workload.
//
// Each node has one thread. Its operation `exchange` lasts from one look that has found answers of
// the node to the next one, and returns their number. After --op-timeout without any, it fails, and
// no other begins until the command turns to that node again.
#pragma once

#include <functional>
#include <memory>

#include "harness/controller/driver/store_traffic.h"
#include "harness/run/client.h"
#include "harness/run/generator.h"

namespace cleave {

class Exchanges {
 public:
  /// Thread i belongs to nodes[i]. `patience` is in nanoseconds.
  Exchanges(StoreTraffic* traffic, const std::vector<std::string>& nodes, int64_t patience);

  /// The operations go on until `over` holds. It may throw, which ends the run.
  GeneratorPtr Until(std::function<bool()> over);
  std::unique_ptr<Client> Open();
  /// What has happened until now gives no operation, because its time is not known.
  void SkipPast();

 private:
  class Operations;
  class Waiter;
  struct Thread {
    std::string node;
    StoreTraffic::Counts recorded = {};
    bool in_use = false;  // Its last operation has found answers.
  };

  StoreTraffic& traffic_;
  const int64_t patience_;
  std::vector<Thread> threads_;
  std::function<bool()> over_;
};

}  // namespace cleave
