// See url_route.h.
#include "harness/cluster/remote/look/url_route.h"

#include <algorithm>
#include <set>
#include <thread>
#include <tuple>

#include "harness/run/asio.h"

namespace cleave {
namespace {

using RouteEnds = std::vector<asio::ip::tcp::endpoint>;

RouteEnds EndsOfHost(const std::string& host, uint16_t port) {
  asio::io_context io;
  boost::system::error_code unknown;
  RouteEnds ends;
  for (const auto& found : asio::ip::tcp::resolver(io).resolve(host, "", unknown)) {
    ends.emplace_back(found.endpoint().address(), port);
  }
  return ends;
}

/// The route of the only machine for which `route_on` has one.
template <class RouteOn>
UrlRoute OnlyRoute(const RouteEnds& ends, const MachineInspections& inspections, RouteOn route_on) {
  std::map<size_t, UrlRoute> routes;
  for (size_t i = 0; i < inspections.size(); ++i) {
    for (const auto& end : ends) {
      std::optional<UrlRoute> route = route_on(*inspections[i], end.address().to_string());
      if (!route) continue;
      route->machine = i;
      routes.emplace(i, *route);
    }
  }
  return routes.size() == 1 ? routes.begin()->second : UrlRoute();
}

/// The machine, its port, and the peer.
using Arrivals = std::set<std::tuple<size_t, uint16_t, std::string>>;

Arrivals ArrivalsOn(const MachineInspections& inspections) {
  Arrivals arrivals;
  for (size_t i = 0; i < inspections.size(); ++i) {
    const std::vector<ListedSocket> sockets = inspections[i]->Sockets();
    std::set<uint16_t> listening;
    for (const ListedSocket& socket : sockets) {
      if (socket.listens) listening.insert(socket.port);
    }
    for (const ListedSocket& socket : sockets) {
      if (!socket.established || !listening.contains(socket.port)) continue;
      arrivals.emplace(i, socket.port, socket.peer);
    }
  }
  return arrivals;
}

Arrivals ArrivalsExcept(const Arrivals& all, const Arrivals& known) {
  Arrivals rest;
  std::ranges::set_difference(all, known, std::inserter(rest, rest.end()));
  return rest;
}

/// What arrives when a connection to `ends` is opened, and leaves when it is closed.
Arrivals NewArrivals(const RouteEnds& ends, const MachineInspections& inspections) {
  constexpr int kMostLooks = 5;  // A forward needs some round trips to reach its far end.
  const auto look_after = [&inspections](int look) {
    std::this_thread::sleep_for(std::chrono::milliseconds(25 << look));
    return ArrivalsOn(inspections);
  };
  const Arrivals before = ArrivalsOn(inspections);
  asio::io_context io;
  asio::ip::tcp::socket socket(io);
  bool connected = false;
  asio::async_connect(socket, ends, [&](const auto& error, const auto&) { connected = !error; });
  io.run_for(std::chrono::seconds(3));
  Arrivals fresh, lasting, left;
  for (int look = 0; connected && look < kMostLooks && lasting.empty(); ++look) {
    const Arrivals now = look_after(look);
    lasting = ArrivalsExcept(fresh, ArrivalsExcept(fresh, now));
    fresh = ArrivalsExcept(now, before);
  }
  socket.close();
  for (int look = 0; !lasting.empty() && look < kMostLooks && left.empty(); ++look) {
    left = ArrivalsExcept(lasting, look_after(look));
  }
  return left;
}

/// Other clients connect too, so only what happens in every round counts.
UrlRoute TraceRoute(const RouteEnds& ends, const MachineInspections& inspections) {
  constexpr size_t kRounds = 3;
  std::map<size_t, std::set<size_t>> rounds_of_machine;
  std::map<uint16_t, std::set<size_t>> rounds_of_port;
  for (size_t round = 0; round < kRounds; ++round) {
    const Arrivals fresh = NewArrivals(ends, inspections);
    if (fresh.empty()) return {};
    for (const auto& [machine, port, peer] : fresh) {
      rounds_of_machine[machine].insert(round);
      rounds_of_port[port].insert(round);
    }
  }
  const auto sometimes = [](const auto& entry) { return entry.second.size() < kRounds; };
  std::erase_if(rounds_of_machine, sometimes);
  std::erase_if(rounds_of_port, sometimes);
  UrlRoute route;
  if (rounds_of_machine.size() == 1) route.machine = rounds_of_machine.begin()->first;
  for (const auto& entry : rounds_of_port) route.ports.push_back(entry.first);
  return route;
}

}  // namespace

UrlRoute RouteTo(const std::string& host, uint16_t port, const MachineInspections& inspections) {
  using Found = std::optional<UrlRoute>;
  const RouteEnds ends = EndsOfHost(host, port);
  const auto direct = [port](bool right, const std::string& address) {
    const std::vector<uint16_t> ports(port == 0 ? 0 : 1, port);
    return right ? Found(UrlRoute{.address = address, .ports = ports}) : Found();
  };
  const auto declared = [&](const MachineInspection& inspection, const std::string& address) {
    return direct(inspection.machine().address == address, address);
  };
  const auto own = [&](const MachineInspection& inspection, const std::string& address) {
    return direct(std::ranges::contains(inspection.addresses, address), address);
  };
  const auto published = [port](const MachineInspection& inspection, const std::string& address) {
    for (const PublishedPort& each : inspection.published) {
      if (each.outer != port || (!each.address.empty() && each.address != address)) continue;
      return Found(UrlRoute{.ports = {each.inner}});
    }
    return Found();
  };
  UrlRoute route = OnlyRoute(ends, inspections, declared);
  if (!route.machine) route = OnlyRoute(ends, inspections, own);
  if (!route.machine) route = OnlyRoute(ends, inspections, published);
  return route.machine || port == 0 ? route : TraceRoute(ends, inspections);
}

}  // namespace cleave
