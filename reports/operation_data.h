// Fits the operations of a run into the room that the page has left.
#pragma once

#include <string>

#include "harness/run/section.h"

namespace cleave {

struct OperationData {
  std::string elements;  // <script> elements for assets/data.js
  std::string note;      // HTML that says what was left out; "" if nothing was
};

/// Holds all operations if there are at most `most`, and they fit into `bytes`. Otherwise it holds
/// a selection (selection.h) that fits, and a histogram of all operations (histogram.h).
OperationData FitOperations(const ReportInput& input, size_t most, size_t bytes);

}  // namespace cleave
