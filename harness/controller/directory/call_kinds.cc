// See call_kinds.h.
#include "harness/controller/directory/call_kinds.h"

#include "harness/base/format.h"
#include "harness/base/random.h"

namespace cleave {

std::string MaskedPath(const std::string& path) {
  std::string masked;
  for (auto at = path.begin(); at != path.end();) {
    const auto end = std::find_if(at, path.end(), [](unsigned char c) { return !std::isalnum(c); });
    const bool whole_folder = end - at == 2 && end != path.end() && *end == '/';
    const bool has_digit = std::any_of(at, end, [](unsigned char c) { return std::isdigit(c); });
    const bool hex = std::all_of(at, end, [](unsigned char c) { return std::isxdigit(c); });
    if (hex && (has_digit || whole_folder)) masked += '#', at = end;
    for (; at != end; ++at) {
      const bool digit = std::isdigit(static_cast<unsigned char>(*at)) != 0;
      if (!digit || !masked.ends_with('#')) masked += digit ? '#' : *at;
    }
    if (at != path.end()) masked += *at++;
  }
  return masked;
}

uint64_t ShapeOfCalls(const std::vector<LoggedCall>& calls) {
  uint64_t shape = 0;
  std::set<uint64_t> seen;
  uint64_t before = 0;
  for (const LoggedCall& call : calls) {
    const uint64_t one = MixedHash(call.kind, std::hash<std::string>()(MaskedPath(call.path)));
    const uint64_t pair = MixedHash(std::exchange(before, one), one);
    if (seen.insert(pair).second) shape = MixedHash(shape, pair);
  }
  return std::ranges::any_of(calls, &LoggedCall::ChangesData) ? shape : 0;
}

std::string VerbOfCall(const LoggedCall& call) {
  constexpr const char* kVerbs[] = {"create",          "link",   "remove", "rename", "exchange",
                                    "write",           "resize", "evict",  "change", "sync",
                                    "sync everything", "sync",   "",       "print",  "restart"};
  static_assert(std::size(kVerbs) == LoggedCall::kRestart + 1);
  return call.kind == LoggedCall::kRefused ? call.bytes : kVerbs[call.kind];
}

std::string KindOfCall(const Recording& recording, size_t place) {
  const LoggedCall& call = recording.calls()[place];
  const std::string verb = VerbOfCall(call);
  if (call.file != kNoFile)
    return Format("{} {}", verb, MaskedPath(recording.files()[call.file].last_path));
  // Only the line's first word counts, because the rest may be a value that varies.
  const auto letter = [](unsigned char c) { return std::isalpha(c) != 0; };
  return Format("{} {}", verb,
                std::string(call.bytes.begin(), std::ranges::find_if_not(call.bytes, letter)));
}

std::string KindOfPoint(const Recording& recording, size_t point) {
  return Format("{}\n{}", point > 1 ? KindOfCall(recording, point - 2) : "",
                point > 0 ? KindOfCall(recording, point - 1) : "");
}

std::map<size_t, size_t> RoundsOfPoints(const Recording& recording, size_t first, uint64_t seed,
                                        const std::function<bool(const LoggedCall&)>& chosen) {
  std::map<std::pair<bool, std::string>, std::vector<size_t>> kinds;
  for (size_t point = first; point <= recording.calls().size(); ++point) {
    if (chosen && !chosen(recording.calls()[point - 1])) continue;
    kinds[{recording.LinesAt(point).empty(), KindOfPoint(recording, point)}].push_back(point);
  }
  Random random(seed);
  std::map<size_t, size_t> rounds;
  for (auto& [kind, points] : kinds) {
    rounds[points.back()] = 1;
    rounds[points.front()] = 0;
    std::erase_if(points, [&](size_t point) { return rounds.contains(point); });
    random.Shuffle(points);
    for (size_t i = 0; i < points.size(); ++i) rounds[points[i]] = i + 2;
  }
  return rounds;
}

std::set<size_t> OneCallOfEachKind(const Recording& recording,
                                   const std::function<bool(const LoggedCall&)>& chosen) {
  std::map<std::string, size_t> kinds;
  for (size_t call = 0; call < recording.calls().size(); ++call) {
    if (!chosen(recording.calls()[call])) continue;
    size_t& one = kinds.try_emplace(KindOfCall(recording, call), call).first->second;
    if (recording.LinesAt(one).empty()) one = call;
  }
  std::set<size_t> calls;
  for (const auto& [kind, call] : kinds) calls.insert(call);
  return calls;
}

std::vector<size_t> PointsOfLines(const Recording& recording, size_t first) {
  std::vector<size_t> points;
  for (size_t point = first; point <= recording.calls().size(); ++point) {
    if (recording.calls()[point - 1].kind == LoggedCall::kLine) points.push_back(point);
  }
  return points;
}

}  // namespace cleave
