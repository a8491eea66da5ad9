// Chooses the links that a fault strikes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/run/fault.h"

namespace cleave {

/// "n1>n3" for each link.
Json LinksToJson(const Cluster& cluster, const std::vector<Link>& links);
/// Ascending, and each link once. Throws FaultError.
std::vector<Link> LinksFromJson(const Cluster& cluster, const Json& json);

/// The shape of all links between nodes. Not for a partition, which would leave every node alone.
inline constexpr std::string_view kAllLinks = "all";

/// Fills in the parameters that say which links are meant: "shape", "one-way", "groups", "links"
/// and "nodes". Given links stay. Throws FaultError, also if there is a parameter that is neither
/// one of these nor one of the `others`.
asio::awaitable<Json> ChooseLinks(FaultContext& context, const std::string& fault, Json parameters,
                                  std::vector<std::string_view> others = {});

}  // namespace cleave
