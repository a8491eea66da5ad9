// Finds where the response to a read has its value.
#pragma once

#include <optional>

#include "harness/commands/init/learn/evidence.h"

namespace cleave {

struct SeenPlace {
  std::string path;  // of SeenResponse::fields
  bool base64 = false;
  std::string match = {};  // "": the field is the value
  std::string lead = {};   // the pattern of the words before the value; "": there are none

  /// As the key "value" of a request has it.
  Json InFile() const;
  bool Finds(const SeenResponse& read) const;
};

/// The place that is right for the most reads.
std::optional<SeenPlace> PlaceOfValues(const ResponseEvidence& evidence);

}  // namespace cleave
