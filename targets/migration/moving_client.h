// The clients of a migration. They write to the source, stop for the cutover, and go on at the
// destination. No workload notices.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "harness/run/client.h"

namespace cleave {

/// Where clients work now. The procedure changes it, and the clients obey.
struct Traffic {
  enum class Place { kSource, kNowhere, kDestination };
  Place place = Place::kSource;
  int open = 0;              // writes that have been sent and not been answered
  bool unanswered = false;   // clients have given up a write on which an application may still work
  bool source_gone = false;  // it died, and a backup replaces it
};

/// Opens the connections of one client, each when it is needed first.
struct MovingClientOptions {
  std::function<std::unique_ptr<Client>()> source, destination;
  /// The application that writes to both stores. Empty: clients write to the stores.
  std::function<std::unique_ptr<Client>()> application;
  std::string destination_node;
  /// How long an application may work on a write that nobody waits for, once all faults are healed.
  std::chrono::milliseconds rest{5000};
};

/// A client of the data type "rows" (see workloads/types/rows.h).
std::unique_ptr<Client> MakeMovingClient(std::shared_ptr<Traffic> traffic,
                                         MovingClientOptions options);

}  // namespace cleave
