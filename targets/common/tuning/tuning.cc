// See tuning.h.
#include "targets/common/tuning/tuning.h"

#include <re2/re2.h>

#include <algorithm>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/record/data_folder.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr char kEnteredPathsFile[] = "rare-paths.txt";

bool SomeLineMatches(const fs::path& file, const RE2& text) {
  std::ifstream in(file, std::ios::binary);
  for (std::string line; std::getline(in, line);) {
    if (RE2::PartialMatch(line, text)) return true;
  }
  return false;
}

bool LeftItsTrace(const RarePath& path, const fs::path& node, const fs::path& data) {
  const RE2 text(path.text, RE2::Latin1), name(path.file, RE2::Latin1);
  const bool in_logs = path.file.empty();
  const fs::path top = in_logs ? node : data / "nodes" / node.filename() / "data";
  const std::optional<ViewRecord> view = ViewRecord::Read(node);
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator
           at(top, fs::directory_options::skip_permission_denied, error),
       end;
       !error && at != end; at.increment(error)) {
    if (in_logs) at.disable_recursion_pending();
    std::string file = at->path().lexically_relative(top);
    if (view) file = view->NameOfStored(file);
    const bool named = in_logs ? at->path().extension() == ".log" : RE2::PartialMatch(file, name);
    if (!named || !at->is_regular_file(ignored)) continue;
    if (path.text.empty() || SomeLineMatches(at->path(), text)) return true;
  }
  return false;
}

}  // namespace

void AddTuning(TargetInfo* target, const std::vector<Tuning>& settings) {
  for (const Tuning& setting : settings) {
    target->flags.push_back({.name = setting.name,
                             .summary = setting.summary,
                             .values = {""},
                             .any = "TEXT",
                             .tries = setting.tries});
  }
}

std::vector<std::pair<std::string, std::string>> GivenTuning(const TargetOptions& options,
                                                             const std::vector<Tuning>& settings) {
  std::vector<std::pair<std::string, std::string>> given;
  for (const Tuning& setting : settings) {
    const std::string value = options.Flag(setting.name, "");
    if (!value.empty()) given.emplace_back(setting.name, value);
  }
  return given;
}

void ChooseSmallThresholds(const TargetInfo& target, std::map<std::string, std::string>* flags) {
  bool any = false;
  for (const TargetFlag& flag : target.flags) {
    if (flag.tries.empty()) continue;
    flags->emplace(flag.name, flag.tries.front());
    any = true;
  }
  if (any) return;
  throw UsageError(Format("--small-thresholds: target {} has no thresholds to set{}", target.name,
                          target.file.empty() ? "" : "; a target file names them in \"tuning\""));
}

std::vector<std::string> EnteredPaths(const std::vector<RarePath>& paths, const fs::path& run) {
  std::vector<std::string> entered;
  std::ifstream recorded(run / kEnteredPathsFile);
  for (std::string name; std::getline(recorded, name);) entered.push_back(name);
  if (recorded.is_open()) return entered;
  const fs::path data = DataOfRun(run);
  for (const RarePath& path : paths) {
    std::error_code absent;
    for (const auto& node : fs::directory_iterator(run / "nodes", absent)) {
      if (!LeftItsTrace(path, node.path(), data)) continue;
      entered.push_back(path.name);
      break;
    }
  }
  return entered;
}

void RecordEnteredPaths(const std::vector<RarePath>& paths, const fs::path& run) {
  if (std::ranges::all_of(paths, [](const RarePath& path) { return path.file.empty(); })) return;
  const std::vector<std::string> entered = EnteredPaths(paths, run);
  std::ofstream out(run / kEnteredPathsFile);
  for (const std::string& name : entered) out << name << "\n";
}

std::string RarePathsLine(const TargetInfo& target, const std::map<std::string, std::string>& flags,
                          const fs::path& run) {
  const auto tuned = [&flags](const TargetFlag& flag) {
    return !flag.tries.empty() && flags.contains(flag.name);
  };
  if (target.paths.empty() || std::ranges::none_of(target.flags, tuned)) return "";
  const std::vector<std::string> entered = EnteredPaths(target.paths, run);
  std::vector<std::string> others;
  for (const RarePath& path : target.paths) {
    if (!std::ranges::contains(entered, path.name)) others.push_back(path.name);
  }
  return Format("rare paths: entered {}{}", entered.empty() ? "none" : Join(entered),
                others.empty() ? "" : Format("; not seen: {}", Join(others)));
}

}  // namespace cleave
