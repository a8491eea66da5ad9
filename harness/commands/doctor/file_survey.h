// Finds out where a store writes: starts it in views, sends a few writes, and stops it cleanly.
#pragma once

#include "harness/commands/doctor/rehearsal.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct FileSurvey {
  Rehearsal seen;
  /// The files that any node has written, and the folders that any has made.
  std::set<std::filesystem::path> written;
  /// Those of them that have changed after the nodes were ready.
  std::set<std::filesystem::path> in_service;
};

/// Call it like Rehearse. The nodes get views even if the target has no private files.
FileSurvey SurveyFiles(const Plan& plan, const std::filesystem::path& folder);

/// Surveys a target without private files, and says what its servers write outside {data}. All
/// nodes and all runs share such a file, and no disk fault reaches it.
Rehearsal::Finding FindStrayFiles(const Plan& plan, const std::filesystem::path& folder);

/// "a, b, c, d, and 3 more".
std::string FirstFewFiles(const std::set<std::string>& files);

/// Says what the nodes of a rehearsal have written in their views.
void NotePrivateFiles(const Cluster& cluster, Rehearsal* result);

}  // namespace cleave
