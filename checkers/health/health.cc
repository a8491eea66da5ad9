// See health.h.
#include "checkers/health/health.h"

#include <algorithm>
#include <sstream>

namespace cleave {
namespace {

std::vector<ResourceSample> ReadResourceSamples(std::istream& in) {
  constexpr int64_t kMostMs = INT64_MAX / 1'000'000, kMostAmount = int64_t{1} << 56;
  std::vector<ResourceSample> samples;
  std::string line;
  if (!std::getline(in, line) || line != kResourcesHead) return samples;
  while (std::getline(in, line) && !in.eof()) {  // A line without its end is torn.
    std::istringstream fields(line);
    ResourceSample s;
    if (!(fields >> s) || s.ms < 0 || s.ms > kMostMs) continue;
    const auto [least, most] =
        std::minmax({s.load, s.memory, s.allocated, s.descriptors, s.files, s.disk});
    if (least >= 0 && most < kMostAmount) samples.push_back(std::move(s));
  }
  return samples;
}

void NoteAmount(int64_t amount, Json& figures) {
  if (figures.is_null()) figures = {{"first", amount}, {"peak", amount}};
  figures["peak"] = std::max(amount, figures["peak"].get<int64_t>());
  figures["last"] = amount;
}

}  // namespace

Json HealthOfRun(const History& history, std::istream& in, int64_t value_size) {
  std::vector<ResourceSample> samples = ReadResourceSamples(in);
  // Servers that start or shut down have no steady figures.
  const auto times = history.times();
  std::erase_if(samples, [&](const ResourceSample& s) {
    const int64_t time = s.ms * 1'000'000;
    return times.empty() || time < times.front().call || time > times.back().call;
  });
  Json warnings = Json::array(), resources = Json::object();
  for (const auto& found :
       {FindSlowdown(history, samples), FindGrowth(history, samples, value_size)}) {
    for (const auto& [name, text] : found) warnings.push_back({{"name", name}, {"text", text}});
  }
  for (const ResourceSample& sample : samples) {
    if (sample.node == "-") continue;
    NoteAmount(sample.memory, resources[sample.node]["memory"]);
    NoteAmount(sample.descriptors, resources[sample.node]["descriptors"]);
    NoteAmount(sample.disk, resources[sample.node]["disk"]);
  }
  if (warnings.empty() && resources.empty()) return nullptr;
  return {{"warnings", std::move(warnings)}, {"resources", std::move(resources)}};
}

}  // namespace cleave
