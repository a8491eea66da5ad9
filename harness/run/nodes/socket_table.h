// The TCP sockets of a net namespace, as /proc/net/tcp and tcp6 list them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace cleave {

struct ListedSocket {
  std::string address = {};  // its own; "": all of the machine's
  uint16_t port = 0;
  std::string peer = {};  // tells one connection from another, and means nothing else
  bool listens = false, established = false;
  std::string inode = {};
};

/// Skips the lines that are no sockets, so `text` may hold both files.
std::vector<ListedSocket> ParseSocketTable(const std::string& text);

}  // namespace cleave
