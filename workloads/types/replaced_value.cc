// See replaced_value.h.
#include "workloads/types/replaced_value.h"

#include <map>
#include <vector>

namespace cleave {

std::optional<Replacement> FindReplacement(std::span<const RegisterAccess> accesses, int64_t value,
                                           int64_t initial, WriteOrder order) {
  const auto keep_later = [](const RegisterAccess** kept, const RegisterAccess& access) {
    if (*kept == nullptr || (*kept)->call < access.call) *kept = &access;
  };
  std::map<int64_t, Replacement> replicas;
  std::vector<const RegisterAccess*> sources;
  for (const RegisterAccess& access : accesses) {
    if (!access.writes) continue;
    if (access.value == value) {
      sources.push_back(&access);
    } else if (access.ret != INT64_MAX) {
      keep_later(&replicas[access.replica].write, access);
    }
  }
  if (replicas.empty()) return std::nullopt;
  if (sources.empty()) {
    if (value != initial) return std::nullopt;
    return replicas.begin()->second;
  }
  if (order == WriteOrder::kAny) return std::nullopt;

  const Replacement* found = nullptr;
  for (const RegisterAccess& access : accesses) {
    const auto own = replicas.find(access.replica);
    if (access.writes || access.value != value || own == replicas.end()) continue;
    if (access.ret >= own->second.write->call) continue;
    keep_later(&own->second.read, access);
    found = &own->second;
  }
  if (found == nullptr) return std::nullopt;
  if (sources.size() == 1 && value != initial) return *found;

  for (const RegisterAccess* source : sources) {
    const auto own = replicas.find(source->replica);
    if (own == replicas.end() || own->second.read == nullptr) return std::nullopt;
    if (source->ret >= own->second.read->call) return std::nullopt;
    found = &own->second;
  }
  return *found;
}

}  // namespace cleave
