// A run is built from one list of parts. A new part is a file in this folder, and a row in kParts.
#pragma once

#include "harness/plan/plan.h"
#include "harness/run/test.h"
#include "nemesis/actions/action.h"
#include "nemesis/disk/snapshot_signs.h"
#include "nemesis/nemesis.h"
#include "nemesis/schedules/cues.h"

namespace cleave {

class Outside;
class RemoteCluster;

/// What the parts of a run share. All of it outlives the run.
struct LiveRun {
  const Plan& plan;
  asio::io_context& io;
  const Outside& outside;
  RemoteCluster* remote;  // the machines of --cluster, or nullptr
  Nemesis& nemesis;
  ActionBoard& actions;
  Cues& cues;
  TestSetup& setup;
};

SnapshotSources SnapshotSourcesOf(const TargetInfo& target);

/// Adds its RunPart to `run.setup.parts`, if the plan asks for it.
using SetUpPart = void(const LiveRun& run);
SetUpPart SetUpMissingFaults, SetUpRepair, SetUpClientClocks, SetUpStandstillWatch, SetUpOwnSpeed;
SetUpPart SetUpMachines, SetUpRefusals, SetUpOnlineCheck, SetUpFaults, SetUpSequences,
    SetUpFirstWrite, SetUpSpareClients, SetUpAudit, SetUpWorkload, SetUpActions, SetUpRelay,
    SetUpOvertime, SetUpScene, SetUpLeaderWatch, SetUpReplicaWatch, SetUpStorms, SetUpResponses,
    SetUpLateAnswers, SetUpLastLook, SetUpBuildWatch, SetUpDriver, SetUpAssertions,
    SetUpLeaderStorm, SetUpSnapshotWatch, SetUpTestFiles, SetUpSupervisor;
SetUpPart SetUpEffects, SetUpWorkers, SetUpRoles, SetUpStrikeStorm, SetUpUndecidedRequests;
SetUpPart SetUpNodesTime, SetUpSlowStore;

/// The parts are set up in this order, and the run calls them in it. A part wraps the clients and
/// the faults of those above it.
inline constexpr SetUpPart* kParts[] = {
    SetUpMachines,
    SetUpMissingFaults,
    SetUpRefusals,  // may replace the workload, which the parts below must see
    SetUpOnlineCheck,
    SetUpFaults,
    SetUpSequences,  // replaces the faults
    SetUpFirstWrite,
    SetUpSpareClients,
    SetUpAudit,
    SetUpWorkload,  // may replace the clients; --beside tells the audit of its writes
    SetUpActions,
    SetUpRelay,
    SetUpAssertions,
    SetUpDriver,             // replaces the clients, and needs the relay and the assertions
    SetUpUndecidedRequests,  // may submit jobs, for which the workers get their time below
    SetUpEffects,
    SetUpWorkers,
    SetUpRoles,
    SetUpLateAnswers,
    SetUpLastLook,
    SetUpSnapshotWatch,
    SetUpLeaderStorm,  // finishes its round before the overtime
    SetUpOvertime,     // needs the final faults and the final workload
    SetUpScene,
    SetUpLeaderWatch,
    SetUpReplicaWatch,
    SetUpStorms,
    SetUpResponses,
    SetUpRepair,
    SetUpClientClocks,
    SetUpStandstillWatch,
    SetUpSlowStore,
    SetUpTestFiles,
    SetUpOwnSpeed,
    SetUpSupervisor,
    SetUpStrikeStorm,
    SetUpNodesTime,   // proves the time that the parts above have let pass
    SetUpBuildWatch,  // last, because the other parts may use the folder of --bin too
};

}  // namespace cleave
