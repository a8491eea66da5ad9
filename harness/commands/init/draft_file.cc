// The last line of a failed draft has a checksum of the lines above it.
#include "harness/commands/init/draft_file.h"

#include <re2/re2.h>

#include <boost/crc.hpp>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "targets/described/private_fields.h"

namespace cleave {
namespace {

constexpr const char* kFailedDraft = "// `cleave init` replaces this draft unless you edit it: ";

std::string MarkedAsFailed(const std::string& text) {
  boost::crc_32_type sum;
  sum.process_bytes(text.data(), text.size());
  return Format("{}{}{}\n", text, kFailedDraft, sum.checksum());
}

/// Commands have placeholders. A path in any other key begins at the folder of the file.
void ReplaceUsersPaths(const std::string& folder, bool in_command, Json* json) {
  if (json->is_structured()) {
    for (const auto& part : json->items()) {
      if (part.key() == "files") continue;  // These are lines of text, and no paths.
      const bool command = in_command || part.key() == "start" || part.key() == "script" ||
                           part.key() == "command" ||
                           (part.key() == "client" && part.value().is_array());
      ReplaceUsersPaths(folder, command, &part.value());
    }
  }
  if (!json->is_string()) return;
  auto& text = json->get_ref<std::string&>();
  const std::pair<std::string, std::string> places[] = {{folder, "{dir}"},
                                                        {HomeOfUser(), "{home}"}};
  for (const auto& [path, name] : places) {
    if (path == "/") continue;
    if (in_command) {
      const std::string pattern =
          R"((^|^-\w|[=:,@\s"']|:///?))" + RE2::QuoteMeta(path) + R"(($|[/:,;\s"']))";
      RE2::GlobalReplace(&text, pattern, "\\1" + name + "\\2");
    } else if (std::error_code none; LiesIn(text, path) && std::filesystem::exists(text, none)) {
      text = std::filesystem::path(text).lexically_relative(folder);
    }
  }
}

}  // namespace

void RequireFreeName(const std::string& file) {
  const std::filesystem::file_status status = std::filesystem::symlink_status(file);
  if (!exists(status)) return;
  const std::string text = is_regular_file(status) ? ContentOfFile(file) : "";
  if (text == MarkedAsFailed(text.substr(0, text.rfind(kFailedDraft)))) return;
  throw UsageError(
      Format("{} exists already, so nothing was written: remove it, or choose another name", file));
}

void SaveDraft(const std::string& file, const std::string& text, bool fits) {
  RequireFreeName(file);  // The user may have edited it during the rehearsals.
  WriteFile(file, fits ? text : MarkedAsFailed(text));
}

void MakePortable(Draft* draft) { ReplaceUsersPaths(draft->folder, false, &draft->json); }

}  // namespace cleave
