// See user_paths.h.
#include "harness/init/user_paths.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/common/user/placeholders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr size_t kLargestConfiguration = 1 << 20, kMostEntriesSeen = 2000;

bool SaysData(const std::string& name) {
  static const RE2 kData(
      R"((?i)data|stor(e|age)|state|snap|persist|(^|[^a-z])(wal|db|logs?|aof|pid))");
  return RE2::PartialMatch(name, kData);
}

bool SaysConfiguration(const std::string& name) {
  static const RE2 kWords("(?i)conf|cfg|setting|cluster|peers|nodes|servers|hosts|topology|cert");
  return RE2::PartialMatch(name, kWords);
}

bool IsCodeFile(const fs::path& path) {
  static const RE2 kCode(
      R"(\.(pyz?|[cm]?js|ts|jar|class|rb|pl|sh|exs?|beam|lua|php|so|dll|go|java))");
  return RE2::FullMatch(path.extension().string(), kCode) ||
         (!path.has_extension() && access(path.c_str(), X_OK) == 0);
}

bool IsConfigurationFile(const fs::path& path) {
  static const RE2 kSure(
      R"(.*\.(ya?ml|toml|ini|conf|config|cfg|properties|hcl|env|pem|crt|key|proto))");
  static const RE2 kPossible(R"(.*\.(json|txt|xml|csv))");
  const std::string name = path.filename();
  return RE2::FullMatch(name, kSure) ||
         (RE2::FullMatch(name, kPossible) &&
          (SaysConfiguration(name) || SaysConfiguration(path.parent_path().filename())));
}

/// The path itself if it is a file.
std::set<fs::path> FilesAt(const fs::path& path) {
  std::error_code none;
  if (is_regular_file(path, none)) return {path};
  std::set<fs::path> files;
  size_t seen = 0;
  for (fs::recursive_directory_iterator at(path, none), end; at != end && ++seen < kMostEntriesSeen;
       at.increment(none)) {
    if (at->is_regular_file(none)) files.insert(at->path());
  }
  return files;
}

bool LiesInFolder(const fs::path& path, const Draft& draft) {
  return *path.lexically_relative(draft.folder).begin() != "..";
}

/// Where the node has its counterpart of the path, below {data}.
std::string PlaceInData(const fs::path& path, const Draft& draft) {
  if (LiesInFolder(path, draft)) return path.lexically_relative(draft.folder);
  return WithReplaced(path.relative_path(), '/', '-');
}

