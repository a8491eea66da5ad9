// The table of faults. They are healed in this order, so that the network is whole again before
// servers start.
#include "nemesis/registry.h"

#include <algorithm>
#include <csignal>

#include "harness/base/json_at.h"
#include "harness/run/clients/client_clocks.h"
#include "harness/run/faults/deletable_pod.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/exit_signs.h"
#include "nemesis/faults.h"
#include "nemesis/leaders/leader_storm.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/storm_names.h"
#include "nemesis/strikes/strike_storm.h"

namespace cleave {

// Each fault has its own file.
using FaultMaker = std::unique_ptr<Fault>();
FaultMaker MakePartition, MakeHold, MakePause, MakeProcessor, MakeOomKill, MakeShutdown,
    MakeReplace, MakePowerLoss, MakeClock, MakeDamage, MakeUpgrade, MakeAnswerLost,
    MakeRequestDelayed, MakeClientReset, MakeClientCut, MakeCommandFault;
FaultMaker MakeShortPauses, MakeDeletePod;

namespace {

// What `cleave doctor` calls the mechanisms.
constexpr const char* kPacketSockets = "packet sockets";
constexpr const char* kFuse = "FUSE";

template <Disturbance::Kind kind>
FaultInfo OfPackets(const char* name, const char* summary, std::vector<std::string> named = {}) {
  std::vector<std::string> shapes = DisturbanceShapes();
  shapes.insert(shapes.end(), named.begin(), named.end());
  const auto make = [] { return MakeDisturber(kind); };
  return {name, "network", summary, shapes, make, Strikes::kPackets, kPacketSockets, "", named};
}

template <DiskTrouble::Kind kind>
FaultInfo OfDisks(const char* name, const char* summary) {
  const auto make = [] { return MakeDiskTrouble(kind); };
  return {name, "disk", summary, NodeShapes(), make, Strikes::kNodes, kFuse};
}

FaultInfo Having(unsigned traits, FaultInfo row, Excuses excuses = Excuses::kNothing,
                 ExitSigns signs = {}) {
  row.traits = traits;
  row.excuses = excuses;
  row.exit_signs = std::move(signs);
  return row;
}

/// A correct store need not survive the loss of synced data, so no package has such a fault.
FaultInfo Losing(Excuses excuses, const ExitSigns& signs, FaultInfo row) {
  row.only_by_name = true;
  return Having(kMayLoseItsDisks | kNeedsAllMembers | kLeavesDamage, std::move(row), excuses,
                signs);
}

FaultInfo OfClients(const char* name, const char* summary, FaultMaker* make, unsigned traits = 0) {
  return Having(kSparesRunningStore | kNeedsNoMachine | traits,
                {name, "clients", summary, NodeShapes(), make, Strikes::kPackets});
}

FaultInfo PauseRow() {
  FaultInfo row = {.name = "pause",
                   .package = "process",
                   .summary = "stops all processes of nodes (SIGSTOP), later continues them",
                   .shapes = NodeShapes(),
                   .make = MakePause,
                   .only_named = {"short"},
                   .traits = kSparesRunningStore | kSilencesNodes};
  row.shapes.emplace_back("short");
  FaultInfo& stalls = AddSelectorRow(&row, "short");
  stalls.make = MakeShortPauses;
  stalls.separate = true;
  stalls.strikes = Strikes::kNothing;
  stalls.traits = kInBackground | kNeedsLocalCluster;
  return row;
}

FaultInfo StormRow() {
  FaultInfo row = {.name = kStorm,
                   .package = "network",
                   .summary = "hundreds of short faults in a row, in elections or inside requests",
                   .shapes = {kLeadersStorm, kSnapshotsStorm, kStrikesStorm},
                   .make = NewStrikeStorm,
                   .strikes = Strikes::kPackets,
                   .needs = kPacketSockets,
                   .only_named = {kLeadersStorm, kSnapshotsStorm},
                   .only_by_name = true,
                   .traits = kForcesElections | kNeedsLocalCluster | kNeedsAllMembers};
  for (const char* shape : {kLeadersStorm, kSnapshotsStorm}) {
    FaultInfo& scripted = AddSelectorRow(&row, shape);
    scripted.traits |= kEndsServers | kKillsServers | kSendsRequests;
    scripted.make = NewLeaderStorm;
  }
  AddSelectorRow(&row, kStrikesStorm).traits |= kEndsServers | kKillsServers | kStrikesRequests;
  return row;
}

}  // namespace

std::span<const FaultInfo> Faults() {
  using enum Disturbance::Kind;
  using enum DiskTrouble::Kind;
  constexpr unsigned kSafe = kSparesRunningStore;
  constexpr unsigned kKills = kEndsServers | kKillsServers;
  static const std::vector<std::string> one = {"one", "leader"};
  static const ExitSigns damaged = {kWordsOfDamage, SIGBUS};
  static const FaultInfo kFaults[] = {
      Having(kSafe | kSilencesNodes, {"partition", "network", "drops packets between nodes",
                                      PartitionShapes(), MakePartition, Strikes::kLinks}),
      Having(kSafe, OfPackets<kDelay>("delay", "packets between nodes arrive later")),
      Having(kSafe, OfPackets<kLoss>("loss", "some packets between nodes are lost")),
      Having(kSafe, OfPackets<kDuplicate>("duplicate", "some packets between nodes arrive twice")),
      Having(kSafe, OfPackets<kReorder>("reorder", "later packets between nodes overtake some")),
      Having(
          kSafe | kMayFitChecksums,
          OfPackets<kCorrupt>("corrupt", "some packets between nodes are damaged", {kUndetected}),
          Excuses::kNothing, damaged),
      Having(kSafe, OfPackets<kRate>("rate", "links between nodes are slow")),
      Having(kSafe, OfPackets<kReset>("reset", "connections between nodes break")),
      Having(kSafe, OfPackets<kFlap>("flap", "links between nodes go down and up again and again")),
      Having(kSafe | kSilencesNodes,
             {"hold", "network", "holds packets between nodes back, and releases them in order",
              PartitionShapes(), MakeHold, Strikes::kLinks, kPacketSockets}),
      StormRow(),
      PauseRow(),
      Having(kSafe,
             {"cpu", "process", "lets the processes of nodes run only for a share of the time",
              NodeShapes(), MakeProcessor}),
      Having(kSafe | kKills | kMayCrashAll,
             {"kill", "process", "kills all processes of nodes (SIGKILL), later starts them again",
              NodeShapes(), MakeKill, Strikes::kNodes, "", "crash"}),
      Having(kSafe | kKills,
             {"oom-kill", "process",
              "kills the largest process of nodes, as the kernel does without memory", NodeShapes(),
              MakeOomKill, Strikes::kNodes, "", "crash"},
             Excuses::kGivingUp, {kWordsOfKill, SIGKILL}),
      Having(kSafe | kEndsServers,
             {"shutdown", "process",
              "asks the servers of nodes to end (SIGTERM), later starts them again", NodeShapes(),
              MakeShutdown}),
      Losing(
          Excuses::kGivingUp, {"removed"},
          {"replace", "process",
           "nodes are lost with their disks, later empty machines replace them", one, MakeReplace}),
      Having(
          kKills | kMayCrashAll,
          {"power-loss", "disk",
           "nodes lose power, and what was not synced; later they start again", PowerLossShapes(),
           MakePowerLoss, Strikes::kNodes, kFuse, "crash", StrictPowerLossShapes()}),
      Having(kHealsByRestart, OfDisks<kFull>("disk-full", "the disks of nodes have no space left"),
             Excuses::kGivingUp, {kWordsOfFullDisk, SIGBUS}),
      Having(kHealsByRestart,
             OfDisks<kErrors>("disk-errors",
                              "some reads, writes and syncs of nodes end with an I/O error"),
             Excuses::kGivingUp, {kWordsOfDiskError, SIGBUS}),
      OfDisks<kSlow>("disk-slow", "the disks of nodes are slow"),
      Losing(Excuses::kEveryNode, damaged,
             OfDisks<kLies>("disk-lies",
                            "the disks of nodes say that they have synced, and have not")),
      {"clock",
       "clock",
       "sets the wall clocks of nodes wrong, later right again",
       ClockShapes(),
       MakeClock,
       Strikes::kClocks,
       "clocks of nodes",
       "",
       {kWithClients}},
      Losing(Excuses::kItsNodes, damaged,
             {"damage", "disk", "kills a node and damages one of its files, later starts it again",
              DamageShapes(), MakeDamage, Strikes::kNodes, "", "", DamageShapesBeyondQuorum()}),
      {.name = "upgrade",
       .package = "process",
       .summary = "restarts one node after the other with the options of --upgrade, later back",
       .shapes = {"one", "minority", "majority", "all", "leader", kForGood},
       .make = MakeUpgrade,
       .only_named = {kForGood},
       .only_by_name = true,
       .one_by_one = true,
       .traits = kNeedsAllMembers | kLeavesDamage},
      {.name = "delete-pod",
       .package = "process",
       .summary = "deletes the Kubernetes pods of nodes, later waits for their successors",
       .shapes = NodeShapes(),
       .make = MakeDeletePod,
       .needs = kNeedsPods,
       .only_by_name = true,
       .traits = kSafe | kEndsServers | kMayLoseItsDisks | kNeedsAllMembers | kLeavesDamage},
      OfClients("answer-lost", "requests of clients arrive, and some answers are lost",
                MakeAnswerLost),
      OfClients("request-delayed", "some requests arrive late, even after their client gave up",
                MakeRequestDelayed),
      OfClients("client-reset", "connections of clients break", MakeClientReset),
      OfClients("client-cut", "the clients of nodes cannot reach the store", MakeClientCut,
                kCutsClients),
      {.name = "command",
       .package = "process",
       .summary = "runs your --fault-inject, later --fault-heal; --fault-prove shows the effect",
       .shapes = one,
       .make = MakeCommandFault,
       .only_by_name = true,
       .traits = kSafe | kNeedsNoMachine | kMayLoseAnyDisk | kLeavesDamage,
       .excuses = Excuses::kStopping},
      CrashPointRow(),
      ErrorPointRow(),
      StallPointRow(),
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
  return FindDeclaredAction(name);
}

const FaultInfo& SelectedRow(const FaultInfo& fault, const Json& parameters) {
  for (const FaultInfo& row : fault.selectors) {
    if (!row.implied_by.empty() && parameters.contains(row.implied_by)) return row;
  }
  // A fault at points records its selector as "how".
  for (const char* key : {"how", "shape"}) {
    const std::string selector = TextAt(parameters, key);
    const auto row = std::ranges::find(fault.selectors, selector, &FaultInfo::selector);
    if (row != fault.selectors.end()) return *row;
  }
  return fault;
}

const FaultInfo* ResolveFault(std::string_view word, const Json& parameters) {
  const RequestedFault requested(word);
  const FaultInfo* const fault = FindFault(requested.fault);
  if (fault == nullptr) return nullptr;
  if (!requested.shape) return &SelectedRow(*fault, parameters);
  const Json named = {{"shape", *requested.shape}};
  return &SelectedRow(*fault, named);
}

const FaultInfo* ResolveFault(const FaultOperation& operation, const Json& parameters) {
  return ResolveFault(operation.fault, parameters);
}

FaultRows ResolveFaults(const std::vector<std::string>& words) {
  FaultRows rows;
  for (const std::string& word : words) rows.push_back(ResolveFault(word));
  return rows;
}

FaultInfo& AddSelectorRow(FaultInfo* fault, std::string selector) {
  FaultInfo row = *fault;
  row.selectors.clear();
  row.selector = std::move(selector);
  return fault->selectors.emplace_back(std::move(row));
}

bool AnyFaultHas(const std::vector<std::string>& words, unsigned any_trait) {
  return std::ranges::any_of(words, [any_trait](const std::string& word) {
    const FaultInfo* const row = ResolveFault(word);
    return row != nullptr && row->Has(any_trait);
  });
}

std::vector<std::string> FaultsToProve(std::vector<std::string> named, size_t faults_of_run) {
  const auto sharpens = [](const std::string& word) { return AnyFaultHas({word}, kOnlySharpens); };
  if (faults_of_run > 1) std::erase_if(named, sharpens);
  return named;
}

bool MayBeSeveral(const FaultInfo& fault) {
  return fault.strikes != Strikes::kPackets && !WorksOnController(fault);
}

Json StrongParameters(const FaultInfo& fault) {
  // Half of all packets or calls, because the store should still get some work done.
  static const Json kStrong = ParseJson(R"({
    "loss": {"percent": 50}, "duplicate": {"percent": 50}, "corrupt": {"percent": 50},
    "reorder": {"percent": 50, "ms": 200}, "reset": {"percent": 50}, "rate": {"kbit": 100},
    "flap": {"ms": 50}, "disk-errors": {"percent": 50}, "answer-lost": {"percent": 50},
    "request-delayed": {"percent": 50}, "client-reset": {"percent": 50},
    "disk-full": {"restart": true}})");
  return kStrong.value(fault.name, Json::object());
}

bool StrikesClients(const FaultInfo& fault) { return fault.package == "clients"; }

}  // namespace cleave
