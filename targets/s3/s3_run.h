// What the plan, the judge and a suite must know of a run with the client cleave_s3.
#pragma once

#include "harness/base/json_at.h"
#include "harness/record/request/test_options.h"

namespace cleave {

inline bool SpeaksS3(const Json& target_file) { return At(target_file, "speaks") == "s3"; }

/// Which writes are uploads in parts. With kSome, they are those of every kNamesPerUpload-th name.
enum class S3Uploads : uint8_t { kNone, kSome, kAll };
inline constexpr uint64_t kNamesPerUpload = 4;
inline constexpr int64_t kBytesOfS3Part = 5 << 20;

inline S3Uploads UploadsOfS3Run(const TestOptions& options) {
  const auto given = options.target_flags.find("upload");
  const std::string upload = given == options.target_flags.end() ? "" : given->second;
  if (upload == "multipart" || options.value_size >= kBytesOfS3Part) return S3Uploads::kAll;
  return upload == "mixed" ? S3Uploads::kSome : S3Uploads::kNone;
}

/// The average over all writes. A single PUT has none.
inline double PartsOfS3Upload(const TestOptions& options) {
  const S3Uploads uploads = UploadsOfS3Run(options);
  if (uploads != S3Uploads::kAll) return uploads == S3Uploads::kSome ? 1.0 / kNamesPerUpload : 0;
  const int64_t parts = options.value_size / kBytesOfS3Part + 1;
  return static_cast<double>(parts);
}

struct S3Promise {
  const char *name, *workload, *consistency;
  const char* check;  // that judges it in its own run
  bool needs_faults;
  const char* words;
  int64_t ops_per_key = 0;  // 0: as in the workload
};

/// A bucket that limits the writes of a name would otherwise keep the clients on their first keys.
inline constexpr int64_t kOpsPerS3Object = 30;

inline constexpr S3Promise kS3Promises[] = {
    {"read-after-write", "register", "read-after-write", "read-after-write", false,
     "A GET shows each PUT and DELETE that was acknowledged before it.", kOpsPerS3Object},
    {"listing-after-write", "folder", "read-after-write", "listing", false,
     "ListObjectsV2 shows each PUT and DELETE that was acknowledged before it."},
    {"if-none-match", "register-create", "linearizable", "conditions", false,
     "Of the PUTs with If-None-Match: * to an absent object, a single one wins."},
    {"if-match", "register-cas", "linearizable", "conditions", false,
     "A PUT with If-Match succeeds on the current ETag, and on no other."},
    {"durability", "register", "read-after-write", "read-back", true,
     "After the faults, a GET finds what each acknowledged PUT has left.", kOpsPerS3Object},
};

}  // namespace cleave
