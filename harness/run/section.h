// One part of a run's report, as reports/registry.cc lists it. A section is a pure function of what
// the run left behind, so that a report can be written again at any time from the run directory
// alone.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"
#include "harness/record/results.h"
#include "harness/record/test_record.h"

namespace cleave {

/// All that a report is made from. `test`, `schedule` and `results` are the files of the run
/// directory of these names; empty if there is no such file. They come from outside, so a section
/// trusts neither their text nor the structure of their JSON. A history of another
/// tool has no run directory (""). Its `name` is its path.
struct ReportInput {
  std::filesystem::path run_directory;
  const History& history;
  std::optional<TestRecord> test;
  Json schedule;
  Judgement results;
  std::string name = {};
};

struct Section {
  const char* name;   // the id of the section in the page, and its place in links: "timeline"
  const char* title;  // what the reader sees, also in the navigation
  /// The body as HTML in which everything from outside is escaped (reports/html.h). No style or
  /// event attributes: the page's policy forbids them. "" leaves the section out of this report.
  std::string (*render)(const ReportInput& input);
};

}  // namespace cleave
