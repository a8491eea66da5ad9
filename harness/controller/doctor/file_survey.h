// Finds out where a store writes: starts it in views, sends a few writes, and stops it cleanly.
#pragma once

#include "harness/controller/doctor/rehearsal.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct FileSurvey {
  Rehearsal seen;
  /// The files that any node has written, and the folders that any has made.
  std::set<std::filesystem::path> written;
  /// Those of them that have changed after the nodes were ready.
  std::set<std::filesystem::path> in_service;
};

/// Call it like Rehearse. The plan's target must have private files.
FileSurvey SurveyFiles(const Plan& plan, const std::filesystem::path& folder);

/// Says what the nodes of a rehearsal have written in their views.
void NotePrivateFiles(const Cluster& cluster, Rehearsal* result);

}  // namespace cleave
