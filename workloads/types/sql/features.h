// What the tables and transactions of the workload `sql` may use: see docs/sql.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace cleave::predicates {

/// A set of the bits below.
using Features = uint64_t;

enum Feature : Features {
  kInserts = 1ULL << 0,
  kDeletes = 1ULL << 1,
  kUpserts = 1ULL << 2,
  kMerges = 1ULL << 3,
  kLocks = 1ULL << 4,
  kJoins = 1ULL << 5,
  kSavepoints = 1ULL << 6,
  kDdl = 1ULL << 7,
  kLong = 1ULL << 8,
  kIgnores = 1ULL << 9,
  kCatches = 1ULL << 10,
  kFirstSavepoint = 1ULL << 11,
  kMoves = 1ULL << 12,
  kReuse = 1ULL << 13,
  kAssigns = 1ULL << 14,
  kCrowds = 1ULL << 15,
  kIndex = 1ULL << 16,
  kCoveringIndex = 1ULL << 17,
  kSpreadIndex = 1ULL << 18,
  kHashIndex = 1ULL << 19,
  kGinIndex = 1ULL << 20,
  kGistIndex = 1ULL << 21,
  kSpgistIndex = 1ULL << 22,
  kBrinIndex = 1ULL << 23,
  kUniqueKey = 1ULL << 24,
  kPartitions = 1ULL << 25,
  kForeignKey = 1ULL << 26,
  kPadding = 1ULL << 27,
  kDescending = 1ULL << 28,
  kIndexScan = 1ULL << 29,
  kBitmapScan = 1ULL << 30,
  kTidScan = 1ULL << 31,
};

inline constexpr Features kEveryFeature = (kTidScan << 1) - 1;
/// A table has at most one of each of these two sets.
inline constexpr Features kIndexes = kUniqueKey - kIndex;
inline constexpr Features kPlans = kIndexScan | kBitmapScan | kTidScan;
inline constexpr Features kOfSchema = kIndexScan - kIndex;
/// Current releases of PostgreSQL, MariaDB or MySQL break their promise with these.
inline constexpr Features kWithKnownBugs =
    kIgnores | kCatches | kFirstSavepoint | kMoves | kReuse | kAssigns | kCrowds | kTidScan;
inline constexpr Features kOnlyOfPostgres =
    kMerges | kCrowds | (kIndexes & ~(kIndex | kCoveringIndex)) | kBitmapScan | kTidScan;

/// Each feature of the set as a set of its own.
std::vector<Features> EachFeature(Features features);
std::string FeatureNames(Features features, std::string_view separator = ",");
/// Reads names with commas. Throws UsageError.
Features FeaturesNamed(std::string_view names);

/// What --features says. Each table has all of `always`, and a random part of `sometimes`.
struct FeatureChoice {
  Features always = 0, sometimes = kEveryFeature & ~kWithKnownBugs;
};

/// Reads names with commas, among which may be `usual`, `all`, `none` and `no-NAME`. Throws
/// UsageError.
FeatureChoice ChooseFeatures(std::string_view words);

}  // namespace cleave::predicates
