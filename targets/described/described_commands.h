// The commands of a description file, ready to run: the program is found, and placeholders are
// filled in.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/nodes/command.h"
#include "targets/described/placeholders.h"
#include "targets/described/requests/probe.h"

namespace cleave {

class RequestSender;

inline constexpr std::chrono::seconds kCheckTime{30};

/// What a node on another machine needs of a description.
struct Deployment {
  using Commands = std::map<std::string, std::vector<std::string>>;  // by field

  std::string store = {}, bin = {};  // the name of the target, and the folder of --bin there
  std::map<std::string, std::string> environment = {};  // of the file
  Commands programs = {};                               // that run on the node
  /// These run beside them, unless they need the libraries of `client`.
  Commands questions = {};
  std::vector<std::string> client = {};
  std::set<std::filesystem::path> uploads = {};  // beyond what the commands name
  Placeholders paths = {};                       // that are others on the node's machine
};

class DescribedCommands {
 public:
  /// `environment` has placeholders, too. `hint` says what to do when something is missing.
  DescribedCommands(std::filesystem::path file, std::map<std::string, std::string> environment,
                    std::string hint)
      : file_(std::move(file)), environment_(std::move(environment)), hint_(std::move(hint)) {}

  /// Lets the commands run with the user's HOME, in the view of their node. Those of clients get
  /// the clients' view, unless `clients_too`. Call it before SendRequests.
  void UseViews(std::filesystem::path home, bool clients_too) {
    home_ = std::move(home);
    clients_see_node_files_ = clients_too;
  }
  /// A start script may build a program that only the overlays have.
  void ExpectBuiltPrograms() { expects_builds_ = true; }
  /// Lets Ask send requests, in which these variables of the file are placeholders.
  void SendRequests(std::map<std::string, std::string> variables);
  /// Call SendRequests first.
  RequestSender& sender() const { return *sender_; }
  /// The placeholders of a request: `values`, and the variables of the file.
  Placeholders WithVariables(Placeholders values) const;

  /// Throws std::runtime_error with the file's name.
  [[noreturn]] void Fail(const std::string& words) const;
  /// On a line of its own, or "".
  std::string Hint() const { return hint_.empty() ? "" : "\n  " + hint_; }

  /// The command with its program as a path. A relative path starts at the folder of the file.
  /// Throws when the program does not exist.
  std::vector<std::string> Argv(const std::string& field, const std::vector<std::string>& command,
                                const Placeholders& values) const;
  /// A small environment with HOME={data}, and the variables of the file.
  std::map<std::string, std::string> EnvironmentOf(const Placeholders& values) const;
  /// The options for RunCommand or for a client, which run in the folder of the file.
  ChildOptions OnController(const std::string& field, const std::vector<std::string>& command,
                            const Placeholders& values) const;
  /// Runs the file's "check". Throws with its output and the hint if it fails.
  asio::awaitable<void> RequireCheck(const std::vector<std::string>& check,
                                     const Placeholders& values) const;

  /// Uploads what the commands need to a node that TakesUploads, and finds their programs there.
  /// Throws like Argv.
  asio::awaitable<void> Deploy(Node& node, Deployment what, Placeholders values);
  /// The node, if the command of this field was deployed on it; otherwise nullptr.
  Node* RemoteFor(const Node& node, const std::string& field) const;
  /// The placeholders with the paths of the node's machine.
  Placeholders ValuesOn(const Node& node, Placeholders values) const;
  /// Like OnController, but a deployed command gets the paths of the node's machine.
  ChildOptions OnNode(const Node& node, const std::string& field,
                      const std::vector<std::string>& command, Placeholders values) const;
  /// Runs what OnNode has returned, on the machine that it is meant for.
  asio::awaitable<CommandResult> Run(const Node& node, std::string field, ChildOptions command,
                                     std::chrono::milliseconds limit) const;
  /// Sends the probe's requests, or runs its command on the machine that it is meant for. Requests
  /// that have succeeded in `earlier` are left out. Throws like Argv, and when it is cancelled.
  asio::awaitable<ProbeAnswer> Ask(const Node& node, const NodeProbe& probe,
                                   const Placeholders& values, std::chrono::milliseconds limit,
                                   ProbeAnswer earlier) const;
  asio::awaitable<ProbeAnswer> Ask(const Node& node, const NodeProbe& probe,
                                   const Placeholders& values,
                                   std::chrono::milliseconds limit) const {
    return Ask(node, probe, values, limit, ProbeAnswer());
  }
  /// A check may ask for the server or for the client's libraries. So it must pass on the node or
  /// on the controller.
  asio::awaitable<void> RequireCheckOn(const Node& node, const std::vector<std::string>& check,
                                       const Placeholders& values) const;

 private:
  struct Remote {
    Node* node = nullptr;
    std::filesystem::path folder;  // {dir}
    std::map<std::string, std::string> environment;
    std::map<std::string, std::string> programs;  // by field
    Placeholders paths;                           // see Deployment
  };

  asio::awaitable<std::string> FindOn(Node& node, std::string field, ChildOptions asked) const;

  std::map<std::string, std::string> variables_;
  std::filesystem::path home_;  // empty: there are no views
  bool expects_builds_ = false;
  bool clients_see_node_files_ = false;
  std::shared_ptr<RequestSender> sender_;
  std::map<std::string, Remote> remotes_;  // by node
  const std::filesystem::path file_;
  const std::map<std::string, std::string> environment_;
  const std::string hint_;
};

}  // namespace cleave
