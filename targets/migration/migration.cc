// See migration.h.
#include "targets/migration/migration.h"

#include <algorithm>

#include "harness/base/words.h"
#include "targets/described/description.h"
#include "targets/described/description_reader.h"
#include "targets/described/user_target.h"
#include "targets/described_targets.h"

namespace cleave {
namespace {

const Offer* RowsOf(const TargetInfo& store) {
  for (const Offer& offer : store.offers) {
    if (offer.interface == kRows) return &offer;
  }
  return nullptr;
}

/// Finds a store by its name, or reads the file that describes it.
TargetInfo StoreOf(const char* field, const std::string& name, const std::filesystem::path& file,
                   std::span<const TargetInfo> stores) {
  if (IsTargetFile(name)) {
    const std::filesystem::path own = file.parent_path() / name;
    const TargetInfo store = UserTarget(own, ReadDescriptionFile(own));
    if (RowsOf(store) != nullptr) return store;
    throw DescriptionError(store.file.string() + ": \"offers\" must contain \"rows\", because " +
                           file.string() + " moves its data");
  }
  std::vector<std::string> names;
  for (const TargetInfo& store : stores) {
    if (RowsOf(store) == nullptr || store.workload == kRows) continue;
    if (store.name == name) return store;
    names.push_back(store.name);
  }
  throw DescriptionError(file.string() + ": " +
                         UnknownWord(std::string("store in \"") + field + "\"", name, names) +
                         ", or a file that describes one");
}

}  // namespace

std::vector<NodeRole> Migration::Roles() const {
  std::vector<NodeRole> roles = {{kSource, NodesOf(source), true},
                                 {kDestination, NodesOf(destination), false}};
  const bool steps = !description.steps.empty() || !description.prepare.command.empty() ||
                     !description.cutover.command.empty();
  if (steps) roles.push_back({kSteps, 1, false});
  if (!description.sync.empty()) roles.push_back({kSync, 1, false});
  if (!description.application.empty()) roles.push_back({kApplication, 1, false});
  return roles;
}

Offer Migration::Offers() const {
  Offer offer{kRows, {}};
  const auto& of_source = RowsOf(source)->functions;
  for (const std::string& f : RowsOf(destination)->functions) {
    const bool both = std::find(of_source.begin(), of_source.end(), f) != of_source.end();
    // An application only has to know `write`.
    const bool known = (f != "insert" && f != "alter") || description.application.empty();
    if ((both || f == "watch") && known) offer.functions.push_back(f);
  }
  return offer;
}

std::shared_ptr<const Migration> FindStores(MigrationDescription description,
                                            std::span<const TargetInfo> stores) {
  auto migration = std::make_shared<Migration>();
  const auto& file = description.file;
  migration->source = StoreOf(kSource, description.source, file, stores);
  migration->destination = StoreOf(kDestination, description.destination, file, stores);
  migration->description = std::move(description);
  return migration;
}

}  // namespace cleave
