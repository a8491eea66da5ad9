// See new_log_lines.h. Two lines are alike if they have the same LogTemplate.
#include "harness/verdict/new_log_lines.h"

#include <algorithm>
#include <fstream>
#include <ranges>
#include <set>

#include "harness/base/colours.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/history/anomalies.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/crash_words.h"
#include "harness/record/log_line.h"
#include "harness/record/log_times.h"
#include "harness/record/logins/secrets.h"
#include "harness/verdict/standstills.h"

namespace cleave {
namespace {

struct NewLine {
  std::string node, text;
  uint64_t count = 0;
};

/// At most a megabyte, from this offset on.
std::vector<std::string> LinesOfLog(const GrownLog& log, uint64_t begin, uint64_t end) {
  constexpr uint64_t kMostBytes = 1 << 20;
  end = std::min(end, begin + kMostBytes);
  std::ifstream file(log.file);
  file.seekg(static_cast<std::streamoff>(begin));
  std::vector<std::string> lines;
  for (std::string line; begin < end && std::getline(file, line); begin += line.size() + 1) {
    // The frames of a stack say less than the line above them.
    if (!line.starts_with(' ') && !line.starts_with('\t')) lines.push_back(WithoutColours(line));
  }
  return lines;
}

/// The most frequent one comes first.
std::vector<NewLine> NewLinesOfRun(const std::filesystem::path& run, int64_t struck,
                                   int64_t healed) {
  constexpr uint64_t kBytesBeforeFault = 1 << 18;
  std::vector<GrownLog> logs = FindGrownLogs(run);
  std::erase_if(logs, [](const GrownLog& log) {
    return log.growths.empty() || log.file.filename().native().starts_with("client");
  });
  std::set<std::string> old = {""};
  for (const GrownLog& log : logs) {
    const uint64_t end = log.SizeAt(struck);
    for (const uint64_t begin : std::set{uint64_t{0}, end - std::min(end, kBytesBeforeFault)})
      old.insert_range(LinesOfLog(log, begin, end) | std::views::transform(LogTemplate));
  }
  std::map<std::string, NewLine> by_template;
  for (const GrownLog& log : logs) {
    for (const std::string& text : LinesOfLog(log, log.SizeAt(healed), log.size)) {
      const std::string shape = LogTemplate(text);
      if (old.contains(shape)) continue;
      const ParsedLogLine line = ParseLogLine(text);
      if (line.level && line.level < LineKind::kWarning) continue;
      const NewLine first = {log.file.parent_path().filename(), line.text};
      ++by_template.try_emplace(shape, first).first->second.count;
    }
  }
  std::vector<NewLine> lines(std::from_range, by_template | std::views::values);
  std::ranges::stable_sort(lines, std::greater(), &NewLine::count);
  return lines;
}

struct DamagedFile {
  const FaultSpan* fault;
  std::string node, file;
};

/// The latest comes first.
std::vector<DamagedFile> DamagedFiles(const History& history) {
  std::vector<DamagedFile> files;
  for (const FaultSpan& fault : history.course().faults | std::views::reverse) {
    for (const Json* evidence : {&At(fault.injected, "evidence"), &At(fault.removed, "evidence")}) {
      for (const auto& [node, loss] : At(*evidence, "destroyed").items()) {
        for (const char* list : {"files", "names"}) {
          for (const Json& one : ListAt(loss, list))
            files.push_back({&fault, node, TextAt(one, "file")});
        }
      }
    }
    for (const auto& [node, unused] : At(At(fault.injected, "evidence"), "damaged").items())
      files.push_back({&fault, node, TextAt(fault.injected, "file")});
  }
  std::erase_if(files, [](const DamagedFile& one) { return one.file.empty(); });
  return files;
}

std::string NameSuspectDamage(const History& history, const std::vector<NewLine>& lines,
                              Json* detail) {
  const std::vector<DamagedFile> files = DamagedFiles(history);
  auto suspect = std::ranges::find_if(files, [&](const DamagedFile& one) {
    return std::ranges::any_of(lines, [&](const NewLine& line) {
      return line.node == one.node &&
             line.text.contains(std::filesystem::path(one.file).filename().native());
    });
  });
  const bool named = suspect != files.end();
  if (!named) suspect = std::ranges::find(files, lines.front().node, &DamagedFile::node);
  if (suspect == files.end()) return "";
  (*detail)[kSuspectDamage] = {{"node", suspect->node}, {"file", suspect->file}};
  return Format("On {} the {} at {} had damaged `{}`, which {}.\n", suspect->node,
                suspect->fault->fault, Duration(suspect->fault->asked.time), suspect->file,
                named ? "its log names" : "may be the cause");
}

void QuoteNewLines(const RecordedRun& run, Anomaly* outage) {
  constexpr size_t kMostLines = 3, kLongestLine = 300;
  if (outage->detail.contains("failed-starts")) return;  // Its crash says more.
  const std::vector<FaultSpan>& faults = run.history.course().faults;
  const FaultSpan* cause =
      FaultThatEndedService(run.history, TextAt(outage->detail, "node"), kNever);
  if (cause == nullptr) cause = &faults.back();
  // A server that restarts logs its complaint before the healing is confirmed.
  const int64_t healed = std::ranges::max(faults | std::views::transform([](const FaultSpan& one) {
                                            return one.stopped ? one.stopped.time : one.asked.time;
                                          }));
  std::vector<NewLine> lines = NewLinesOfRun(run.directory, cause->asked.time, healed);
  // A server logs much that is new only because it restarts or stops.
  std::erase_if(lines, [](const NewLine& line) { return line.count < 3; });
  // A store that serves is not to blame for workers that have stopped.
  const Json& workers = ListAt(outage->detail, "workers");
  std::erase_if(lines, [&](const NewLine& line) {
    return !workers.empty() &&
           std::find(workers.begin(), workers.end(), line.node) == workers.end();
  });
  if (lines.empty()) return;
  const std::string damage = NameSuspectDamage(run.history, lines, &outage->detail);
  std::string text = Format("\nThese warnings are new since the {} at {}:\n", cause->fault,
                            Duration(cause->asked.time));
  for (const NewLine& line : lines | std::views::take(kMostLines)) {
    text += Format("  {}, {} times: {}\n", line.node, Grouped(line.count),
                   Shorten(Redact(line.text), kLongestLine));
  }
  text += damage;
  text.pop_back();
  std::string& explanation = outage->explanation;
  explanation.insert(std::min(explanation.find('\n'), explanation.size()), text);
}

}  // namespace

void QuoteNewLogLines(const RecordedRun& run, std::vector<CheckResult>* results) {
  if (run.directory.empty() || run.history.course().faults.empty()) return;
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (AnomalyNamed(anomaly.name).Has(AnomalyInfo::kStaysDown))
        return QuoteNewLines(run, &anomaly);
    }
  }
}

}  // namespace cleave
