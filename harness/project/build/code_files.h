// Finds the files of which a build consists: in a server's processes, and in a target's commands.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/base/json.h"

namespace cleave {

using CodeFiles = std::set<std::filesystem::path>;

/// Whether it is a program, a script or a library. Data and logs are no part of a build.
bool IsCodeFile(const std::filesystem::path& file);
bool HasEndingOfCode(const std::filesystem::path& file);
/// Whether it is a program or a library in ELF.
bool IsBinaryProgram(const std::filesystem::path& file);

/// Python opens only __pycache__/NAME.VERSION.pyc once it has compiled NAME.py.
std::filesystem::path SourceOfOpened(const std::filesystem::path& file);

/// The script and the jars that a process of this machine runs, and those of its libraries that are
/// not the system's. Its program is not among them. A file of the `build` that its arguments name
/// counts whatever its ending is, because it may be an archive or a script of any language.
CodeFiles CodeOfProcess(int pid, const CodeFiles& build = {});

/// The words of all texts in `commands`, split as a shell roughly would.
std::set<std::string> WordsOfCommands(const Json& commands);
/// The regular files that these words name, for a target file in `folder`.
CodeFiles FilesNamedBy(const Json& commands, const std::filesystem::path& folder);

}  // namespace cleave
