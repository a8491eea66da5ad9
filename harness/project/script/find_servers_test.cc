// Which of the programs that listen are servers.
#include "harness/project/script/find_servers.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

using testing::ElementsAre;

class FindServersTest : public testing::Test {
 protected:
  /// Ports above 30,000 are random.
  int Listen(int parent, const char* executable, const std::vector<int>& ports) {
    const int program = static_cast<int>(seen_.programs.size());
    seen_.programs.emplace_back(SeenProgram{parent}).executable = executable;
    for (const int port : ports) {
      listeners_.push_back({program, port, 100 + program});
      if (port < 30'000) seen_.chosen_ports.insert(port);
    }
    return program;
  }

  std::vector<std::set<int>> Ports(const std::vector<int>& wanted, bool has_all) const {
    std::vector<std::set<int>> ports;
    for (const SeenServer& server : FindServers(seen_, listeners_, wanted, has_all).servers)
      ports.push_back(server.ports);
    return ports;
  }

  SeenStart seen_ = {{{-1}}};
  std::vector<Listener> listeners_;
};

TEST_F(FindServersTest, ARandomPortMakesAServerOnlyIfAnotherServerCallsIt) {
  const int tool = Listen(0, "gradle", {}), daemon = Listen(tool, "java", {40651});
  const int server = Listen(0, "java", {9001, 38849});
  seen_.programs[tool].called = {40651};
  EXPECT_THAT(Ports({9001}, true), ElementsAre(ElementsAre(9001, 38849)));
  EXPECT_THAT(FindServers(seen_, listeners_, {9001}, true).daemons, ElementsAre(daemon));
  seen_.programs[server].called = {40651};
  EXPECT_THAT(Ports({9001}, true), ElementsAre(ElementsAre(40651), ElementsAre(9001, 38849)));
}

TEST_F(FindServersTest, ADaemonThatRunsTheServerIsNoPartOfIt) {
  Listen(Listen(0, "java", {40651}), "java", {9001});
  EXPECT_THAT(Ports({9001}, false), ElementsAre(ElementsAre(9001)));
}

TEST_F(FindServersTest, TheChildrenOfALauncherAreTheServers) {
  const int launcher = Listen(0, "goreman", {8555});
  Listen(launcher, "kv", {9001});
  EXPECT_TRUE(FindServers(seen_, listeners_, {9001}, false).may_be_launcher);
  Listen(launcher, "kv", {9002});
  EXPECT_THAT(Ports({9001}, false), ElementsAre(ElementsAre(9001), ElementsAre(9002)));
  EXPECT_THAT(Ports({9001, 9002}, true), ElementsAre(ElementsAre(9001), ElementsAre(9002)));
  // A file that takes them for one node keeps its meaning.
  EXPECT_THAT(Ports({9001}, true), ElementsAre(ElementsAre(8555, 9001, 9002)));
}

TEST_F(FindServersTest, AServerKeepsItsHelpers) {
  const int server = Listen(0, "kv", {9001});
  Listen(server, "worker", {9101});
  Listen(server, "worker", {9102});
  EXPECT_THAT(Ports({9001}, false), ElementsAre(ElementsAre(9001, 9101, 9102)));
}

}  // namespace
}  // namespace cleave
