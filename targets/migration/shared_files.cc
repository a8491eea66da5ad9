// See shared_files.h.
#include "targets/migration/shared_files.h"

#include <cctype>
#include <fstream>

#include "harness/base/format.h"

namespace cleave {
namespace {

bool NamesVariable(const std::string& text, const std::string& name) {
  const auto in_name = [&](size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (size_t at = 0; (at = text.find(name, at)) != std::string::npos; ++at) {
    if (!in_name(at - 1) && !in_name(at + name.size())) return true;
  }
  return false;
}

}  // namespace

std::string WhyItNeedsSharedFiles(const MigrationDescription& description, size_t command_nodes) {
  if (description.recovery) return "\"recovery\" restores into the folder of another node";
  std::vector<std::string> names = {"SOURCE_DATA", "DESTINATION_DATA"};
  const std::string json = DumpJson(description.json);
  if (command_nodes > 1) names.emplace_back("WORK");
  std::map<std::string, std::string> texts = {{description.file.filename(), json}};
  for (const auto& entry : std::filesystem::directory_iterator(description.file.parent_path())) {
    constexpr uintmax_t kLargestScript = 1'000'000;
    const std::string kind = entry.path().extension();
    if (kind == ".json" || kind == ".md") continue;
    if (!entry.is_regular_file() || entry.file_size() > kLargestScript) continue;
    std::getline(std::ifstream(entry.path()), texts[entry.path().filename()], '\0');
  }
  for (const auto& [file, text] : texts) {
    for (const std::string& name : names) {
      if (NamesVariable(text, name))
        return Format("{} uses {}, a folder of another node", file, name);
    }
  }
  return "";
}

}  // namespace cleave
