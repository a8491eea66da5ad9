// Names are short and have no path of the user's, so a schedule with them works on any machine.
#include "harness/run/nodes/private_files.h"

#include <algorithm>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/json.h"
#include "harness/base/read_file.h"
#include "harness/base/write_file.h"

namespace cleave {

bool NameFitsPattern(std::string_view name, std::string_view pattern) {
  if (pattern.empty()) return name.empty();
  const char first = pattern.front();
  pattern.remove_prefix(1);
  if (name.starts_with(first) && NameFitsPattern(name.substr(1), pattern)) return true;
  if (first != '*' && first != '#') return false;
  const size_t digits = std::min(name.find_first_not_of("0123456789"), name.size());
  const size_t most = first == '*' ? name.size() : digits;
  for (size_t taken = first == '*' ? 0 : 1; taken <= most; ++taken) {
    if (NameFitsPattern(name.substr(taken), pattern)) return true;
  }
  return false;
}

std::vector<std::filesystem::path> TemporaryFolders() {
  std::vector<std::filesystem::path> folders;
  const std::filesystem::path named[] = {"/tmp", "/var/tmp", EnvironmentVariable("TMPDIR")};
  for (const std::filesystem::path& folder : named) {
    if (std::error_code none; is_directory(folder, none)) folders.push_back(canonical(folder));
  }
  return folders;
}

std::optional<ViewRecord> ViewRecord::Read(const std::filesystem::path& log_directory) {
  if (std::error_code none; !exists(log_directory / kViewRecordFile, none)) return std::nullopt;
  const Json json = TryParseJson(ContentOfFile(log_directory / kViewRecordFile));
  if (!json.is_object()) return std::nullopt;
  const std::vector<std::string> none;
  return ViewRecord{json.value("folder", ""),     json.value("home", ""),
                    json.value("on-disk", none),  json.value("off-disk", none),
                    json.value("substitute", ""), json.value("beside-old-files", none)};
}

void ViewRecord::Write(const std::filesystem::path& log_directory) const {
  const Json json = {{"version", 1},
                     {"folder", folder},
                     {"home", home},
                     {"on-disk", on_disk},
                     {"off-disk", off_disk},
                     {"substitute", substitute},
                     {"beside-old-files", beside_old_files}};
  ReplaceFile(log_directory / kViewRecordFile, DumpJson(json, 1) + "\n");
}

bool ViewRecord::IsOnDisk(const std::string& path) const {
  const auto holds = [&](const std::string& place) { return LiesIn(path, place); };
  return path.starts_with('/') && std::ranges::any_of(on_disk, holds) &&
         std::ranges::none_of(off_disk, holds);
}

std::string ViewRecord::NameOf(const std::string& path) const {
  if (LiesIn(path, folder)) return std::filesystem::path(path).lexically_relative(folder);
  if (home.size() > 1 && LiesIn(path, home)) return "~" + path.substr(home.size());
  return path;
}

std::filesystem::path ViewRecord::PathOf(const std::string& name) const {
  if (LiesIn(name, "~")) return home + name.substr(1);
  return std::filesystem::path(folder) / name;
}

std::string ViewRecord::NameOfStored(const std::string& stored) const {
  const std::filesystem::path path = stored;
  if (LiesIn(stored, kOwnLayer)) return path.lexically_relative(kOwnLayer);
  if (!LiesIn(stored, kRootLayer)) return stored;
  return NameOf(("/" / path.lexically_relative(kRootLayer)).lexically_normal());
}

}  // namespace cleave
