// The nodes of a store that Cleave reaches only as a client. They need no namespaces and no
// privileges. They always count as running, and nothing can be done to them.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

/// One node for each host of the URLs. Its address is that host, so it may be a name.
std::unique_ptr<Cluster> MakeConnectedCluster(const std::string& urls,
                                              const std::filesystem::path& run);

/// While it lives, the child of RunInChild gets SIGQUIT and not SIGKILL if its caller is killed.
/// A test then removes its data from the store. The destructor ends such a child.
class OutliveCaller {
 public:
  OutliveCaller();
  ~OutliveCaller();
  OutliveCaller(const OutliveCaller&) = delete;
  OutliveCaller& operator=(const OutliveCaller&) = delete;

 private:
  const int caller_;
};

}  // namespace cleave
