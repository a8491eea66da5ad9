// See offer.h.
#include "targets/sql/predicates/offer.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/record/request/test_options.h"

namespace cleave {
namespace {

std::string SqlPromise(const std::vector<SqlLevel>& levels, const std::string& snapshot_setting,
                       const TargetOptions& options) {
  const std::string isolation = options.Flag("isolation", "serializable");
  const std::string setting = options.Flag(snapshot_setting, "");
  const bool snapshots = setting == "ON" || setting == "on" || setting == "1";
  if (isolation == "repeatable-read" && snapshots) return "strong-snapshot-isolation";
  const auto level = std::ranges::find(levels, isolation, &SqlLevel::isolation);
  return level != levels.end() && !level->promise.empty() ? level->promise
                                                          : "monotonic-snapshot-read";
}

TargetInfo::WeightedVariants SqlVariants(const std::vector<SqlLevel>& levels,
                                         const std::string& snapshot_setting,
                                         const TestOptions& fixed) {
  const auto open = [&](const std::string& flag) { return !fixed.target_flags.contains(flag); };
  if (!open("script")) return {};
  // A server that others use gets no crowds, and none of the other statements with known bugs.
  const std::string features = open("features") && !fixed.running ? "--features=all " : "";
  if (!open("isolation") || !fixed.consistency.empty()) {
    if (features.empty()) return {};
    return {{"--features=all", 1}};
  }
  const std::string option = features + "--isolation=";
  TargetInfo::WeightedVariants all;
  for (const SqlLevel& level : levels) {
    if (level.weight > 0) all.emplace_back(option + level.isolation, level.weight);
  }
  if (!snapshot_setting.empty() && !fixed.running && open(snapshot_setting)) {
    all.emplace_back(Format("{}repeatable-read --set={}=ON", option, snapshot_setting), 1);
  }
  return all;
}

}  // namespace

void OfferPredicates(TargetInfo* info, const std::vector<SqlLevel>& levels,
                     const std::string& snapshot_setting) {
  info->offers.push_back({.interface = "sql",
                          .functions = {"create", "sql", "dump"},
                          .promises_with = std::bind_front(SqlPromise, levels, snapshot_setting)});
  info->workload_variants["sql"] = std::bind_front(SqlVariants, levels, snapshot_setting);
  info->flags.push_back({.name = "features",
                         .summary = "what the workload sql uses (docs/sql.md)",
                         .number = "LIST",
                         .workload = "sql"});
  info->flags.push_back({.name = "script",
                         .summary = "a file of scripts that the workload sql plays",
                         .number = "FILE",
                         .workload = "sql"});
  info->connect.flags.insert(info->connect.flags.end(), {"features", "script"});
}

}  // namespace cleave
