// See greeting.h.
#include "harness/cluster/remote/agent/greeting.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include <thread>

#include "harness/base/format.h"
#include "harness/base/version.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/agent/store_identity.h"
#include "harness/run/nodes/socket_table.h"

namespace cleave {
namespace {

Json AddressesByInterface() {
  Json interfaces = Json::object();
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return interfaces;
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP)
      continue;
    char text[INET6_ADDRSTRLEN] = {};
    if (each->ifa_addr->sa_family == AF_INET) {
      const in_addr& address = reinterpret_cast<sockaddr_in*>(each->ifa_addr)->sin_addr;
      inet_ntop(AF_INET, &address, text, sizeof text);
    } else if (each->ifa_addr->sa_family == AF_INET6) {
      const in6_addr& address = reinterpret_cast<sockaddr_in6*>(each->ifa_addr)->sin6_addr;
      inet_ntop(AF_INET6, &address, text, sizeof text);
    }
    if (text[0] != 0) interfaces[each->ifa_name].push_back(text);
  }
  freeifaddrs(all);
  return interfaces;
}

Json ListeningEnds() {
  Json ends = Json::array();
  const std::string table = ProcessFile(getpid(), "net/tcp") + ProcessFile(getpid(), "net/tcp6");
  for (const ListedSocket& socket : ParseSocketTable(table)) {
    if (socket.listens) ends.push_back(Json::array({socket.address, socket.port}));
  }
  return ends;
}

}  // namespace

std::vector<std::string> OuterAddresses() {
  std::vector<std::string> addresses;
  for (const Json& interface : AddressesByInterface()) {
    for (const Json& address : interface) addresses.push_back(address.get<std::string>());
  }
  std::erase_if(addresses, [](const std::string& text) { return text.starts_with("fe80:"); });
  return addresses;
}

Json AgentGreeting() {
  utsname machine = {};
  uname(&machine);
  struct sysinfo info = {};
  sysinfo(&info);
  const Json facts = {{"hostname", machine.nodename},
                      {"kernel", Format("{} {}", machine.sysname, machine.release)},
                      {"architecture", machine.machine},
                      {"cores", std::thread::hardware_concurrency()},
                      {"memory", static_cast<uint64_t>(info.totalram) * info.mem_unit},
                      {"uid", geteuid()}};
  return {{"protocol", kAgentProtocol},
          {"version", CleaveVersion()},
          {"facts", facts},
          {"addresses", OuterAddresses()},
          {"interfaces", AddressesByInterface()},
          {"listening", ListeningEnds()}};
}

}  // namespace cleave