fs::path WholePath(const std::string& text, const Draft& draft) {
  const fs::path path = (draft.folder / text).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

/// "/api" is more likely a part of a URL than a folder.
bool LeadsOutside(const std::string& text, const std::string& option) {
  static const RE2 kSystem("^/(usr|bin|lib|lib64|dev|proc|sys)/");
  if (text.starts_with("../")) return true;
  if (!text.starts_with('/') || text == "/" || RE2::PartialMatch(text, kSystem)) return false;
  std::error_code none;
  return SaysData(option + text) || RE2::PartialMatch(option, "(?i)dir") ||
         fs::exists(text.substr(0, text.find('/', 1)), none);
}

std::string MovedData(const std::string& text, Draft* draft) {
  const fs::path path = WholePath(text, *draft);
  std::error_code none;
  // A server need not make a folder that its README tells the user to make.
  const bool folder = is_directory(path, none);
  const std::string moved =
      folder ? "{data}" : "{data}/" + WithReplaced(PlaceInData(path, *draft), '/', '-');
  if (exists(path, none) || text.starts_with('/') || !LiesInFolder(path, *draft)) {
    draft->Note(text + " is a place for data. Cleave leaves it as it is, and gives the node " +
                moved + " instead, which is empty in each run.");
  }
  return moved + (text.ends_with('/') ? "/" : "");
}

/// The line of a configuration file, with its places for data below {data}.
std::string LineForNode(const std::string& line, Draft* draft) {
  static const RE2 kPath(R"(((?:^|.*?[\s"'=,>\[]))((?:\.\.)?/[\w.~@+-][\w./~@+-]*))");
  static const RE2 kComment(R"(^\s*(#|//|;))");
  re2::StringPiece rest(line);
  std::string result, before, text;
  while (!RE2::PartialMatch(line, kComment) && RE2::Consume(&rest, kPath, &before, &text)) {
    const fs::path path = WholePath(text, *draft);
    std::error_code none;
    const bool only_read =
        is_regular_file(path, none) && (IsCodeFile(path) || IsConfigurationFile(path));
    result += WithoutPlaceholders(before);
    result += LeadsOutside(text, before) && !only_read ? MovedData(text, draft) : text;
  }
  return result + WithoutPlaceholders(std::string(rest));
}

/// A server may rewrite its configuration, so it never gets the user's own file.
void CopyConfiguration(const fs::path& file, const std::string& place, Draft* draft) {
  if (file_size(file) > kLargestConfiguration) return;
  std::istringstream text(ContentOfFile(file));
  Json lines = Json::array();
  bool changed = !LiesInFolder(file, *draft);
  for (std::string line; std::getline(text, line);) {
    lines.push_back(LineForNode(line, draft));
    changed = changed || lines.back() != WithoutPlaceholders(line);
  }
  if (changed) {
    std::string name = "file_" + place;
    RE2::GlobalReplace(&name, R"(\W)", "_");
    draft->json["files"][name] = {{"in_data", place}, {"template", lines}};
    draft->comments["files"] = "Your configuration, with its places for data moved to {data}.";
    return;
  }
  Json& copies = draft->json["copy"];
  if (std::find(copies.begin(), copies.end(), place) == copies.end()) copies.push_back(place);
  draft->comments["copy"] =
      "Each server starts in its own folder {data}, which has only these files.";
}

std::string PathOfCode(const fs::path& path, const Draft& draft) {
  return LiesInFolder(path, draft) ? "{dir}/" + PlaceInData(path, draft) : path.string();
}

/// For a path such as conf/{id}.yaml or /srv/data/{port}.
std::string PathOfEachNode(const std::string& option, const std::string& text, Draft* draft) {
  if (!LeadsOutside(text, option)) return text;
  const fs::path path = WholePath(text, *draft);
  if (IsCodeFile(path)) return PathOfCode(path, *draft);
  if (!IsConfigurationFile(path)) return MovedData(text, draft);
  throw UsageError("give --start once for each node, so that Cleave can copy " + text);
}

std::string PathForNode(const std::string& option, const std::string& text, Draft* draft) {
  if (text.empty() || text.starts_with('{')) return text;
  if (text.find('{') != std::string::npos) return PathOfEachNode(option, text, draft);
  const fs::path path = WholePath(text, *draft);
  std::error_code none;
  if (text.ends_with("/*")) return PathOfCode(path, *draft);  // a class path of Java
  const bool outside = LeadsOutside(text, option);
  if (text.starts_with('/') && !outside) return text;
  if (!exists(path, none)) {
    const bool in_own_folder =
        path.parent_path() != draft->folder && exists(path.parent_path(), none);
    return outside || in_own_folder ? MovedData(text, draft) : text;
  }

  const bool of_configuration = SaysConfiguration(option);
  const bool of_data = SaysData(option) && !of_configuration;
  const bool of_code = RE2::PartialMatch(option, "^-cp$|classpath$|PATH$") && !of_data;
  // A subcommand or an id may happen to have the name of a folder.
  const bool mere_word = text.find_first_of("./") == std::string::npos && !of_data && !of_code &&
                         !of_configuration && !RE2::PartialMatch(option, "(?i)dir|path|file");
  if (mere_word) return text;
  const std::set<fs::path> files = FilesAt(path);
  const bool file = is_regular_file(path, none);
  const bool may_be_code = file || of_code || RE2::FullMatch(option, "(.*/)?(node|python[0-9.]*)");
  if (!of_data && may_be_code && std::ranges::any_of(files, IsCodeFile))
    return PathOfCode(path, *draft);

  static const RE2 kText(R"(\.(json|txt|xml|csv))");
  const bool plain = file && RE2::FullMatch(path.extension().string(), kText) && !SaysData(text);
  const bool sure = !files.empty() && std::ranges::all_of(files, IsConfigurationFile);
  if (of_data || !(of_configuration || plain || sure)) return MovedData(text, draft);
  const fs::path place = PlaceInData(path, *draft);
  for (const fs::path& each : files) {
    if (file) CopyConfiguration(each, place, draft);
    if (file || !IsConfigurationFile(each)) continue;
    CopyConfiguration(each, (place / each.lexically_relative(path)).lexically_normal(), draft);
  }
  return outside ? place.string() : text;
}

}  // namespace

std::string ArgumentForNode(const std::string& option, const std::string& word, Draft* draft) {
  std::string name, value;
  if (RE2::FullMatch(word, R"(([\w.-]+)=(.*))", &name, &value)) {
    return name + "=" + ArgumentForNode(name, value, draft);
  }
  if (RE2::FullMatch(word, "(\\w+://)(/.*)", &name, &value))
    return name + PathForNode(option, value, draft);
  if (RE2::FullMatch(word, "(-[A-Za-z])(/.*)", &name, &value))
    return name + PathForNode(name, value, draft);
  if (word.starts_with('-') || word.find("://") != std::string::npos) return word;
  const size_t end = word.find_first_of(":,");
  if (end == std::string::npos) return PathForNode(option, word, draft);
  return PathForNode(option, word.substr(0, end), draft) + word[end] +
         ArgumentForNode(option, word.substr(end + 1), draft);
}

void CopyUsualConfiguration(Draft* draft) {
  static const RE2 kFolder("(?i)conf|configs?|configurations?|cfg|etc|certs?");
  static const RE2 kOfTools(
      "(?i)^\\.[^e]|compose|^cargo|^pyproject|^setup|^tox|^pytest|^buf|^rust|"
      "^[tj]sconfig|^mkdocs|^gradle|^prometheus|lock|\\.proto$");
  for (const auto& entry :
       std::set(fs::directory_iterator(draft->folder), fs::directory_iterator())) {
    if (entry.is_directory() && !RE2::FullMatch(entry.path().filename().string(), kFolder))
      continue;
    for (const fs::path& file : FilesAt(entry)) {
      if (!IsConfigurationFile(file) || RE2::PartialMatch(file.filename().string(), kOfTools))
        continue;
      CopyConfiguration(file, PlaceInData(file, *draft), draft);
    }
  }
}

std::string ProgramOfUser(const std::string& word, const Draft& draft) {
  const bool is_path = word.find('/') != std::string::npos;
  const fs::path found = is_path ? WholePath(word, draft) : fs::path(FindUserProgram(word));
  if (access(found.c_str(), X_OK) != 0 || is_directory(found)) {
    throw UsageError("there is no executable program " + word +
                     (is_path ? " in " + draft.folder.string() : " in your PATH") +
                     ": build it first, and run `cleave init` where you would start it");
  }
  if (is_path) return word;
  const std::string usual = ":" + MinimalEnvironment({}).at("PATH") + ":";
  const bool known = usual.find(":" + found.parent_path().string() + ":") != std::string::npos;
  return known ? word : absolute(found).string();
}

}  // namespace cleave
