// Finds the parts of an access that lie outside the URL, where the store's own tool would look. A
// source is "$VARIABLE", "$VARIABLE/file" or "~/file". With a leading "<", it names a file that has
// the value. With a leading "!", Cleave cannot honour it, and refuses it if it is present.
#pragma once

#include <string>
#include <vector>

namespace cleave {

/// Throws UsageError.
[[noreturn]] void RefuseAccess(const std::string& why);

/// False for a parameter of the URL.
bool IsAmbient(const std::string& source);

/// The value of the first source that is present, or "". `field` is the parameter that would take
/// their place, for messages; "": there is none.
std::string AmbientValue(const std::vector<std::string>& sources, const std::string& field = "");

/// The absolute path of a file that must exist. `what` is for the message.
std::string ReadablePath(const std::string& what, const std::string& given);

struct SettingsFile {
  std::string path, text;  // The text is UTF-8, and empty if there is no such file.
};

/// Reads the first file that a source names. The source "config:NAME" is the setting NAME of
/// `config`. Adds the file's secrets to those that Redact hides.
SettingsFile ReadSettingsFile(const std::vector<std::string>& sources, const std::string& config);
SettingsFile ReadSettingsFile(const std::string& path);

}  // namespace cleave
