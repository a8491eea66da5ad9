// See code_files.h, and proc(5). A process may end at any moment, so no error is one here.
#include "harness/project/build/code_files.h"

#include <algorithm>
#include <fstream>

#include "harness/base/read_file.h"
#include "harness/base/split.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool IsLibraryOfSystem(const std::string& path) {
  return path.starts_with("/usr/lib") || path.starts_with("/lib");
}

}  // namespace

bool IsBinaryProgram(const fs::path& file) {
  std::string magic(4, '\0');
  std::ifstream(file, std::ios::binary).read(magic.data(), std::ssize(magic));
  return magic == "\177ELF";
}

bool HasEndingOfCode(const fs::path& file) {
  constexpr std::string_view kEndings[] = {".beam", ".cjs", ".class", ".dll", ".exs", ".jar",
                                           ".js",   ".lua", ".mjs",   ".php", ".pl",  ".py",
                                           ".rb",   ".sh",  ".so",    ".ts",  ".wasm"};
  return std::ranges::contains(kEndings, file.extension().string()) ||
         file.filename().string().contains(".so.");
}

bool IsCodeFile(const fs::path& file) {
  std::error_code gone;
  const fs::file_status status = fs::status(file, gone);
  if (!is_regular_file(status)) return false;
  return (status.permissions() & fs::perms::owner_exec) != fs::perms::none || HasEndingOfCode(file);
}

fs::path SourceOfOpened(const fs::path& file) {
  if (file.parent_path().filename() != "__pycache__") return file;
  return file.parent_path().parent_path() / file.stem().replace_extension(".py");
}

CodeFiles CodeOfProcess(int pid, const CodeFiles& build) {
  const fs::path process = fs::path("/proc") / std::to_string(pid);
  std::error_code gone;
  CodeFiles files;
  const fs::path directory = read_symlink(process / "cwd", gone);
  for (const std::string& word : SplitAt(ContentOfFile(process / "cmdline"), '\0')) {
    files.insert((directory / word).lexically_normal());
  }

  for (const std::string& line : SplitLines(ContentOfFile(process / "maps"))) {
    const size_t path = line.find('/');
    if (path == std::string::npos || !line.contains(" r-xp ")) continue;
    if (!IsLibraryOfSystem(line.substr(path))) files.insert(line.substr(path));
  }

  for (fs::directory_iterator fd(process / "fd", gone), end; fd != end; fd.increment(gone)) {
    const fs::path file = read_symlink(fd->path(), gone);
    if (file.extension() == ".jar") files.insert(file);
  }
  std::erase_if(files,
                [&](const fs::path& file) { return !IsCodeFile(file) && !build.contains(file); });
  return files;
}

std::set<std::string> WordsOfCommands(const Json& commands) {
  std::set<std::string> words;
  const Json values = commands.flatten();
  for (const Json& value : values) {
    if (!value.is_string()) continue;
    std::string text = value.get<std::string>();
    words.insert(text);  // A path may have blanks.
    const auto separates = [](char c) {
      return std::string_view("\"'`;&|()=,").contains(c);
    };
    std::ranges::replace_if(text, separates, ' ');
    for (const std::string& word : SplitWords(text)) words.insert(word);
  }
  return words;
}

CodeFiles FilesNamedBy(const Json& commands, const fs::path& folder) {
  constexpr std::string_view kFolder = "{dir}/";
  CodeFiles files;
  for (const std::string& word : WordsOfCommands(commands)) {
    const fs::path file = folder / word.substr(word.starts_with(kFolder) ? kFolder.size() : 0);
    if (std::error_code none; is_regular_file(file, none)) files.insert(file.lexically_normal());
  }
  return files;
}

}  // namespace cleave
