// See probed_files.h.
#include "nemesis/points/probed_files.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"

namespace cleave {
namespace {

/// How often the server has made each call, such as "create log.#".
std::map<std::string, uint64_t> CountsOfCalls(const Json& seen) {
  std::map<std::string, uint64_t> counts;
  for (const Json& row : ListAt(seen, "points")) {
    counts[row.at(2).back().get<std::string>()] += row.at(1).get<uint64_t>();
  }
  return counts;
}

}  // namespace

ProbedFiles::ProbedFiles(const Json& at_start) {
  const std::map<std::string, uint64_t> calls = CountsOfCalls(at_start);
  for (const auto& [call, count] : calls) {
    if (!call.starts_with("create ")) continue;
    const std::string file = call.substr(call.find(' ') + 1);
    const auto removed = calls.find(Format("remove {}", file));
    if (removed != calls.end() && removed->second >= count) made_in_start_[file] = count;
  }
}

std::vector<std::string> ProbedFiles::Given(const Json& now) const {
  std::map<std::string, uint64_t> calls = CountsOfCalls(now);
  std::vector<std::string> files;
  for (const auto& [file, count] : made_in_start_) {
    const bool kept = calls[Format("rename {}", file)] + calls[Format("link {}", file)] > 0;
    if (!kept && calls[Format("create {}", file)] <= count * CountAt(now, "life"))
      files.push_back(file);
  }
  return files;
}

}  // namespace cleave
