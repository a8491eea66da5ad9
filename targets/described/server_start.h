// Starts the servers of a described store: writes their files, runs them, follows each start with
// "after_start", and passes on the values of "setup".
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "targets/described/after_start.h"
#include "targets/described/described_commands.h"
#include "targets/described/description.h"
#include "targets/described/readiness.h"

namespace cleave {

class ServerStart {
 public:
  /// `values` has the placeholders of each node, and gets those of "setup". All four must outlive
  /// this object.
  ServerStart(const UserDescription& description, const DescribedCommands& commands,
              std::map<std::string, Placeholders>& values, Readiness& readiness);

  /// Writes the files, and runs "setup" if the servers need its values. `first` is the node whose
  /// placeholders "setup" gets.
  asio::awaitable<void> Prepare(Cluster& cluster, const Node& first);
  /// Does what "localhost" asks for. Throws if a key needs local nodes, and these are not.
  void PrepareNetwork(Cluster& cluster) const;
  /// Says, after Prepare, that the nodes have the data of an earlier run. No start is then a first.
  static void NoteEarlierStarts(const Cluster& cluster);
  /// Runs the server by "start". All nodes must get their first start at once, or in their order.
  asio::awaitable<void> Start(Node& node);
  /// Runs the server by the command of this field.
  asio::awaitable<void> Run(Node& node, const char* field, const Command& command);
  /// Call it before the server is stopped.
  void Stops(const Node& node);

  asio::awaitable<bool> Ready(const Node& node);
  std::string WhyNotReady(const Node& node) const;
  /// Gives all nodes the values of "setup", if it has ended.
  void ShareSetupValues();

  /// The node's place in the cluster, from 0.
  size_t IndexOf(const Node& node) const;

 private:
  struct Progress;

  bool IsSetUp() const;
  std::vector<AfterStart::Step> StepsAfterStart(Node& node);
  asio::awaitable<std::string> AwaitSetup(Node& node);
  asio::awaitable<std::string> RunAfterStart(const Node& node) const;
  asio::awaitable<void> WriteFiles(Node& node) const;
  /// The placeholders of all nodes in their order. `there`: with the paths of their own machines.
  std::vector<Placeholders> AllValues(bool there) const;
  Program ProgramOf(const Node& node, const char* field, const Command& command) const;

  const UserDescription& description_;
  const DescribedCommands& commands_;
  std::map<std::string, Placeholders>& values_;
  Readiness& readiness_;
  const Cluster* cluster_ = nullptr;
  std::shared_ptr<Progress> progress_;
  bool has_setup_values_ = false;
};

/// Throws for a program that every run needs, if this machine lacks it.
void RequirePrograms(const UserDescription& file, const DescribedCommands& commands,
                     const Placeholders& any);

}  // namespace cleave
