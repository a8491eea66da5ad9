// What a search does first, and why. Choices that this file does not name take equal turns. Each
// list begins with a cheap value, because a short search of a large store makes few runs. Add a
// preference only with a reason or a measurement: see harness/tools/measure/mutants.py.
#include "harness/commands/explore/kinds.h"

#include <algorithm>

#include "nemesis/points/point_fault.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/registry.h"

namespace cleave {

const SearchPreferences& PreferencesOfSearch() {
  static const SearchPreferences preferences = {
      // A storm of leaders finds the most bugs of consensus, and its long runs get about
      // half of the time. A store that cannot have it gets only strikes. Each sequence has
      // shown bugs of real stores. Crash points come next, because a store has dozens, and each
      // takes a restart. A store without a leader gets most of its strikes out of turn.
      .kinds = {kLeadersKind,    kAimedWritesKind, kWrittenKind,     kSnapshotsKind,
                kLeadersKind,    kStrikesKind,     kLeadersKind,     kPointsKind,
                kSnapshotsKind,  kWrittenKind,     kLeadersKind,     kMaintenanceKind,
                kStrikesKind,    kWrittenKind,     kLargeValuesKind, kLeadersKind,
                kRequestsKind,   kSnapshotsKind,   kPointsKind,      kWrittenKind,
                kLeadersKind,    kRandomKind,      kStrikesKind,     kPointsKind,
                kCalmKind,       kLeadersKind,     kRecoveryKind,    kLateRequestsKind,
                kLastReplicaKind},
      // Six take a few seconds each, and show whether a store keeps its basic promises. They fill
      // the first run, because a short search may have no second. Two reach code that short
      // searches of etcd otherwise miss: receiving a snapshot, and repairing a log. Three strike
      // where no other replica repairs the damage. Then each other sequence runs once, and last of
      // all those that ask for more load or nodes.
      .first_sequences = {"blackout", "crash-all", "isolate-leader", "pause-leader", "lease-clock",
                          "voter-restarts", "snapshot-then-crash", "torn-writes",
                          "crash-on-full-disks", "leader-returns-last", "unreadable-at-start"},
      // Most bugs show within seconds under the right options, so early runs try many options.
      // Later runs are longer, and lose less time to their start and their audit.
      .early_runs = 30,
      .early_seconds = 600,
      .early = {.seconds = 5,
                .seconds_at_points = 7,
                .most_seconds = 10,
                .work_per_overhead = 0.5,
                .sequences = 6,
                .seconds_of_strikes = 20,
                .share_of_strikes = 0.75,
                .rounds = 40},
      .late = {.seconds = 10,
               .seconds_at_points = 24,
               .most_seconds = 75,
               .work_per_overhead = 3,
               .sequences = 6,
               .seconds_of_strikes = 40,
               .share_of_strikes = 0.4,
               .rounds = 100},
      // Each opens a window that cuts and crashes alone leave shut.
      .companions = {"disk-slow:all", "clock:backwards", "pause:short", "disk-errors:one"},
      // Both take the power while slow disks are behind.
      .sequences_of_late_sync = {"leader-returns-last", "torn-writes"},
      // A slow run takes the time of four others.
      .rhythms = {"usual", "fast", "usual", "usual", "fast", "usual", "usual", "usual", "slow"},
      // The clients of `api` are processes in Python, which take the processor from the store.
      .beside = {"none", "none", "none", kApiWorkload},
      // A target that names a workload or a fault knows where its difficulties lie.
      .declared_weight = 10,
      // Such a workload gets its turn when those that suit the run keep failing.
      .unsuited_weight = 0.02,
      .usual_per_rare_variant = 8};
  return preferences;
}

const RunKind& RunKindNamed(const std::string& name) {
  using enum WorkloadClass;
  using enum Thresholds;
  // A run with crashes needs a workload in which no write hides the loss of another, and thresholds
  // that the store reaches all the time. But frequent snapshots can also hide a bug of the log.
  // Stalls open races between threads, but leave the store fewer elections and restarts.
  static const std::vector<RunKind> kinds = {
      // The user has given the faults and their order.
      {.name = "",
       .workloads = {kAnyModel, kAnyModel, kApi},
       .thresholds = {kVaried},
       .nodes = {3, 5, 3, 1, 4},
       .rates = {100, 300, 100, 1000},
       .clients = {10, 5, 20},
       .timeouts = {"2s", "500ms"},
       .loads = {kSteadyLoad, kSteadyLoad, kSteadyLoad, kBallastLoad, kBurstLoad}},
      // These two send their own requests. The clients only make the final reads. The first storm
      // of a search is alone, so that the usual bugs get the simplest story.
      {.name = kLeadersKind,
       .workloads = {},
       .thresholds = {kVaried, kSmall},
       .nodes = {3, 3, 3, 3, 3, 3, 3, 5, 5, 4},
       .rates = {300},
       .clients = {20},
       .timeouts = {"2s"},
       .companions =
           {{}, {"disk-slow:all", "clock:backwards"}, {"pause:short", "disk-errors:one"}, {}}},
      {.name = kSnapshotsKind,
       .workloads = {},
       .thresholds = {kSmall},
       .nodes = {3},
       .rates = {300},
       .clients = {20},
       .timeouts = {"2s"},
       .companions = {{"pause:short"}, {}}},
      // A fault inside a request does harm only if a rival wants the same key, through another
      // node. The clients are patient, because the store's own timeouts must come first.
      {.name = kStrikesKind,
       .workloads = {kContended, kContended, kContended, kAnyModel},
       .thresholds = {kVaried},
       .nodes = {3, 3, 3, 5},
       .rates = {1000, 300},
       .clients = {20},
       .timeouts = {"2s"},
       .stalls = {false, true},
       .keys = {3, 6},
       // Transactions on hot keys abort or wait for locks, so few would be amid their commit.
       .keys_of_transactions = {192, 192, 96, 192, 48},
       .clients_of_transactions = {30}},
      // A sequence names the options that it needs beside these.
      {.name = kWrittenKind,
       .workloads = {kKeepsWrites, kKeepsWrites, kAnyModel},
       .thresholds = {kVaried, kSmall},
       .nodes = {3, 3, 3, 3, 5},
       .rates = {100, 100, 100, 300},
       .clients = {10, 5},
       .timeouts = {"2s", "500ms", "500ms"},
       .loads = {kSteadyLoad, kSteadyLoad, kSteadyLoad, kSteadyLoad, kBurstLoad, kBallastLoad}},
      // On a single node no other one makes up for a loss, and every strike tests the recovery. An
      // idle store shows the damage that its next write would repair. Only a transaction can be
      // torn between its parts.
      {.name = kPointsKind,
       .workloads = {kTransactions, kKeepsWrites, kTransactions, kApi},
       .thresholds = {kSmall, kSmall, kVaried},
       .nodes = {1, 3, 1},
       .rates = {100, 300, 30},
       .clients = {5, 10},
       .timeouts = {"2s"},
       .loads = {kSteadyLoad, kSteadyLoad, kSteadyLoad, kSteadyLoad, kIdleLoad},
       .faults = {kCrashPoint, kCrashPoint, kCrashPoint, kErrorPoint, kCrashPoint, kStallPoint}},
      // Few power losses tear a transaction at a harmful place, and only a later start shows it.
      {.name = kRecoveryKind,
       .workloads = {kTransactions},
       .thresholds = {kVaried},
       .nodes = {1},
       .rates = {100, 300},
       .clients = {5, 10},
       .timeouts = {"2s"}},
      // Hand-written journals and protocols often have buffers of 4 or 64 KiB. The rate is low, so
      // that the size is tested, and not the throughput.
      {.name = kLargeValuesKind,
       .workloads = {kAnyModel},
       .thresholds = {kVaried, kSmall},
       .nodes = {3},
       .rates = {30},
       .clients = {5},
       .timeouts = {"2s"},
       .value_sizes = {70'000, 5000}},
      // A slow disk stretches an admin operation, so that writes and crashes fall into it.
      {.name = kMaintenanceKind,
       .workloads = {kKeepsWrites, kKeepsWrites, kApi},
       .thresholds = {kSmall, kVaried},
       .nodes = {1, 3},
       .rates = {100, 30},
       .clients = {5},
       .timeouts = {"2s"},
       .loads = {kSteadyLoad, kSteadyLoad, kIdleLoad, kBallastLoad},
       .slow_disk = 0.5},
      // Clients pile up on a shard that is stuck, so there are many, and they give up soon. Only a
      // read of a contended key shows that two groups serve it.
      {.name = kMovesKind,
       .workloads = {kQuick, kQuick, kAnyModel},
       .thresholds = {kVaried, kSmall},
       .nodes = {3, 5},
       .rates = {300},
       .clients = {20},
       .timeouts = {"500ms"}},
      // Without a leader, a later write or read repairs most damage. So these aim at single writes.
      {.name = kAimedWritesKind,
       .workloads = {},
       .thresholds = {kVaried},
       .nodes = {3},
       .rates = {30, 100},
       .clients = {5},
       .timeouts = {"2s"}},
      {.name = kLastReplicaKind,
       .workloads = {},
       .thresholds = {kVaried},
       .nodes = {3},
       .rates = {100},
       .clients = {5},
       .timeouts = {"2s"},
       .workload = "log"},
      // A client that gives up sends nothing again.
      {.name = kLateRequestsKind,
       .workloads = {},
       .thresholds = {kVaried},
       .nodes = {3},
       .rates = {100},
       .clients = {20},
       .timeouts = {},
       .workload = "log-txn",
       .patience = "20s"},
      // It has no faults. The audit of a single node restores its backups.
      {.name = kRequestsKind,
       .workloads = {kApi},
       .thresholds = {kVaried},
       .nodes = {1, 3, 3},
       .rates = {300, 1000, 3000},
       .clients = {5},
       .timeouts = {"2s"}},
      // These runs get the combinations that no other kind aims at.
      {.name = kRandomKind,
       .workloads = {kAnyModel, kApi},
       .thresholds = {kVaried},
       .nodes = {3, 5, 3, 4, 1},
       .rates = {100, 300, 30, 1000},
       .clients = {10, 5, 20},
       .timeouts = {"500ms", "2s", "500ms", "10s"},
       .loads = {kSteadyLoad, kSteadyLoad, kBurstLoad, kBallastLoad, kSteadyLoad, kIdleLoad},
       .stalls = {true, false, false}},
      // For a user's command. Its mistakes lie in what it does after an error, so each run has one
      // kind of error many times. An answer that is lost hides whether the request took effect.
      {.name = kOneFaultKind,
       .workloads = {kAnyModel},
       .thresholds = {kVaried},
       .nodes = {3},
       .rates = {100},
       .clients = {5},
       .timeouts = {"2s"},
       .faults = {"answer-lost", "kill", "partition", "pause", "client-reset", "request-delayed",
                  "power-loss", "client-cut"}},
      // A kill of an instance does harm only in the middle of a request or a job, so none is idle.
      {.name = kRolesKind,
       .workloads = {kAnyModel},
       .thresholds = {kVaried},
       .nodes = {3},
       .rates = {1000},
       .clients = {10},
       .timeouts = {"2s"}},
      // Races between clients need a high load, and no faults. A store that offers a workload for
      // bugs of isolation gets such a run after each other one.
      {.name = kCalmKind,
       .workloads = {kIsolation, kAnyModel, kIsolation},
       .thresholds = {kVaried},
       .nodes = {3, 1, 3, 5},
       .rates = {1000, 3000},
       .clients = {10, 20, 5},
       .timeouts = {"2s", "10s"}}};
  const auto kind = std::ranges::find(kinds, name, &RunKind::name);
  return kind != kinds.end() ? *kind : kinds[0];
}

WorkloadTraits TraitsOfWorkload(const std::string& name) {
  const WorkloadInfo* info = FindWorkload(name);
  return info != nullptr ? info->search : WorkloadTraits();
}

}  // namespace cleave
