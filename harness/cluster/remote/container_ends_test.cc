// Tests where a container is after a restart, and which addresses faults strike. The objects have
// the form of Docker's `inspect` and of an agent's greeting.
#include "harness/cluster/remote/container_ends.h"

#include <gmock/gmock.h>

#include "harness/cluster/remote/node_addresses.h"

namespace cleave {
namespace {

using testing::ElementsAre;

Json InspectedAt(const std::string& address, const std::string& port) {
  Json container = ParseJson(R"({"State": {"Status": "running"},
    "HostConfig": {"PortBindings": {"1/tcp": [{"HostPort": ""}], "2/tcp": [{"HostPort": "22"}]}},
    "NetworkSettings": {
      "Ports": {"2/tcp": [{"HostIp": "127.0.0.1", "HostPort": "22"}], "3/tcp": null},
      "Networks": {"fixed": {"IPAddress": "10.1.0.2", "IPAMConfig": {"IPv4Address": "10.1.0.2"}},
                   "back": {"Gateway": "10.2.0.1"}}}})");
  container["NetworkSettings"]["Networks"]["back"]["IPAddress"] = address;
  container["NetworkSettings"]["Ports"]["1/tcp"][0] = {{"HostIp", "0.0.0.0"}, {"HostPort", port}};
  return container;
}

TEST(ContainerEnds, OnlyWhatTheEngineChoseMovesOrIsVacant) {
  const Json first = InspectedAt("10.2.0.2", "40001"), moved = InspectedAt("10.2.0.3", "40002");
  const Json down = ParseJson(R"({"State": {"Status": "exited"}})");
  const std::pair<NodeEnd, NodeEnd> rows[] = {{{"10.2.0.2", 1}, {"10.2.0.3", 1}},
                                              {{"localhost", 40001}, {"localhost", 40002}},
                                              {{"10.1.0.2", 1}, {"10.1.0.2", 1}},
                                              {{"localhost", 22}, {"localhost", 22}},
                                              {{"10.2.0.3", 1}, {"10.2.0.3", 1}}};
  for (const auto& [before, after] : rows) {
    EXPECT_EQ(EndOfContainer(first, first, before), before) << before.host;
    EXPECT_EQ(EndOfContainer(first, moved, before), after) << before.host;
    EXPECT_EQ(EndOfContainer(first, down, before).vacant, before != after) << before.host;
  }
}

TEST(ContainerEnds, PeersReachAPublishedPortAtEveryAddressOfTheHostButLoopback) {
  EXPECT_EQ(DumpJson(ForwardsOfContainer(InspectedAt("10.2.0.2", "40001"), {"10.9.0.1"})),
            R"([["10.9.0.1",40001],["10.2.0.1",40001]])");
}

Json GreetingWith(const std::string& front, const std::string& back) {
  Json greeting = {{"listening", Json::array({Json::array({back, 7})})}};
  greeting["addresses"] = Json::array({front, back, "10.2.0.99", "fd02::2"});
  greeting["interfaces"]["eth0"] = Json::array({front});
  greeting["interfaces"]["eth1"] = Json::array({back, "10.2.0.99", "fd02::2"});
  return greeting;
}

TEST(NodeAddresses, ClientsGoWhereTheStoreListensAndFaultsStrikeAllOfAContainer) {
  Machine container = {.container = "c", .running = ParseJson(R"({"serves": [{"port": 7}]})")};
  TakeAddresses(GreetingWith("10.1.0.2", "10.2.0.2"), &container);
  EXPECT_THAT(container.addresses, ElementsAre("10.2.0.2", "10.1.0.2", "10.2.0.99", "fd02::2"));
}

TEST(NodeAddresses, OfAHostFaultsStrikeOnlyIpv6BesideItsAddressUnlessThatIsAWayIn) {
  Machine host = {.address = "10.2.0.2"};
  TakeAddresses(GreetingWith("10.1.0.2", "10.2.0.2"), &host);
  EXPECT_THAT(host.addresses, ElementsAre("10.2.0.2", "fd02::2"));
  SpareSharedAddresses({&host}, {"fd02::2"});
  EXPECT_THAT(host.addresses, ElementsAre("10.2.0.2"));
}

TEST(NodeAddresses, ARestartedContainerStaysInItsNetworkAndTakesTheAddressesOfOneThatIsDown) {
  Machine moved = {.container = "a", .address = "10.2.0.3"};
  Machine down = {.addresses = {"10.2.0.2", "10.1.0.7"}}, third = {.addresses = {"10.2.0.4"}};
  TakeNewAddresses(GreetingWith("10.1.0.2", "10.2.0.2"), &moved, {&moved, &down, &third});
  EXPECT_EQ(moved.address, "10.2.0.2");
  EXPECT_EQ(moved.addresses.size(), 4U);
  EXPECT_THAT(down.addresses, ElementsAre());
  EXPECT_THAT(third.addresses, ElementsAre("10.2.0.4"));
}

}  // namespace
}  // namespace cleave
