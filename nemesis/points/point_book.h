// What is known of a store's points, and which of them to strike next. A point that was struck less
// often goes before others, and so does one that the store passes seldom.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/random.h"

namespace cleave {

/// How to look for the next point.
struct PointSearch {
  bool restart = false;     // the point is one of a recovery, so a node must start again
  bool lags = false;        // that node stays down for long before
  std::string wanted = {};  // the point of that recovery
  Json trap = {};           // see harness/run/faults/call_traps.h
};

class PointBook {
 public:
  /// Reads what earlier runs have struck, and adds to this file from now on. Returns what is wrong
  /// with it; then it is left alone.
  std::string Remember(const std::filesystem::path& file);
  /// A warning that points were not listed, or that a strike was not added to the file; or "".
  const std::string& problem() const { return problem_; }

  /// Takes a node's answer to the task "points".
  void Learn(const std::string& node, const Json& seen);
  /// `how` is the kind of strike, and `calls` are those that it fits. The trap prefers points by
  /// letting the others wait for parts of `patience`, in milliseconds. After a restart, the points
  /// of the load also wait for `start_time`.
  PointSearch Search(const std::string& how, const std::vector<std::string>& calls,
                     bool may_restart, int64_t patience, int64_t start_time, Random& random);
  /// A trap for a node that is about to do rare work, which passes its points in one order. Only
  /// some of them spring it, so that the later ones get their turn. Common points come last.
  Json TrapAtRarePoints(const std::string& how, const std::vector<std::string>& calls,
                        int64_t patience, Random& random) const;
  void Struck(const std::string& point, const std::string& how);
  void Struck(const std::map<std::string, int64_t>& points, const std::string& how);
  /// How often this and earlier runs have struck each point in this way.
  std::map<std::string, int64_t> StrikesOf(const std::string& how) const;
  /// The wanted point did not come.
  void Missed(const std::string& point) { ++points_[point].missed; }
  /// How many points of these calls this run has seen.
  size_t CountSeen(const std::vector<std::string>& calls) const;

  /// Nanoseconds: --nemesis-interval.
  int64_t interval = 5'000'000'000;
  /// The faults that look for a point or strike one, and so should not be stopped yet.
  std::set<std::string> busy;

 private:
  struct Point {
    std::vector<std::string> calls = {};  // its own call last
    uint64_t count = 0;
    int recoveries = 0;  // in which it was seen
    int loaded = -1;     // the last search before which a server that kept running passed it
    int missed = 0;
  };
  struct Seen {
    int life = 0;
    std::map<std::string, uint64_t> counts = {};
  };

  /// Lower scores go first.
  double Score(const std::string& name, const std::string& how) const;
  double Strikes(const std::string& name, const std::string& how) const;
  /// Of its rarest call.
  uint64_t Frequency(const Point& point) const;
  bool UnderLoad(const Point& point) const;
  bool OfRecovery(const Point& point) const;

  std::map<std::string, Point> points_;
  std::map<std::string, uint64_t> calls_;  // how often each was made
  std::map<std::string, Seen> nodes_;
  std::map<std::string, std::map<std::string, int64_t>> strikes_;  // by point, then by kind
  int searches_ = 0, recoveries_ = 0;
  std::filesystem::path file_;
  std::string problem_;
};

}  // namespace cleave
