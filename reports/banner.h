// The card at the top of a report: what was tested, the verdict, and why.
#pragma once

#include <string>

#include "harness/run/section.h"

namespace cleave {

/// "etcd 3.4.23 · register", or the name of another tool's history. It is text.
std::string TitleOfReport(const ReportInput& input);

std::string BannerOfReport(const ReportInput& input);

}  // namespace cleave
