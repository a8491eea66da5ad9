// A small cluster on which ordinary programs say what they notice of a fault.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "harness/run/asio.h"
#include "harness/run/cluster.h"
#include "harness/run/target.h"
#include "nemesis/nemesis.h"

namespace cleave {

/// On each node runs a perl program that echoes datagrams, sends some to the others all the
/// time, and answers questions of the controller. It has several processes, and starts those again
/// that are killed.
class TrialCluster {
 public:
  /// `running`: a store runs there in place of the program, so nobody answers questions.
  explicit TrialCluster(std::shared_ptr<Cluster> cluster, bool running = false);

  bool answers() const { return !running_; }
  int nodes() const { return static_cast<int>(cluster_->nodes().size()); }
  /// Seconds by which the clock of n1 is ahead of the controller's without any fault.
  double skew() const { return usual_.front().skew; }

  /// Returns once all nodes answer. Throws if they do not.
  asio::awaitable<void> Start();
  /// What the program on n1 answers; null if there is no answer in time. Questions:
  ///   "ping/n2/COUNT/BYTES"  sends n2 so many datagrams: how many answers came, and when
  ///   "time", "spin"         its wall clock; the share of the time in which a busy program runs
  ///   "connection/n2"        whether a TCP connection to n2 works
  ///   "disk"                 how long it takes to write and sync a file, and the error
  ///   "restarts"             how many of its processes were killed and started again
  ///   "version"              1, or 2 after an upgrade
  asio::awaitable<Json> Ask(std::string question, std::chrono::milliseconds patience = kPatience) {
    return Ask(0, std::move(question), patience);
  }
  /// What is not as it should be between healthy nodes, in words; "" if all is well.
  asio::awaitable<std::string> WhatIsWrong();
  FaultContext& context() { return nemesis_.context(); }
  /// Starts or stops a fault, as in a run.
  asio::awaitable<Completion> Do(const std::string& f, const Json& parameters = nullptr);

 private:
  static constexpr std::chrono::milliseconds kPatience{5'000};
  asio::awaitable<Json> Ask(int node, std::string question, std::chrono::milliseconds patience);

  std::string NextName(int node) const { return cluster_->nodes()[(node + 1) % nodes()]->name(); }

  struct Usual {
    double skew = 0;        // seconds
    double round_trip = 0;  // milliseconds, to the next node
  };

  std::shared_ptr<Cluster> cluster_;
  bool running_;
  std::vector<Usual> usual_;
  std::unique_ptr<Target> target_;
  Nemesis nemesis_;
};

}  // namespace cleave
