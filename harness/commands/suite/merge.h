// Joins the shards of a night.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/commands/suite/night_directory.h"

namespace cleave {

/// Writes the whole night with its pages and the files of its runs to `output`, and returns it. A
/// shard that is missing, doubled, unfinished, damaged or of another night becomes a problem of the
/// night, so the page still shows what the others found. The shards are not changed. Throws
/// UsageError if none can be read, or if `output` holds anything but a merge of the same night.
Night MergeShards(const std::vector<std::filesystem::path>& shards,
                  const std::filesystem::path& output, const Night* earlier = nullptr);

}  // namespace cleave
