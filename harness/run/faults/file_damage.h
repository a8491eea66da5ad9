// Damages files as a failing disk, a broken copy or a careless restore does. Parameters are those
// of the fault "damage": {"file": "wal/0.log", "kind": "flip", "offset": 4711, "bit": 3}.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"

namespace cleave {

/// "flip", "truncate", "misplace", "old-copy".
const std::vector<std::string>& DamageKinds();

/// One of these files in `folder`; "" if none has content. Each byte other than 0 has the same
/// chance, because databases reserve space that they do not read.
std::string ChooseFileToDamage(const std::filesystem::path& folder,
                               const std::vector<std::string>& files, Random& random);

/// Completes "file", which may be a pattern, and the numbers that the "kind" needs, and checks
/// those that are given. Without files it leaves "file" open. Throws std::runtime_error.
void CompleteDamage(const std::filesystem::path& folder, Random& random, Json* parameters);

/// Damages the file in place. `old_copy` replaces it if the kind is "old-copy"; nothing happens if
/// there is none. Places beyond the end are counted on from the begin. Throws std::runtime_error.
void DamageFile(const std::filesystem::path& file, const std::filesystem::path& old_copy,
                const Json& parameters);

/// Damages the file durably, and leaves it in `copy` as it was before. Returns its "size", where it
/// "differs-at", and whether the disk has "synced" it.
Json DamageAndCompare(const std::filesystem::path& file, const std::filesystem::path& copy,
                      const Json& parameters);

/// The first byte in which the files differ, or nothing if they are equal.
std::optional<uint64_t> FirstDifference(const std::filesystem::path& a,
                                        const std::filesystem::path& b);

}  // namespace cleave
