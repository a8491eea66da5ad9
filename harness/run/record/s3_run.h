// What the plan, the judge and a suite must know of a run whose client is targets/clients/cleave_s3.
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

/// In the data of the first check: a sentence on a kind of request that the store has never taken,
/// and has called unsupported or malformed.
inline constexpr char kRefusedRequests[] = "refused-requests";

}  // namespace cleave
