// See log_times.h. It polls, because inotify would wake it for every line of a busy log.
#include "harness/record/log_times.h"

#include <chrono>
#include <fstream>
#include <map>

namespace cleave {
namespace {

namespace fs = std::filesystem;

using LogSizes = std::map<fs::path, uint64_t>;

void FindNewLogs(const fs::path& nodes, LogSizes* sizes) {
  std::error_code ignored;
  for (fs::directory_iterator node(nodes, ignored), end; node != end; node.increment(ignored)) {
    for (fs::directory_iterator file(*node, ignored); file != end; file.increment(ignored)) {
      if (file->path().extension() == ".log") sizes->emplace(file->path(), 0);
    }
  }
}

}  // namespace

std::jthread WatchLogTimes(const fs::path& run, const fs::path& nodes) {
  using std::chrono::steady_clock;
  return std::jthread([run, nodes, start = steady_clock::now()](const std::stop_token& stop) {
    // A long run looks less often, to keep the file small.
    constexpr int64_t kFineMs = 20, kCoarseMs = 200, kLongRunMs = 600'000;
    std::ofstream out(run / kLogTimesFile);
    out << kLogTimesHead << '\n';
    LogSizes sizes;
    for (int64_t tick = 0;; ++tick) {
      const bool last = stop.stop_requested();
      if (last || tick % 10 == 0) FindNewLogs(nodes, &sizes);
      const int64_t now = (steady_clock::now() - start) / std::chrono::milliseconds(1);
      for (auto& [file, known] : sizes) {
        std::error_code gone;
        const uint64_t size = fs::file_size(file, gone);
        if (gone || size == known) continue;
        known = size;
        out << now << '\t' << size << '\t' << file.lexically_relative(nodes).string() << '\n';
      }
      if (last) return;
      std::this_thread::sleep_for(
          std::chrono::milliseconds(now < kLongRunMs ? kFineMs : kCoarseMs));
    }
  });
}

}  // namespace cleave
