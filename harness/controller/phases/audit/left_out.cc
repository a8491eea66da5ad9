// See left_out.h.
#include "harness/controller/phases/audit/left_out.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

size_t HoldersOf(const Dumps& dumps, const std::string& object) {
  return std::ranges::count_if(dumps, [&object](const auto& node) {
    return std::ranges::any_of(node.second.shards, [&object](const auto& shard) {
      return shard.second.objects.contains(object);
    });
  });
}

}  // namespace

void LeftOut::AddPatterns(const std::vector<std::string>& patterns) {
  ignored_.patterns.append_range(patterns);
}

void LeftOut::TakeTransient(const Dumps& dumps) {
  for (const auto& [node, dump] : dumps) {
    for (const std::string& name : dump.transient) {
      if (HoldersOf(dumps, name) > 0) continue;
      transient_.insert(name);
      ignored_.paths.insert(name);
    }
  }
}

std::vector<CopyDifference> LeftOut::ChangesBetween(const Dumps& before, const Dumps& after,
                                                    int64_t now) {
  std::vector<CopyDifference> changes = ChangesOfNodes(before, after, ignored_);
  for (const CopyDifference& change : changes) {
    auto& copies = unrest_[change.path];
    Unrest& unrest = copies.try_emplace(change.usual.front(), Unrest{now, now}).first->second;
    unrest.last = now;
    const size_t restless = std::ranges::count_if(copies, [this](const auto& copy) {
      return copy.second.last - copy.second.first >= patience_;
    });
    if (restless == 0 || restless < HoldersOf(after, change.object)) continue;
    restless_.insert(change.path);
    ignored_.paths.insert(change.path);
  }
  std::erase_if(changes, [this](const auto& change) { return restless_.contains(change.path); });
  return changes;
}

DumpedObjects LeftOut::Compared(const Dumps& dumps) const {
  DumpedObjects all;
  for (const auto& [node, dump] : dumps) all.merge(dump.AllObjects());
  std::erase_if(all, [this](const auto& object) { return ignored_.Has(object.first); });
  return all;
}

void LeftOut::Note(const Dumps& dumps, AuditRecord* record) const {
  if (!transient_.empty()) {
    record->NotOffered(CountOf(transient_.size(), "transient object"),
                       "such an object may expire at any time");
  }
  if (!restless_.empty()) {
    const std::string more =
        restless_.size() > 1 ? Format(" and {} more", Grouped(restless_.size() - 1)) : "";
    record->NotOffered(Shorten(*restless_.begin(), 100) + more, "the store keeps changing this");
  }
  const Ignored by_target = {.patterns = ignored_.patterns};
  std::set<std::string> local;
  for (const auto& [node, dump] : dumps) {
    for (const auto& [name, object] : dump.AllObjects()) {
      if (by_target.Has(name)) local.insert(name);
    }
  }
  if (!local.empty()) {
    record->NotOffered(CountOf(local.size(), "object"), "local or volatile, as the target says");
  }
}

}  // namespace cleave
