// Which check of a run on a bucket can break which of the promises in targets/s3/s3_run.h.
#pragma once

#include <string_view>

namespace cleave {

inline constexpr char kEtagsCheck[] = "etags";

/// The promise that an anomaly of `check` breaks in the run for the promise `own`; "" for none.
inline std::string_view S3PromiseBrokenBy(std::string_view check, std::string_view own) {
  if (check == "conditions" || check == "listing") return own;
  if (check == kEtagsCheck) return "if-match";
  if (check == "read-after-write" || check == "whole-values") return "read-after-write";
  // The final reads of a folder are listings, which may lack an object that a GET would find.
  if (check == "read-back") return own == "listing-after-write" ? own : "durability";
  return "";
}

}  // namespace cleave
