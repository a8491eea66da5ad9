// The links of a storm, which its script opens and closes from the run's thread.
#pragma once

#include <algorithm>
#include <chrono>
#include <mutex>
#include <optional>

#include "harness/run/cluster.h"
#include "harness/run/faults/link_gate.h"
#include "nemesis/leaders/majorities.h"

namespace cleave {

class SwitchedLinks : public LinkGate {
 public:
  /// These nodes belong to other replica groups. Their links are open, and never slow.
  void SetOutsiders(NodeGroup outsiders) {
    const std::lock_guard lock(mutex_);
    outsiders_ = std::move(outsiders);
  }
  /// Until the next Connect, the outsiders reach only the connected nodes and each other. Returns
  /// whether that is new.
  bool CutOffAbsent() {
    const std::lock_guard lock(mutex_);
    return !outsiders_.empty() && !std::exchange(absent_cut_off_, true);
  }
  /// Opens the links within the group and `further` ones, and closes all others between members.
  void Connect(NodeGroup group, std::set<Link> further = {}) {
    const std::lock_guard lock(mutex_);
    group_ = std::move(group);
    further_ = std::move(further);
    absent_cut_off_ = false;
    released_until_.clear();
    held_.clear();
    exchange_.reset();
  }
  /// Until the next Connect, so many messages pass of which each answers the one before. The answer
  /// to the last one closes all links. Only the gate is quick enough for that.
  void CloseAfter(int messages) {
    const std::lock_guard lock(mutex_);
    exchange_ = Exchange{messages, std::chrono::steady_clock::now().time_since_epoch().count()};
  }
  /// The node that has begun those messages, once the links have closed.
  std::optional<int> Interrupted() {
    const std::lock_guard lock(mutex_);
    return exchange_ && group_.empty() ? exchange_->first : std::nullopt;
  }
  /// Until the next Connect, a closed link passes what has come before this time.
  void Release(Link link, std::chrono::steady_clock::time_point until) {
    const std::lock_guard lock(mutex_);
    released_until_[link] = until.time_since_epoch().count();
  }
  /// Whether the closed link has held a message since the last Connect.
  bool Holds(Link link) {
    const std::lock_guard lock(mutex_);
    return held_.contains(link);
  }
  void SetDelay(std::chrono::nanoseconds delay) {
    const std::lock_guard lock(mutex_);
    delay_ = delay.count();
  }
  /// Returns whether the links were slow.
  bool EndDelay() {
    const std::lock_guard lock(mutex_);
    return std::exchange(delay_, 0) > 0;
  }
  /// Drops what waits on the links of these nodes.
  void DropHeld(const NodeGroup& nodes) {
    const std::lock_guard lock(mutex_);
    for (const int node : nodes) {
      dropped_until_[node] = std::chrono::steady_clock::now().time_since_epoch().count();
    }
  }
  /// The node that has sent the most bytes since the last call; -1 if none has sent any.
  int TakeLoudest() {
    const std::lock_guard lock(mutex_);
    const auto bytes = std::exchange(bytes_, {});
    const auto most = std::ranges::max_element(bytes, {}, &std::pair<const int, size_t>::second);
    return most == bytes.end() ? -1 : most->first;
  }

  /// Nothing else wakes the relay when a link opens.
  int64_t Advance(int64_t now) override { return now + kPoll.count(); }
  bool Drops(Link link, int64_t came) override {
    const std::lock_guard lock(mutex_);
    return came < std::max(dropped_until_[link.first], dropped_until_[link.second]);
  }
  bool Admit(Link link, size_t bytes, int64_t came, int64_t now) override {
    const std::lock_guard lock(mutex_);
    if (outsiders_.contains(link.first) || outsiders_.contains(link.second)) {
      const auto present = [this](int n) { return outsiders_.contains(n) || group_.contains(n); };
      return !absent_cut_off_ || (present(link.first) && present(link.second));
    }
    if (released_until_.contains(link) && came < released_until_[link]) return true;
    const bool within = group_.contains(link.first) && group_.contains(link.second);
    const bool closed = !within && !further_.contains(link);
    if (closed) held_.insert(link);
    if (closed || now < came + delay_) return false;
    if (exchange_ && !exchange_->Passes(link, bytes, came)) {
      group_.clear();
      return false;
    }
    // What was held for long says only who has led before.
    if (now < came + delay_ + 5 * kPoll.count()) bytes_[link.first] += bytes;
    return true;
  }

 private:
  static constexpr std::chrono::nanoseconds kPoll = std::chrono::milliseconds(3);

  /// Counts messages as Lamport's clocks do, so further packets and further voters add nothing.
  struct Exchange {
    bool Passes(Link link, size_t bytes, int64_t came) {
      constexpr size_t kSmallestMessage = 8;  // A shorter packet only keeps a connection alive.
      if (bytes < kSmallestMessage || came < since) return true;
      if (!first) first = link.first;
      const int number = heard[link.first] + 1;
      if (number > most) return false;
      heard[link.second] = std::max(heard[link.second], number);
      return true;
    }

    int most;
    int64_t since;
    std::optional<int> first = std::nullopt;
    std::map<int, int> heard = {};  // the highest number that has reached each node
  };

  std::mutex mutex_;
  std::optional<Exchange> exchange_;
  NodeGroup group_, outsiders_;
  bool absent_cut_off_ = false;
  std::set<Link> further_, held_;
  int64_t delay_ = 0;
  std::map<int, int64_t> dropped_until_;
  std::map<Link, int64_t> released_until_;
  std::map<int, size_t> bytes_;
};

}  // namespace cleave
