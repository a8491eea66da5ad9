// Target::Access for a store that needs no login.
#pragma once

#include "harness/base/format.h"
#include "harness/record/logins/store_url.h"
#include "harness/run/cluster.h"

namespace cleave {

inline std::map<std::string, std::string> AccessByUrl(const Node& node, const std::string& scheme,
                                                      uint16_t port) {
  return {{"HOST", node.address()},
          {"PORT", std::to_string(port)},
          {"URL", Format("{}://{}", scheme, HostAndPort(node.address(), port))},
          {"DATA", node.data_directory()}};
}

}  // namespace cleave
