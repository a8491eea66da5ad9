// See etcd_store.h.
#include "checkers/etcd/etcd_store.h"

#include <algorithm>

namespace cleave {

const EtcdStore::Written* EtcdStore::At(const std::vector<uint32_t>& changes,
                                        int64_t revision) const {
  const auto after =
      std::ranges::upper_bound(changes, revision, {}, [&](uint32_t i) { return log_[i].revision; });
  if (after == changes.begin() || log_[after[-1]].version == 0) return nullptr;
  return &log_[after[-1]];
}

const EtcdStore::Written* EtcdStore::Find(std::string_view key, int64_t revision) const {
  const auto changes = keys_.find(key);
  return changes == keys_.end() ? nullptr : At(changes->second, revision);
}

void EtcdStore::Write(const Written& change) {
  keys_[change.key].push_back(static_cast<uint32_t>(log_.size()));
  log_.push_back(change);
}

std::span<const EtcdStore::Written> EtcdStore::ChangesOf(int64_t revision) const {
  return {std::ranges::lower_bound(log_, revision, {}, &Written::revision), log_.end()};
}

void EtcdStore::Undo(int64_t revision) {
  for (; !log_.empty() && log_.back().revision >= revision; log_.pop_back()) {
    keys_[log_.back().key].pop_back();
  }
}

std::string EtcdStore::Range(const EtcdStep& step, int64_t revision,
                             const EtcdResult& answer) const {
  int64_t count = 0;
  size_t shown = 0;
  for (auto key = keys_.lower_bound(step.key); key != keys_.end() && step.Reaches(key->first);
       ++key) {
    const Written* const now = At(key->second, revision);
    if (now == nullptr || (++count > step.limit && step.limit != 0)) continue;
    const EtcdEntry* const entry =
        shown < answer.entries.size() ? &answer.entries[shown++] : nullptr;
    if (entry != nullptr && entry->key < now->key) {
      return "returned " + EtcdText(entry->key) + ", which it should not have found";
    }
    if (entry == nullptr || entry->key != now->key || entry->value != now->value ||
        entry->revision != now->revision ||
        (entry->version != 0 && entry->version != now->version)) {
      return "should have returned " + EtcdText(now->value) + " of revision " +
             std::to_string(now->revision) + " and version " + std::to_string(now->version) +
             " for " + EtcdText(now->key);
    }
  }
  if (shown < answer.entries.size()) {
    return "returned " + EtcdText(answer.entries[shown].key) + ", which it should not have found";
  }
  if (count == answer.count) return "";
  return "counted " + std::to_string(answer.count) + " keys instead of " + std::to_string(count);
}

std::string EtcdStore::Revoke(const EtcdOp& op, int64_t revision) {
  for (const auto& [key, changes] : keys_) {
    const Written* const now = At(changes, revision);
    if (now != nullptr && now->lease == op.lease && op.lease != 0) Write({key, revision});
  }
  const auto deleted = ChangesOf(revision);
  if (!op.ok() || deleted.empty() || op.revision == revision) return "";
  return "did not delete " + EtcdText(deleted[0].key) + ", which has that lease";
}

std::string EtcdStore::Do(const EtcdOp& op, int64_t revision) {
  if (op.kind == EtcdOp::Kind::kRevoke) return Revoke(op, revision);
  const bool holds = std::ranges::all_of(op.conditions, [&](const EtcdCondition& condition) {
    const Written* const now = Find(condition.key, revision);
    if (condition.version != 0) return now != nullptr && now->version == condition.version;
    return (now == nullptr ? 0 : now->revision) == condition.revision;
  });
  if (op.ok() && holds != op.succeeded) {
    return holds ? "failed, although its conditions held" : "succeeded against its conditions";
  }
  const std::vector<EtcdStep>& steps = holds ? op.then : op.otherwise;
  for (size_t i = 0; i < steps.size(); ++i) {
    const EtcdStep& step = steps[i];
    const Written* const now = Find(step.key, revision);
    if (step.kind == EtcdStep::Kind::kPut) {
      Write({step.key, revision, now == nullptr ? 1 : now->version + 1, step.lease, step.value});
    } else if (step.kind == EtcdStep::Kind::kDelete) {
      const int64_t deleted = now == nullptr ? 0 : 1;
      if (op.ok() && op.results[i].deleted != deleted) {
        return "deleted " + EtcdText(step.key) + " " + std::to_string(op.results[i].deleted) +
               " times instead of " + std::to_string(deleted);
      }
      if (now != nullptr) Write({step.key, revision});
    } else if (op.ok()) {
      std::string difference = Range(step, op.at != 0 ? op.at : revision, op.results[i]);
      if (!difference.empty()) return difference;
    }
  }
  return "";
}

}  // namespace cleave
