// Reads from the files of a run what it has covered, and how the store behaved.
#pragma once

#include <filesystem>
#include <string>

#include "reports/suite/night.h"

namespace cleave {

/// The first words of a line, without those that vary: "12:01 n2 leads term 7" is "leads term".
std::string LogTemplate(const std::string& line);

/// Sets `covered`, `news` and `failover`, and takes the main phase from `overhead`. A fault is
/// covered if it took effect, and a sequence if it was played. Missing files cover nothing.
void ObserveRun(const std::filesystem::path& directory, ExploredRun* run);

}  // namespace cleave
