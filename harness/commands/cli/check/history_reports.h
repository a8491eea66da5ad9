// Writes the reports that `check` was asked for with --report, --directory and --junit.
#pragma once

#include <set>
#include <string>

#include "harness/verdict/judge.h"
#include "reports/report.h"

namespace cleave {

/// Where to write reports; "" if nobody asked for that kind.
struct ReportFiles {
  std::string page, directory, junit;
};

class HistoryReports {
 public:
  /// `histories` is how many will be judged. Throws UsageError if one page is asked for several.
  HistoryReports(ReportFiles files, size_t histories);

  /// Adds a history that was judged, and writes its page. Returns the page, or "" if nobody asked
  /// for one. Throws like WriteReport.
  std::string Add(const std::string& path, const RecordedRun& run, const Judgement& judgement);
  /// Adds a history that could not be judged. Only junit.xml has those.
  void AddFailure(const std::string& path, const std::string& why);
  /// Writes junit.xml. Throws like WriteReport.
  void End() const;

 private:
  std::filesystem::path PageInDirectory(const std::string& path);

  ReportFiles files_;
  std::set<std::string> names_;  // of the pages in the directory
  JUnitDocument junit_;
};

}  // namespace cleave
