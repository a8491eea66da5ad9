// The agent's table of methods, to which each of its parts adds its own.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/base/json.h"
#include "harness/cluster/remote/agent/undo_journal.h"
#include "harness/run/asio.h"

namespace cleave {

class Channel;

/// A part keeps its state in what its functions capture. They are destroyed at the session's end.
/// A method's exception reaches the caller. No method may block for more than a few seconds.
class Agent {
 public:
  using Method = std::function<Json(const Json& arguments)>;
  using WaitingMethod = std::function<asio::awaitable<Json>(Json arguments)>;

  Agent(asio::io_context& io, Json session, std::filesystem::path folder);
  ~Agent();

  asio::io_context& io() const { return io_; }
  /// "run": an id; "node": this one's index in "nodes"; "controller": its addresses;
  /// "nodes": [{"name", "address", "addresses", "forwards"}] and "running": see Machine;
  /// "directory"; "mechanisms".
  const Json& session() const { return session_; }
  /// The agent's own, which is removed at the end.
  const std::filesystem::path& folder() const { return folder_; }
  UndoJournal& journal() { return journal_; }

  void Add(const std::string& name, Method method) { methods_[name] = std::move(method); }
  /// Later requests may overtake such a method, so it is not for AgentLink::Send.
  void AddWaiting(const std::string& name, WaitingMethod method) {
    waiting_[name] = std::move(method);
  }
  /// Adds a member to AgentLink::state.
  void AddState(const std::string& name, std::function<Json()> read) {
    states_[name] = std::move(read);
  }
  /// Says, before Serve, that a mechanism does not work here: see AgentLink::opened.
  void Lacks(const std::string& mechanism, const std::string& why) { lacks_[mechanism] = why; }
  void Push(const std::string& event, Json body);
  /// Bytes that wait for the link.
  size_t backlog() const;

  /// Answers `open`, and then every request until the controller leaves or is silent.
  void Serve(Json opened);

 private:
  asio::awaitable<void> Answer(Json request);

  asio::io_context& io_;
  Json session_, lacks_ = Json::object();
  std::filesystem::path folder_;
  UndoJournal journal_;
  std::shared_ptr<Channel> channel_;
  std::map<std::string, Method> methods_;
  std::map<std::string, WaitingMethod> waiting_;
  std::map<std::string, std::function<Json()>> states_;
};

}  // namespace cleave
