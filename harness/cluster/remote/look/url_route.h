// Finds the machine that a URL leads to: by its address, by a container's published port, or by
// watching where connections arrive, which also sees through tunnels and port forwards.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/cluster/remote/look/machine_inspection.h"

namespace cleave {

struct UrlRoute {
  std::optional<size_t> machine = {};  // not set: unknown, or several
  std::string address = {};            // at which connections arrive there; "": unknown
  std::vector<uint16_t> ports = {};    // the same; several if a proxy runs beside the store
};

/// May open three connections to the host, one after the other, and sends nothing on them.
/// `port` 0: only addresses are compared.
UrlRoute RouteTo(const std::string& host, uint16_t port, const MachineInspections& inspections);

}  // namespace cleave
