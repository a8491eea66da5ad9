// Mounts a file with the names of all nodes over /etc/hosts, in the controller's mount namespace.
// Every node gets a copy of that namespace, and so sees later changes of the file.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

class HostsFile {
 public:
  struct Host {
    std::string name;
    std::vector<std::string> addresses;
    size_t room = 0;  // bytes that its lines take in the file
  };

  /// The first name of an address is its canonical one.
  HostsFile(const std::filesystem::path& path, std::vector<Host> hosts);
  ~HostsFile();
  HostsFile(const HostsFile&) = delete;
  HostsFile& operator=(const HostsFile&) = delete;

  void Set(const std::string& name, const std::vector<std::string>& addresses);

 private:
  void Write();

  std::vector<Host> hosts_;
  ScopedFd file_;
};

}  // namespace cleave
