// The table of faults. They are healed in this order, so that the network is whole again before
// servers start.
#include "nemesis/registry.h"

#include <algorithm>

#include "nemesis/choice.h"
#include "nemesis/faults.h"

namespace cleave {
namespace {

// What `cleave doctor` calls the mechanisms.
constexpr const char* kPacketSockets = "packet sockets";
constexpr const char* kFuse = "FUSE";

std::vector<std::string> With(std::vector<std::string> shapes, const char* another) {
  shapes.emplace_back(another);
  return shapes;
}

}  // namespace

std::span<const FaultInfo> Faults() {
  static const FaultInfo kFaults[] = {
      {"partition", "network", "drops packets between nodes", PartitionShapes(), MakePartition,
       Strikes::kLinks},
      {"delay", "network", "packets between nodes arrive later", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kDelay); }, Strikes::kPackets, kPacketSockets},
      {"loss", "network", "some packets between nodes are lost", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kLoss); }, Strikes::kPackets, kPacketSockets},
      {"duplicate", "network", "some packets between nodes arrive twice", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kDuplicate); }, Strikes::kPackets, kPacketSockets},
      {"reorder", "network", "later packets between nodes overtake some", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kReorder); }, Strikes::kPackets, kPacketSockets},
      {.name = "corrupt",
       .package = "network",
       .summary = "some packets between nodes are damaged",
       .shapes = With(DisturbanceShapes(), kUndetected),
       .make = [] { return MakeDisturber(Disturbance::kCorrupt); },
       .strikes = Strikes::kPackets,
       .needs = kPacketSockets,
       .only_named = {kUndetected}},
      {"rate", "network", "links between nodes are slow", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kRate); }, Strikes::kPackets, kPacketSockets},
      {"reset", "network", "connections between nodes break", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kReset); }, Strikes::kPackets, kPacketSockets},
      {"flap", "network", "links between nodes go down and up again and again", DisturbanceShapes(),
       [] { return MakeDisturber(Disturbance::kFlap); }, Strikes::kPackets, kPacketSockets},
      {"hold", "network", "holds packets between nodes back, and releases them in order",
       PartitionShapes(), MakeHold, Strikes::kLinks, kPacketSockets},
      {"pause", "process", "stops all processes of nodes (SIGSTOP), later continues them",
       NodeShapes(), MakePause},
      {.name = "cpu",
       .package = "process",
       .summary = "lets the processes of nodes run only for a share of the time",
       .shapes = NodeShapes(),
       .make = MakeProcessor},
      {.name = "kill",
       .package = "process",
       .summary = "kills all processes of nodes (SIGKILL), later starts them again",
       .shapes = NodeShapes(),
       .make = MakeKill,
       .also_in = "crash"},
      {.name = "oom-kill",
       .package = "process",
       .summary = "kills the largest process of nodes, as the kernel does without memory",
       .shapes = NodeShapes(),
       .make = MakeOomKill,
       .also_in = "crash"},
      {"shutdown", "process", "asks the servers of nodes to end (SIGTERM), later starts them again",
       NodeShapes(), MakeShutdown},
      {.name = "replace",
       .package = "process",
       .summary = "nodes are lost with their disks, later empty machines replace them",
       .shapes = {"one", "leader"},
       .make = MakeReplace,
       .only_by_name = true},
      {.name = "power-loss",
       .package = "disk",
       .summary = "nodes lose power, and what was not synced; later they start again",
       .shapes = PowerLossShapes(),
       .make = MakePowerLoss,
       .needs = kFuse,
       .also_in = "crash",
       .only_named = StrictPowerLossShapes()},
      {"disk-full", "disk", "the disks of nodes have no space left", NodeShapes(),
       [] { return MakeDiskTrouble(DiskTrouble::kFull); }, Strikes::kNodes, kFuse},
      {"disk-errors", "disk", "some reads, writes and syncs of nodes end with an I/O error",
       NodeShapes(), [] { return MakeDiskTrouble(DiskTrouble::kErrors); }, Strikes::kNodes, kFuse},
      {"disk-slow", "disk", "the disks of nodes are slow", NodeShapes(),
       [] { return MakeDiskTrouble(DiskTrouble::kSlow); }, Strikes::kNodes, kFuse},
      {.name = "disk-lies",
       .package = "disk",
       .summary = "the disks of nodes say that they have synced, and have not",
       .shapes = NodeShapes(),
       .make = [] { return MakeDiskTrouble(DiskTrouble::kLies); },
       .needs = kFuse,
       .only_by_name = true},
      {.name = "clock",
       .package = "clock",
       .summary = "sets the wall clocks of nodes wrong, later right again",
       .shapes = ClockShapes(),
       .make = MakeClock,
       .strikes = Strikes::kClocks,
       .needs = "clocks of nodes"},
      {.name = "damage",
       .package = "disk",
       .summary = "kills a node and damages one of its files, later starts it again",
       .shapes = DamageShapes(),
       .make = MakeDamage,
       .only_named = DamageShapesBeyondQuorum(),
       .only_by_name = true},
      {.name = "upgrade",
       .package = "process",
       .summary = "restarts one node after the other with the options of --upgrade, later back",
       .shapes = NodeShapes(),
       .make = MakeUpgrade,
       .only_by_name = true,
       .one_by_one = true},
      {"answer-lost", "clients", "requests of clients arrive, and some answers are lost",
       NodeShapes(), MakeAnswerLost, Strikes::kPackets},
      {"request-delayed", "clients", "some requests arrive late, even after their client gave up",
       NodeShapes(), MakeRequestDelayed, Strikes::kPackets},
      {"client-reset", "clients", "connections of clients break", NodeShapes(), MakeClientReset,
       Strikes::kPackets},
      {"client-cut", "clients", "the clients of nodes cannot reach the store", NodeShapes(),
       MakeClientCut, Strikes::kPackets},
      {.name = "command",
       .package = "process",
       .summary = "runs your --fault-inject, later --fault-heal; --fault-prove shows the effect",
       .shapes = {"one", "leader"},
       .make = MakeCommandFault,
       .only_by_name = true},
  };
  return kFaults;
}

std::vector<std::string> UsualShapes(const FaultInfo& fault) {
  std::vector<std::string> shapes = fault.shapes;
  std::erase_if(shapes, [&](const std::string& shape) {
    return std::count(fault.only_named.begin(), fault.only_named.end(), shape) > 0;
  });
  return shapes;
}

const FaultInfo* FindFault(std::string_view name) {
  for (const FaultInfo& fault : Faults()) {
    if (fault.name == name) return &fault;
  }
  return nullptr;
}

bool MayBeSeveral(const FaultInfo& fault) {
  return fault.strikes != Strikes::kPackets && !WorksOnController(fault);
}

bool StrikesClients(const FaultInfo& fault) { return fault.package == "clients"; }

bool WorksOnController(const FaultInfo& fault) {
  return StrikesClients(fault) || fault.name == "command";
}

}  // namespace cleave
