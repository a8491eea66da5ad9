// Writes the report of a run: report.html for people, and junit.xml for CI. Both depend only on the
// content of the run directory, and equal input gives an equal report.
#pragma once

#include <filesystem>
#include <string>

#include "harness/run/section.h"

namespace cleave {

/// A page leaves out what exceeds these limits, and says so.
struct ReportLimits {
  size_t bytes = 24'000'000;
  size_t operations = 1'100'000;  // a browser draws about so many without a delay
  size_t faults = 15'000;         // in the timeline and the charts
};

/// Writes a single HTML file that needs no network. 1,000,000 operations take a few seconds. Throws
/// std::system_error with the path if the file cannot be written. Beside the report.html of a run
/// with an anomaly it writes timeline.txt, which has the merged logs for grep and less.
void WriteReport(const ReportInput& input, const std::filesystem::path& html);
/// Returns the page as text, without writing a file.
std::string RenderReport(const ReportInput& input);
std::string RenderReport(const ReportInput& input, const ReportLimits& limits);

/// A time in a junit.xml. The schema of Jenkins allows three decimals.
std::string JUnitSeconds(double seconds);

/// A junit.xml with a <testsuite> for each run or history.
class JUnitDocument {
 public:
  /// Adds a suite with a <testcase> for each checker. Invalid is a failure with its evidence, and
  /// unknown is an error. Vacuous is a failure of the type "vacuous", because a run that proved
  /// nothing must not turn CI green. It is only a skipped test case if the run has made all
  /// operations that --ops allows, because such a run had no time for more.
  void Add(const ReportInput& input);
  /// Adds a suite with one error, for a history that could not be judged.
  void AddError(const std::string& name, const std::string& why);
  std::string Render() const;

 private:
  struct Counts {
    size_t tests = 0, failures = 0, errors = 0, skipped = 0;
    double seconds = 0;
  };
  /// The attributes that a suite and the whole document have. The schema of Jenkins allows
  /// "skipped" only for a suite.
  static std::string Attributes(const Counts& counts, bool of_suite);
  /// `attributes` are further ones of the suite.
  void AddSuite(const std::string& name, const Counts& counts, const std::string& attributes,
                const std::string& content);

  Counts counts_;
  std::string suites_;
};

/// A document with one run. Throws like WriteReport.
void WriteJUnit(const ReportInput& input, const std::filesystem::path& xml);
std::string RenderJUnit(const ReportInput& input);

}  // namespace cleave
