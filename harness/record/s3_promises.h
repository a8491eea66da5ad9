// Which check of a run on a bucket can break which of the promises in targets/s3/s3_run.h.
#pragma once

#include <string_view>

namespace cleave {

inline constexpr char kEtagsCheck[] = "etags";

/// The promise that an anomaly of `check` breaks in the run for the promise `own`; "" for none.
inline std::string_view S3PromiseBrokenBy(std::string_view check, std::string_view own) {
  struct Row {
    std::string_view check, promise;
  };
  // The final reads of a folder are listings, which may lack an object that a GET would find.
  const Row rows[] = {{"conditions", own},
                      {"listing", own},
                      {kEtagsCheck, "if-match"},
                      {"read-after-write", "read-after-write"},
                      {"whole-values", "read-after-write"},
                      {"read-back", own == "listing-after-write" ? own : "durability"}};
  for (const Row& row : rows) {
    if (row.check == check) return row.promise;
  }
  return "";
}

}  // namespace cleave
