// The table of targets.
#include "targets/registry.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <mutex>
#include <vector>

#include "targets/described_targets.h"
#include "targets/embedded/client/embedded_target.h"
#include "targets/etcd/etcd_target.h"
#include "targets/mariadb/mariadb_target.h"
#include "targets/postgres/postgres_target.h"
#include "targets/redis/redis_target.h"

namespace cleave {
namespace {

std::vector<TargetInfo> MakeCompiledTargets() {
  std::vector<TargetInfo> targets = EmbeddedTargets();
  std::vector<TargetInfo> others = {
      EtcdTarget(),    RedisSentinelTarget(), ValkeyTarget(), PostgresTarget(),
      MariadbTarget(), GaleraTarget(),        MysqlTarget(),  RunningRedisTarget(),
  };
  std::move(others.begin(), others.end(), std::back_inserter(targets));
  const std::filesystem::path folder = TargetsFolder();
  for (TargetInfo& target : targets) {
    if (std::filesystem::exists(folder / target.name)) target.schedules = folder / target.name;
    if (!target.api.empty()) target.api = folder / target.api;
  }
  return targets;
}

std::vector<TargetInfo> AllTargets() {
  std::vector<TargetInfo> targets(CompiledTargets().begin(), CompiledTargets().end());
  const std::filesystem::path folder = TargetsFolder();
  // Migrations come last, because they name the stores.
  for (const std::filesystem::path& described : {folder, folder / "migration"}) {
    for (TargetInfo& target : DescribedTargets(described, targets)) {
      targets.push_back(std::move(target));
    }
  }
  return targets;
}

const TargetInfo* Named(std::string_view name, std::span<const TargetInfo> targets) {
  const auto found = std::ranges::find(targets, name, &TargetInfo::name);
  return found == targets.end() ? nullptr : &*found;
}

/// Reads only this store's file.
const TargetInfo* FindDescribedStore(const std::string& name) {
  static std::mutex mutex;
  static std::map<std::string, std::optional<TargetInfo>> stores;
  const std::lock_guard lock(mutex);
  const auto [store, is_new] = stores.try_emplace(name);
  if (is_new) store->second = DescribedTargetIn(TargetsFolder(), name, CompiledTargets());
  return store->second ? &*store->second : nullptr;
}

}  // namespace

std::filesystem::path TargetsFolder() {
  const auto program = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  const auto installed = (program / "../share/cleave/targets").lexically_normal();
  return std::filesystem::exists(installed) ? installed : CLEAVE_TARGETS_SOURCE;
}

std::span<const TargetInfo> Targets() {
  static const std::vector<TargetInfo> kTargets = AllTargets();
  return kTargets;
}

std::span<const TargetInfo> CompiledTargets() {
  static const std::vector<TargetInfo> kTargets = MakeCompiledTargets();
  return kTargets;
}

const TargetInfo* FindTarget(std::string_view name) {
  if (const TargetInfo* compiled = Named(name, CompiledTargets())) return compiled;
  if (const TargetInfo* store = FindDescribedStore(std::string(name))) return store;
  return IsTargetFile(name) ? nullptr : Named(name, Targets());
}

int OnlyNodes(const TargetInfo& target, const std::map<std::string, std::string>& flags) {
  for (const TargetFlag& flag : target.flags) {
    if (flag.nodes.empty()) continue;
    const auto given = flags.find(flag.name);
    size_t value = 0;
    if (given != flags.end() && !given->second.empty()) {
      value =
          std::find(flag.values.begin(), flag.values.end(), given->second) - flag.values.begin();
    }
    if (value < flag.nodes.size()) return flag.nodes[value];
  }
  return target.nodes;
}

std::vector<std::string> StoresOfStack(const TargetInfo& target) {
  std::vector<std::string> stores;
  for (const StackRole& role : target.stack) {
    if (role.store) stores.push_back(role.words);
  }
  return stores;
}

bool IsSetting(const TargetInfo& target, const std::string& flag) {
  const auto found = std::ranges::find(target.flags, flag, &TargetFlag::name);
  if (found == target.flags.end()) return !target.file.empty();
  return !found->any.empty() || (!target.file.empty() && !found->values.empty());
}

std::string PromiseOf(const TargetInfo& target, const std::string& interface,
                      const std::map<std::string, std::string>& flags) {
  TargetOptions options;
  options.flags = flags;
  std::erase_if(options.flags, [](const auto& flag) { return flag.second.empty(); });
  for (const Offer& offer : target.offers) {
    if (offer.interface != interface) continue;
    if (offer.promises_with) return offer.promises_with(options);
    if (!offer.promises.empty()) return offer.promises;
  }
  return target.promises;
}

void MakePathsAbsolute(const TargetInfo& target, std::map<std::string, std::string>* settings) {
  for (const TargetFlag& flag : target.flags) {
    const auto given = settings->find(flag.name);
    const bool path = flag.any == "PATH" || flag.number == "FILE";
    if (!path || given == settings->end() || given->second.empty()) continue;
    given->second = std::filesystem::absolute(given->second);
  }
}

}  // namespace cleave
