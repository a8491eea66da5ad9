// See log_times.h. It polls, because inotify would wake it for every line of a busy log.
#include "harness/record/log_times.h"

#include <algorithm>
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

uint64_t GrownLog::SizeAt(int64_t time) const {
  const auto later = std::ranges::upper_bound(growths, time, {}, &LogGrowth::time);
  return later == growths.begin() ? 0 : std::prev(later)->size;
}

std::vector<GrownLog> FindGrownLogs(const fs::path& run) {
  std::map<fs::path, std::vector<LogGrowth>> growths;
  std::ifstream in(run / kLogTimesFile);
  std::string name;
  if (std::getline(in, name) && name == kLogTimesHead) {
    for (uint64_t ms = 0, size = 0; std::getline(in >> ms >> size >> std::ws, name);) {
      std::vector<LogGrowth>& of_file = growths[run / "nodes" / name];
      if (!of_file.empty() && size < of_file.back().size) of_file.clear();  // it was rotated
      of_file.push_back({static_cast<int64_t>(ms % (uint64_t{1} << 40)) * 1'000'000, size});
    }
  }
  std::vector<GrownLog> logs;
  std::error_code gone;
  for (fs::directory_iterator node(run / "nodes", gone), end; node != end; node.increment(gone)) {
    for (fs::directory_iterator file(*node, gone); file != end; file.increment(gone)) {
      if (file->path().extension() != ".log" || !file->is_regular_file(gone)) continue;
      if (file->path().filename() == "clock.log") continue;  // Cleave's readings of the clock
      GrownLog log{file->path(), file->file_size(gone), growths[file->path()]};
      // A suite keeps only the end of some logs.
      if (!log.growths.empty() && log.size < log.growths.back().size) log.growths.clear();
      logs.push_back(std::move(log));
    }
  }
  std::ranges::sort(logs, {}, [](const GrownLog& log) { return std::tie(log.size, log.file); });
  return logs;
}

}  // namespace cleave
