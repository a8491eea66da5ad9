// A part of a run that has something to say in test.json.
#pragma once

#include "harness/base/json.h"
#include "harness/run/run_part.h"

namespace cleave {

class RecordPart : public RunPart {
 public:
  /// Called each time that the file is written, with its content. It must add no secret.
  virtual void AddTo(Json* test) = 0;
};

}  // namespace cleave
