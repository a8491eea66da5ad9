// See write_file.h.
#include "harness/base/write_file.h"

#include <cerrno>
#include <fstream>

#include "harness/base/file_error.h"

namespace cleave {

void WriteFile(const std::filesystem::path& file, std::string_view text) {
  errno = 0;
  std::ofstream out(file, std::ios::binary);
  out << text;
  out.close();
  if (!out) ThrowFileError(errno == 0 ? EIO : errno, "cannot write", file);
}

void ReplaceFile(const std::filesystem::path& file, std::string_view text) {
  std::filesystem::path fresh = file;
  fresh += ".new";
  std::error_code error, ignored;
  try {
    WriteFile(fresh, text);
    std::filesystem::rename(fresh, file, error);
  } catch (const std::system_error& failed) {
    error = failed.code();
  }
  if (!error) return;
  std::filesystem::remove(fresh, ignored);
  ThrowFileError(error.value(), "cannot write", file);
}

}  // namespace cleave
