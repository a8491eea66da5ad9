// The history of a finding in words, with its commits as a list.
#pragma once

#include <string>

#include "harness/commands/suite/results/finding_history.h"

namespace cleave {

std::string HistoryHtml(const FindingNews& news);

}  // namespace cleave
