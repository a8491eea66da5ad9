// See history_reports.h.
#include "harness/commands/cli/check/history_reports.h"

#include <filesystem>

#include "harness/base/suggest.h"
#include "harness/base/write_file.h"

namespace cleave {

HistoryReports::HistoryReports(ReportFiles files, size_t histories) : files_(std::move(files)) {
  if (histories > 1 && !files_.page.empty()) {
    throw UsageError(
        "--report takes one history at a time; --directory DIR writes a report of each");
  }
}

/// Pages in the directory have the names of the histories. Equal names get a number.
std::filesystem::path HistoryReports::PageInDirectory(const std::string& path) {
  std::filesystem::path file = std::filesystem::absolute(path).lexically_normal();
  if (!file.has_filename()) file = file.parent_path();  // "store/latest/"
  const std::string stem = path == "-" ? "standard-input" : file.filename().string();
  std::string name = stem;
  for (int i = 2; !names_.insert(name).second; ++i) name = stem + "-" + std::to_string(i);
  std::filesystem::create_directories(files_.directory);
  return std::filesystem::path(files_.directory) / (name + ".html");
}

std::string HistoryReports::Add(const std::string& path, const RecordedRun& run,
                                const Judgement& judgement) {
  if ((files_.page + files_.directory + files_.junit).empty()) return "";
  // No run directory, because links to its files would be wrong from where the page lies.
  const ReportInput input{"",           run.history, run.test,
                          run.schedule, judgement,   path == "-" ? "standard input" : path};
  if (!files_.junit.empty()) junit_.Add(input);
  if (!files_.page.empty()) WriteReport(input, files_.page);
  if (files_.directory.empty()) return files_.page;
  const std::filesystem::path page = PageInDirectory(path);
  WriteReport(input, page);
  return page;
}

void HistoryReports::AddFailure(const std::string& path, const std::string& why) {
  junit_.AddError(path, why);
}

void HistoryReports::End() const {
  if (!files_.junit.empty()) WriteFile(files_.junit, junit_.Render());
}

}  // namespace cleave
