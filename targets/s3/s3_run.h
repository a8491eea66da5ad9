// What the plan, the judge and a suite must know of a run with the client cleave_s3.
#pragma once

#include "harness/base/json_at.h"
#include "harness/run/test_options.h"

namespace cleave {

inline bool SpeaksS3(const Json& target_file) { return At(target_file, "speaks") == "s3"; }

/// 0 if a single PUT writes each value.
inline int64_t PartsOfS3Upload(const TestOptions& options) {
  constexpr int64_t kPart = 5 << 20;
  const auto upload = options.target_flags.find("upload");
  const bool always = upload != options.target_flags.end() && upload->second == "multipart";
  return always || options.value_size >= kPart ? options.value_size / kPart + 1 : 0;
}

struct S3Promise {
  const char *name, *workload, *consistency;
  const char* check;  // only its anomalies break the promise
  bool needs_faults;
  const char* words;
};

inline constexpr S3Promise kS3Promises[] = {
    {"read-after-write", "register", "read-after-write", "read-after-write", false,
     "A GET shows each PUT and DELETE that was acknowledged before it."},
    {"listing-after-write", "folder", "read-after-write", "listing", false,
     "ListObjectsV2 shows each PUT and DELETE that was acknowledged before it."},
    {"if-none-match", "register-create", "linearizable", "conditions", false,
     "Of the PUTs with If-None-Match: * to an absent object, a single one wins."},
    {"if-match", "register-cas", "linearizable", "conditions", false,
     "A PUT with If-Match succeeds on the current ETag, and on no other."},
    // A stale read in this run breaks the first promise. This one is about the final reads.
    {"durability", "register", "read-after-write", "read-back", true,
     "After the faults, a GET finds what each acknowledged PUT has left."},
};

}  // namespace cleave
