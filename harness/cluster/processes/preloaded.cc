// See preloaded.h. The build embeds the libraries.
#include "harness/cluster/processes/preloaded.h"

#include <cstdlib>
#include <fstream>
#include <span>

namespace cleave {
namespace {

const unsigned char kBacktraceLibrary[] = {
#include "backtrace_image.inc"
};
const unsigned char kRepeatCallsLibrary[] = {
#include "repeat_calls_image.inc"
};

void JoinVariable(const char* name, const std::string& more) {
  const char* before = getenv(name);
  if (before != nullptr && std::string_view(before).ends_with(more)) return;
  setenv(name, (before == nullptr ? more : before + (":" + more)).c_str(), 1);
}

}  // namespace

void Preload(Preloaded library, const std::filesystem::path& place) {
  using Image = std::span<const unsigned char>;
  const Image image =
      library == Preloaded::kBacktrace ? Image(kBacktraceLibrary) : Image(kRepeatCallsLibrary);
  std::ofstream file(place, std::ios::binary);
  file.write(reinterpret_cast<const char*>(image.data()), std::ssize(image));
  file.close();
  if (!file) return;
  JoinVariable("LD_PRELOAD", place);
  JoinVariable("ASAN_OPTIONS", "verify_asan_link_order=0");
}

}  // namespace cleave
