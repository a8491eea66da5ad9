// See point_book.h. A trap cannot know which call comes next. So every point may spring it, but
// only after a delay that grows with its rank: a frequent point strikes if no better one has come.
#include "nemesis/points/point_book.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"

namespace cleave {
namespace {

using StrikeCounts = std::map<std::string, std::map<std::string, int64_t>>;

constexpr uint64_t kCommonCall = 100;  // times in a run
constexpr size_t kMostCounts = 1000;
constexpr int kSearchesRemembered = 4;
// Shares of the patience for which a point waits: if it is common, if it was struck before, and at
// most for its rank. Their sum leaves time for the last point to come.
constexpr double kWaitIfCommon = 0.2, kWaitIfStruck = 0.2, kWaitForRank = 0.4;

/// Empty if there is no file. Throws if it is damaged.
StrikeCounts ReadStrikes(const std::filesystem::path& file) {
  if (!std::filesystem::exists(file)) return {};
  const Json json = ParseJson(ContentOfFile(file));
  if (json.at("version") != 1) throw std::runtime_error("a newer Cleave has written it");
  return json.at("struck").get<StrikeCounts>();
}

bool IsCallOf(const std::vector<std::string>& kinds, const std::vector<std::string>& calls) {
  return !calls.empty() &&
         std::ranges::contains(kinds, calls.back().substr(0, calls.back().find(' ')));
}

}  // namespace

std::string PointBook::Remember(const std::filesystem::path& file) {
  try {
    strikes_ = ReadStrikes(file);
  } catch (const std::exception& error) {
    return Format("cannot read {}, so this run forgets what was hit; delete it to begin anew: {}",
                  file.string(), error.what());
  }
  file_ = file;
  return "";
}

void PointBook::Struck(const std::string& point, const std::string& how) {
  Struck(std::map<std::string, int64_t>{{point, 1}}, how);
}

std::map<std::string, int64_t> PointBook::StrikesOf(const std::string& how) const {
  std::map<std::string, int64_t> counts;
  for (const auto& [point, kinds] : strikes_) {
    if (kinds.contains(how)) counts[point] = kinds.at(how);
  }
  // Lines with random words make ever new kinds, and all counts go into each trap.
  for (int64_t least = 1; counts.size() > kMostCounts; least *= 2) {
    std::erase_if(counts, [least](const auto& one) { return one.second <= least; });
  }
  return counts;
}

void PointBook::Struck(const std::map<std::string, int64_t>& points, const std::string& how) {
  for (const auto& [point, count] : points) strikes_[point][how] += count;
  if (file_.empty() || points.empty()) return;
  try {
    // Several runs may share the file.
    std::filesystem::create_directories(file_.parent_path());
    const ScopedFd lock(open(file_.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
    flock(lock.get(), LOCK_EX);
    StrikeCounts all = ReadStrikes(file_);
    for (const auto& [point, count] : points) all[point][how] += count;
    const Json json = {{"version", 1}, {"struck", all}};
    ReplaceFile(file_, DumpJson(json, 1) + "\n");
    strikes_ = std::move(all);
  } catch (const std::exception& error) {
    problem_ = Format("cannot remember the points in {}: {}", file_.string(), error.what());
  }
}

void PointBook::Learn(const std::string& node, const Json& seen) {
  const bool first = !nodes_.contains(node);
  Seen& before = nodes_[node];
  const int life = seen.at("life");
  const bool restarted = std::exchange(before.life, life) != life && !first;
  recoveries_ += restarted;
  if (seen.contains("unlisted") && problem_.empty()) {
    problem_ = Format(
        "{} has more points than the {} that Cleave lists, so the search never chooses the others. "
        "A schedule can name them",
        node, seen.at("points").size());
  }
  for (const Json& row : seen.at("points")) {
    const std::string name = row.at(0);
    const uint64_t count = row.at(1), more = count - std::exchange(before.counts[name], count);
    if (more == 0) continue;
    Point& point = points_[name];
    row.at(2).get_to(point.calls);
    point.count += more;
    calls_[point.calls.back()] += more;
    point.recoveries += restarted;
    if (!restarted && !first) point.loaded = searches_;
  }
}

uint64_t PointBook::Frequency(const Point& point) const {
  uint64_t least = UINT64_MAX;
  for (const std::string& call : point.calls) {
    least = std::min(least, calls_.contains(call) ? calls_.at(call) : 0);
  }
  return least;
}

bool PointBook::UnderLoad(const Point& point) const {
  const bool lately = point.loaded >= 0 && searches_ - point.loaded <= kSearchesRemembered;
  return lately || (point.count > kCommonCall && point.count > 20 * uint64_t(recoveries_));
}

bool PointBook::OfRecovery(const Point& point) const {
  if (point.recoveries == 0 || (point.loaded >= 0 && Frequency(point) > kCommonCall)) return false;
  return point.loaded < 0 || point.count <= 3 * (point.recoveries + nodes_.size());
}

/// A strike of another kind counts a little, so that every point has had one soon.
double PointBook::Strikes(const std::string& name, const std::string& how) const {
  double strikes = 0;
  if (!strikes_.contains(name)) return strikes;
  for (const auto& [kind, times] : strikes_.at(name)) {
    strikes += static_cast<double>(times) * (kind == how ? 1 : 0.3);
  }
  return strikes;
}

double PointBook::Score(const std::string& name, const std::string& how) const {
  const Point& point = points_.at(name);
  // A file that was just made or renamed is where a store is most often between two states.
  const bool names = std::any_of(point.calls.begin(), point.calls.end() - 1, [](const auto& call) {
    return call.starts_with("create ") || call.starts_with("rename ");
  });
  const double weight = 1 + std::log2(1 + static_cast<double>(Frequency(point)));
  return (0.2 + Strikes(name, how) + 0.5 * point.missed) * weight * (names ? 0.6 : 1);
}

size_t PointBook::CountSeen(const std::vector<std::string>& calls) const {
  return std::ranges::count_if(
      points_, [&calls](const auto& point) { return IsCallOf(calls, point.second.calls); });
}

Json PointBook::TrapAtRarePoints(const std::string& how, const std::vector<std::string>& calls,
                                 int64_t patience, Random& random) const {
  constexpr double kShareIfNew = 0.25;
  const int64_t late = patience * 6 / 10;
  std::map<std::string, double> shares;
  // A start passes dozens of points, and those that are done must not catch every node.
  for (const auto& struck : strikes_)
    shares[struck.first] = kShareIfNew / (1 + 10 * std::pow(Strikes(struck.first, how), 2));
  for (const auto& [name, point] : points_) {
    shares.emplace(name, kShareIfNew);
    if (Frequency(point) > kCommonCall) shares[name] = 0;
  }
  Json delays = Json::array(), common = Json::array();
  for (const auto& [name, share] : shares)
    delays.push_back(Json::array({name, random.Chance(share) ? 0 : late}));
  for (const auto& [call, count] : calls_) {
    if (count > kCommonCall) common.push_back(call);
  }
  const Json others = {
      {"share", kShareIfNew}, {"ms", late}, {"common", common}, {"seed", random.Next()}};
  return {{"calls", calls}, {"delays", delays}, {"new", others}};
}

PointSearch PointBook::Search(const std::string& how, const std::vector<std::string>& calls,
                              bool may_restart, int64_t patience, int64_t start_time,
                              Random& random) {
  ++searches_;
  std::vector<std::pair<double, std::string>> ranked;
  for (const auto& [name, point] : points_) {
    if (!IsCallOf(calls, point.calls)) continue;
    ranked.emplace_back(Score(name, how) * (1 + 0.3 * random.Unit()), name);
  }
  std::ranges::sort(ranked);
  const auto loaded = [this](const auto& one) { return UnderLoad(points_[one.second]); };
  const auto recovers = [this](const auto& one) { return OfRecovery(points_[one.second]); };
  const auto seldom = [this](const Point& point) { return 2 * point.recoveries < recoveries_; };
  const auto best = std::ranges::find_if(ranked, recovers);
  PointSearch search;
  search.restart = may_restart && best != ranked.end() &&
                   random.Chance(best <= std::ranges::find_if(ranked, loaded) ? 0.6 : 0.25);
  if (search.restart) {
    search.wanted = best->second;
    // What only some recoveries do, such as fetching a snapshot, often needs a long absence.
    search.lags = random.Chance(seldom(points_[search.wanted]) ? 0.5 : 0.2);
  }

  const int64_t first = search.restart ? start_time : 0;
  const auto after = [&](double share) {
    return first + static_cast<int64_t>(share * static_cast<double>(patience));
  };
  const auto rivals = static_cast<double>(std::ranges::count_if(ranked, loaded));
  double ahead = 0;
  Json delays = Json::array(), common = Json::array();
  for (const auto& one : ranked) {
    const std::string& name = one.second;
    const Point& point = points_[name];
    int64_t delay = after((Frequency(point) > kCommonCall ? kWaitIfCommon : 0) +
                          (Strikes(name, how) > 0 ? kWaitIfStruck : 0) +
                          kWaitForRank * ahead / std::max(1.0, rivals));
    ahead += loaded(one);
    // A recovery passes its points in one order, so the early ones must stand back.
    if (search.restart && recovers(one)) {
      const bool rare = seldom(point) && Strikes(name, how) == 0 && random.Chance(0.3);
      delay = name == search.wanted || rare ? 0 : -1;
    }
    delays.push_back(Json::array({name, delay}));
  }
  for (const auto& [call, count] : calls_) {
    if (count > kCommonCall) common.push_back(call);
  }
  const Json others = {{"share", search.restart ? 0.3 : 0.5},
                       {"ms", after(kWaitIfCommon + kWaitForRank)},
                       {"common", common},
                       {"seed", random.Next()}};
  search.trap = {{"calls", calls}, {"delays", delays}, {"new", others}};
  return search;
}

}  // namespace cleave
