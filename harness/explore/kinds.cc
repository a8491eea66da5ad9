// See kinds.h. The scripts in harness/tools/measure show what a change of these weights does.
#include "harness/explore/kinds.h"

#include <algorithm>
#include <vector>

#include "workloads/own/api/api_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

RunKind CrashingKind(const char* name, double weight, std::map<std::string, double> weights) {
  weights.insert({{"rate=30", 1},
                  {"nodes=3", 8},
                  {"nodes=4", 0.2},
                  {"nodes=5", 0.8},
                  {"rhythm=slow", 0.1},
                  {"fault=crash-point", 8},
                  {"fault=error-point", 1.5},
                  {"fault=stall-point", 0.7},
                  {"shape=error-point:socket", 0.4},
                  {"shape=crash-point:kill", 5},
                  {"shape=crash-point:power-loss", 5},
                  {"shape=crash-point:power-loss-strict", 6}});
  return {name, weight, name, true, std::move(weights)};
}

}  // namespace

const RunKind& RunKindNamed(const std::string& name) {
  static const std::vector<RunKind> kinds = {
      {"", 0, kWrittenKind},
      {kWrittenKind, 2.5},
      {kRandomKind, 1.2, kWrittenKind},
      // On a single node no other one makes up for a loss, and every strike tests the recovery.
      // Only a transaction can be torn between its parts.
      CrashingKind(
          kPointsKind, 4,
          {{"nodes=1", 10}, {"load=idle", 2}, {"op-timeout=2s", 10}, {"workload=append", 40}}),
      CrashingKind(kComposedKind, 4, {{"nodes=1", 1.5}, {"load=ballast", 0.5}}),
      CrashingKind(kMaintenanceKind, 1.5,
                   {{"nodes=1", 10},
                    {"rate=30", 5},
                    {"op-timeout=2s", 10},
                    {"load=idle", 2},
                    {"load=bursts", 0}}),
      // The workload api, without faults. The audit of a single node restores its backups. Such a
      // run takes the processor of four runs with faults.
      {.name = kRequestsKind,
       .weight = 1.5,
       .weights = {{"rate=30", 0},
                   {"rate=100", 0},
                   {"rate=300", 1},
                   {"rate=1000", 8},
                   {"rate=3000", 4},
                   {"nodes=1", 6},
                   {"nodes=4", 0.3},
                   {"nodes=5", 1},
                   {"concurrency=5", 8},
                   {"concurrency=10", 1},
                   {"concurrency=20", 0},
                   {"op-timeout=500ms", 0},
                   {"load=idle", 0}}},
      // A third of the time. Small, light runs leave the processor to the elections.
      {.name = kStormKind,
       .weight = 7,
       .weights = {{"rate=30", 0},
                   {"rate=300", 0},
                   {"rate=1000", 0},
                   {"rate=3000", 0},
                   {"nodes=4", 2.5},
                   {"nodes=5", 0},
                   {"op-timeout=10s", 0},
                   {"workload=api", 0},
                   {"beside=api", 0},
                   {"shape=storm:power-loss", 4},
                   {"load=ballast", 0},
                   {"load=bursts", 0},
                   {"load=idle", 0}}},
      {.name = kCalmKind,
       .weights = {{"rate=30", 0},
                   {"rate=100", 0},
                   {"rate=300", 1},
                   {"rate=1000", 4},
                   {"rate=3000", 8},
                   {"nodes=5", 2},
                   {"concurrency=5", 2},
                   {"concurrency=20", 4},
                   {"op-timeout=500ms", 0},
                   {"op-timeout=10s", 4},
                   {"load=idle", 0},
                   {"load=ballast", 0}}}};
  const auto kind = std::ranges::find(kinds, name, &RunKind::name);
  return kind != kinds.end() ? *kind : kinds[0];
}

const std::map<std::string, double>& OpeningWeights() {
  static const std::map<std::string, double> weights = {
      {"order=random", 1}, {"order=composed", 0},  {"order=points", 0},  {"order=maintenance", 0},
      {"order=calm", 0},   {"order=sequences", 5}, {"nodes=1", 0},       {"load=ballast", 0},
      {"load=bursts", 0},  {"load=idle", 0},       {"op-timeout=2s", 20}};
  return weights;
}

const std::map<std::string, double>& SurveyWeights() {
  static const std::map<std::string, double> weights = {{"order=sequences", 40},
                                                        {"order=storms", 20},
                                                        {"order=maintenance", 0},
                                                        {"sequence=blackout", 4000},
                                                        {"sequence=crash-all", 400},
                                                        {"sequence=isolate-leader", 40},
                                                        {"workload=api", 0},
                                                        {"beside=api", 0},
                                                        {"rhythm=slow", 0},
                                                        {"nodes=1", 0},
                                                        {"nodes=3", 8},
                                                        {"nodes=4", 0},
                                                        {"nodes=5", 1},
                                                        {"rate=30", 0},
                                                        {"rate=300", 1},
                                                        {"rate=1000", 0},
                                                        {"rate=3000", 0},
                                                        {"concurrency=20", 0},
                                                        {"op-timeout=10s", 0},
                                                        {"load=ballast", 0},
                                                        {"load=bursts", 0},
                                                        {"load=idle", 0}};
  return weights;
}

const std::map<std::string, double>& StrainFactors() {
  // With the short timers of a variant, such a store may never get through an election.
  static const std::map<std::string, double> factors = {
      {"op-timeout=500ms", 0.02}, {"rate=1000", 0.2},    {"rate=3000", 0.2},
      {"nodes=5", 0.3},           {"load=ballast", 0.2}, {"load=bursts", 0.2},
      {"concurrency=20", 0.3},    {"variant=none", 10}};
  return factors;
}

WorkloadTraits TraitsOfWorkload(const std::string& name) {
  // The audit sees every lost write.
  if (name == kApiWorkload) return {.keeps_writes = true};
  const WorkloadInfo* info = FindWorkload(name);
  return info != nullptr ? info->search : WorkloadTraits();
}

}  // namespace cleave
