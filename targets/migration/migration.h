// A migration as its file describes it, with the two stores that the file names.
#pragma once

#include <memory>
#include <span>

#include "harness/run/nodes/nodes.h"
#include "harness/run/target.h"
#include "targets/migration/description.h"

namespace cleave {

/// What clients do with both stores.
inline constexpr const char* kRows = "rows";
/// The roles of nodes. The last three run the commands of the file.
inline constexpr const char *kSource = "source", *kDestination = "destination",
                            *kSteps = "procedure", *kSync = "sync", *kApplication = "application";

/// The registry owns it, and every run shares it.
struct Migration {
  MigrationDescription description;
  TargetInfo source, destination;

  static int NodesOf(const TargetInfo& store) { return std::max(1, store.nodes); }
  std::vector<NodeRole> Roles() const;
  /// What clients can do with both stores.
  Offer Offers() const;
};

/// The stores are among `stores`, or files of their own. Throws DescriptionError.
std::shared_ptr<const Migration> FindStores(MigrationDescription description,
                                            std::span<const TargetInfo> stores);

}  // namespace cleave
