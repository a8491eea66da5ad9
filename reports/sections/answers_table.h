// Shows what one or two nodes have told of their state, and marks what is wrong with it.
#pragma once

#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// `text` as HTML, with a mark around the words between the start and the end that it shares with
/// `other`.
std::string WithDifferenceMarked(const std::string& text, const std::string& other);

/// The "answers" of an anomaly's detail, side by side. If the detail names "values", only those get
/// marks. There must be an answer.
std::string AnswersTable(const History& history, const Json& detail);

}  // namespace cleave
