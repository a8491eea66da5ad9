// See node_addresses.h.
#include "harness/cluster/remote/node_addresses.h"

#include <algorithm>
#include <bit>
#include <map>
#include <sstream>
#include <tuple>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/words.h"
#include "harness/cluster/network/ip_address.h"
#include "harness/run/asio.h"

namespace cleave {
namespace {

bool IsIpv6Text(const std::string& text) { return text.contains(':'); }

/// -1 for two families.
int CommonBits(const std::string& one, const std::string& other) {
  const std::string a = IpAddress::Parse(one).bytes, b = IpAddress::Parse(other).bytes;
  if (a.size() != b.size()) return -1;
  const size_t same = std::ranges::mismatch(a, b).in1 - a.begin();
  const int rest = same < a.size() ? std::countl_zero(static_cast<uint8_t>(a[same] ^ b[same])) : 0;
  return static_cast<int>(8 * same) + rest;
}

bool StoreListensAt(const std::string& address, const Machine& machine, const Json& greeting) {
  Json wanted = machine.running.value("serves", Json::array());
  if (machine.running.contains("port")) wanted = Json::array({machine.running});
  for (const Json& socket : greeting.at("listening")) {
    for (const Json& each : wanted) {
      if (socket[1] == each.at("port") && (socket[0] == "" || socket[0] == address)) return true;
    }
  }
  return false;
}

/// Faults strike all addresses, so only the clients matter: the store should listen there, and the
/// controller should be in that network, as it is not in one of the driver macvlan.
std::string BestForClients(const std::vector<std::string>& own, const Machine& machine,
                           const Json& greeting) {
  constexpr int kBitsOfNetwork = 16;  // the largest that engines choose
  return *std::ranges::max_element(own, {}, [&](const std::string& address) {
    const std::string source = SourceTowards(address);
    return std::tuple(StoreListensAt(address, machine, greeting),
                      !source.empty() && CommonBits(source, address) >= kBitsOfNetwork,
                      !IsIpv6Text(address));
  });
}

/// The address at which ssh came in, or else the machine's only one, with IPv4 before IPv6.
std::string MainAddress(const Machine& machine, const Json& greeting) {
  std::vector<std::string> own = greeting.at("addresses");
  std::string skipped, ssh;
  std::istringstream(greeting.value("ssh", "")) >> skipped >> skipped >> ssh;
  if (std::ranges::contains(own, ssh)) return ssh;
  if (!own.empty() && !machine.container.empty() && !machine.running.is_null()) {
    std::ranges::sort(own);
    return BestForClients(own, machine, greeting);
  }
  if (!std::ranges::all_of(own, IsIpv6Text)) std::erase_if(own, IsIpv6Text);
  if (own.size() == 1) return own[0];
  throw std::runtime_error(Format("{} needs an \"address\" in the cluster file: it has {}",
                                  machine.Title(), own.empty() ? "only loopback" : Join(own)));
}

/// A host's other interfaces may carry its storage or its management, and its further IPv4
/// addresses may float between hosts. So faults strike only the other family beside the main one.
std::vector<std::string> StruckAddresses(const Machine& machine, const Json& greeting) {
  std::vector<std::string> struck = {machine.address};
  const bool all = !machine.container.empty();
  for (const Json& interface : greeting.at("interfaces")) {
    const auto own = interface.get<std::vector<std::string>>();
    if (!all && !std::ranges::contains(own, machine.address)) continue;
    for (const std::string& address : own) {
      if (address == machine.address) continue;
      if (all || IsIpv6Text(address) || IsIpv6Text(machine.address)) struck.push_back(address);
    }
  }
  return struck;
}

}  // namespace

std::string SourceTowards(const std::string& address) {
  asio::ip::tcp::endpoint end(asio::ip::make_address(address), 9);
  const ScopedFd udp(socket(end.protocol().family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  auto size = static_cast<socklen_t>(end.size());
  const bool routed =
      connect(udp.get(), end.data(), size) == 0 && getsockname(udp.get(), end.data(), &size) == 0;
  return routed ? end.address().to_string() : "";
}

void TakeAddresses(const Json& greeting, Machine* machine) {
  if (machine->address.empty()) machine->address = MainAddress(*machine, greeting);
  const std::vector<std::string> own = greeting.at("addresses");
  // With a wrong address, the clients would write to a stranger, and faults would cut nothing.
  if (!std::ranges::contains(own, machine->address) &&
      !asio::ip::make_address(machine->address).is_loopback()) {
    throw std::runtime_error(Format("{} does not have the address {}, but {}", machine->Title(),
                                    machine->address, own.empty() ? "only loopback" : Join(own)));
  }
  machine->addresses = StruckAddresses(*machine, greeting);
}

void TakeNewAddresses(const Json& greeting, Machine* machine, const std::vector<Machine*>& others) {
  const std::vector<std::string> own = greeting.at("addresses");
  const std::string old = machine->address;
  if (!own.empty() && !asio::ip::make_address(old).is_loopback()) {
    machine->address = *std::ranges::max_element(
        own, {}, [&old](const std::string& address) { return CommonBits(old, address); });
  }
  TakeAddresses(greeting, machine);
  for (Machine* other : others) {
    for (const std::string& address : machine->addresses) {
      if (other == machine || std::erase(other->addresses, address) == 0) continue;
      // Only a link-local address can be shared by two that run.
      if (!address.starts_with("fe80:")) other->addresses.clear();
    }
  }
}

void SpareSharedAddresses(const std::vector<Machine*>& machines,
                          const std::vector<std::string>& spared) {
  std::map<std::string, int> owners;
  for (const std::string& address : spared) ++owners[address];
  for (const Machine* machine : machines) {
    for (const std::string& address : machine->addresses) ++owners[address];
  }
  for (Machine* machine : machines) {
    std::erase_if(machine->addresses, [&](const std::string& address) {
      return address != machine->address && owners[address] > 1;
    });
  }
}

}  // namespace cleave
