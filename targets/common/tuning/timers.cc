// See timers.h.
#include "targets/common/tuning/timers.h"

#include <string_view>

#include "harness/base/format.h"

namespace cleave {
namespace {

struct StoreTimer {
  std::string_view targets;  // between blanks
  std::string name;          // in the store's configuration
  std::string flag;          // of the target; empty if the value is fixed
  std::string shortened, own;
};

std::vector<StoreTimer> TimersOfTarget(const std::string& target) {
  constexpr std::string_view kSentinels = " redis-sentinel valkey ";
  constexpr std::string_view kClusters = " redis-cluster valkey-cluster ";
  std::vector<StoreTimer> timers = {
      {" etcd ", "election-timeout", "election-timeout", "500", "1000"},
      {" mongodb ", "electionTimeoutMillis", "election_ms", "2000", "10000"},
      {" patroni ", "ttl", "ttl", "20", "30"},
      {" patroni ", "loop_wait", "loop_wait", "2", "10"},
      {" patroni ", "retry_timeout", "retry_timeout", "3", "10"},
      // ZooKeeper's values are those of its sample configuration.
      {" zookeeper ", "tickTime", "tick_ms", "500", "2000"},
      {" zookeeper ", "syncLimit", "sync_limit", "4", "5"},
      {kSentinels, "down-after-milliseconds", "down-after", "2000", "30000"},
      // With its default, Sentinel would repeat a split vote only after six minutes.
      {kSentinels, "failover-timeout", "", "5000", "180000"},
      {kSentinels, "repl-diskless-sync-delay", "", "0", "5"},
      {kClusters, "cluster-node-timeout", "node_timeout", "2000", "15000"},
      {kClusters, "repl-diskless-sync-delay", "", "0", "5"}};
  std::erase_if(timers, [&](const StoreTimer& timer) {
    return !timer.targets.contains(Format(" {} ", target));
  });
  return timers;
}

}  // namespace

void KeepOwnTimers(TestOptions* options) {
  for (const StoreTimer& timer : TimersOfTarget(options->target)) {
    if (!timer.flag.empty()) options->target_flags.emplace(timer.flag, timer.own);
  }
}

std::vector<std::string> ChangedTimers(const TestOptions& options) {
  std::vector<std::string> changed;
  if (options.running || !options.connect.empty()) return changed;
  for (const StoreTimer& timer : TimersOfTarget(options.target)) {
    const auto given = options.target_flags.find(timer.flag);
    const std::string& value =
        given == options.target_flags.end() ? timer.shortened : given->second;
    if (value == timer.own) continue;
    changed.push_back(Format("{} {} (default {})", timer.name, value, timer.own));
  }
  return changed;
}

}  // namespace cleave
