// What all URLs of a run give to a target file, whether or not it has the key "connect".
#pragma once

#include <string>
#include <vector>

#include "harness/base/format.h"
#include "targets/described/access/store_access.h"
#include "targets/described/description.h"

namespace cleave {

class RunAccess {
 public:
  /// `file` comes from ForRunningStore. Connects to nothing. Throws UsageError if the file cannot
  /// honour a URL.
  RunAccess(const UserDescription& file, const TargetOptions& options);

  /// It is empty if the file declares nothing.
  const StoreAccess& value() const { return value_; }
  /// What the run does without: "?w=, which mine does not use"; or "".
  const std::string& ignored() const { return ignored_; }
  std::string PrefixOf(const std::string& scope) const {
    return Format("{}{}_", value_.prefix, scope);
  }
  /// The variables CLEAVE_* of the commands about one server. Empty if the file declares nothing.
  Placeholders Variables(const std::vector<StoreUrl>& urls, size_t server) const;

 private:
  StoreAccess value_;
  std::string scope_, ignored_;
  bool declared_;
};

}  // namespace cleave
