// See socket_table.h.
#include "harness/run/nodes/socket_table.h"

#include <arpa/inet.h>

#include <cstdlib>
#include <sstream>

#include "harness/base/split.h"

namespace cleave {
namespace {

/// The kernel prints each 32 bits of an address as a number.
std::string AddressOfHex(const std::string& hex) {
  uint32_t words[4] = {};
  for (size_t i = 0; i < 4 && 8 * i < hex.size(); ++i) {
    words[i] = std::strtoul(hex.substr(8 * i, 8).c_str(), nullptr, 16);
  }
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(hex.size() > 8 ? AF_INET6 : AF_INET, words, text, sizeof text);
  std::string address = text;
  if (address.starts_with("::ffff:")) address.erase(0, address.rfind(':') + 1);
  return address == "::" || address == "0.0.0.0" ? "" : address;
}

}  // namespace

std::vector<ListedSocket> ParseSocketTable(const std::string& text) {
  std::vector<ListedSocket> sockets;
  for (const std::string& line : SplitLines(text)) {
    std::istringstream fields(line);
    std::string own, state, skipped;
    ListedSocket socket;
    fields >> skipped >> own >> socket.peer >> state;
    for (int i = 0; i < 5; ++i) fields >> skipped;
    const size_t colon = own.find(':');
    if (!(fields >> socket.inode) || colon == std::string::npos) continue;
    socket.address = AddressOfHex(own.substr(0, colon));
    socket.port = static_cast<uint16_t>(std::strtoul(own.c_str() + colon + 1, nullptr, 16));
    socket.listens = state == "0A";
    socket.established = state == "01";
    // Docker answers names there in every container.
    if (socket.address != "127.0.0.11" || socket.port < 32768) sockets.push_back(socket);
  }
  return sockets;
}

}  // namespace cleave
