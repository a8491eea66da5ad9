// Makes a clock for the client programs of each node.
#include "harness/run/clients/client_clocks.h"

#include "harness/cluster/clock/node_clock.h"
#include "harness/controller/parts/parts.h"
#include "harness/plan/plan_clocks.h"

namespace cleave {
namespace {

class ClientClocksPart : public RunPart, public ClientClocks {
 public:
  explicit ClientClocksPart(const TestSetup& setup) {
    for (const auto& node : setup.cluster.nodes()) {
      const std::filesystem::path file = ClientClockIn(canonical(HomeOfNodes(*node)), node->name());
      create_directories(file.parent_path());
      clocks_.try_emplace(node->name(), file);
    }
  }

  void Set(const std::string& node, const ClockShift& shift) override {
    clocks_.at(node).Set(shift);
  }

  int Readers(const std::string& node) const override {
    int readers = 0;
    for (const auto& process : std::filesystem::directory_iterator("/proc")) {
      const pid_t pid = atoi(process.path().filename().c_str());
      readers += pid > 0 && clocks_.at(node).IsSeenBy(pid);
    }
    return readers;
  }

 private:
  std::map<std::string, NodeClock> clocks_;
};

}  // namespace

void SetUpClientClocks(const LiveRun& run) {
  if (!HasClientClocks(run.plan)) return;
  const auto clocks = std::make_shared<ClientClocksPart>(run.setup);
  run.nemesis.context().client_clocks = clocks.get();
  run.setup.parts.push_back(clocks);
}

}  // namespace cleave
