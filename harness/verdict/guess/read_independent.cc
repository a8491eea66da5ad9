// See read_independent.h.
#include "harness/verdict/guess/read_independent.h"

#include <fstream>

#include "harness/verdict/guess/guess_model.h"

namespace cleave {

std::optional<History> ReadIfIndependent(const std::filesystem::path& file, ReadOptions options) {
  std::error_code error;  // reading the file reports it
  if (options.independent || file == "-" || !is_regular_file(file, error)) return std::nullopt;
  std::string beginning(size_t{128} << 10, '\0');
  if (!std::ifstream(file).read(beginning.data(), std::ssize(beginning))) return std::nullopt;
  if (beginning[0] == '[') beginning[0] = ' ';  // the vector of events is not closed yet
  try {
    if (!LooksIndependent(ReadHistoryText(beginning, "", options))) return std::nullopt;
    options.independent = true;
    return ReadHistory(file, options);
  } catch (const HistoryError&) {
    return std::nullopt;
  }
}

}  // namespace cleave
