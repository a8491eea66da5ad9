// Fits a verdict onto one screen, so that its first line does not scroll away.
#pragma once

#include <string>

#include "reports/screen/summary.h"

namespace cleave {

/// Wraps a Summary, and leaves out evidence until a report's path and a prompt fit below it. The
/// lines of checkers and anomalies stay. If anything is left out, a last line points to `rest`.
std::string FitVerdict(SummaryLines lines, const std::string& rest, size_t columns, size_t rows);

/// Replaces the lines of the checks that passed by one line with their names.
SummaryLines FoldPassedChecks(SummaryLines lines);

/// Whether standard output is a terminal that knows its size.
bool PrintsToScreen();

/// Prints lines to a screen, and breaks them between words. A line that has a command of Cleave's
/// stays whole, so that it can be copied.
void PrintWrapped(const std::string& text);

/// Prints a verdict behind `prefix`. A screen gets LinesForScreen, folded and fitted, and the
/// verdict in colour unless NO_COLOR is set. A file or a pipe gets the whole Summary, plain.
void PrintVerdict(const Judgement& judgement, const History& history, const std::string& rest,
                  const std::string& prefix = "");

}  // namespace cleave
