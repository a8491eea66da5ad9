// The controller's link to the agent on one machine. README.md has the protocol.
// Nothing here blocks: a slow machine delays only those who wait for its answers.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>

#include "harness/base/json.h"
#include "harness/cluster/remote/cluster_file.h"
#include "harness/run/asio.h"

namespace cleave {

/// The link is down. Every other failure of a call is a plain std::runtime_error.
class AgentLost : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// Used by one thread. Destroying it ends the agent, which then cleans up unobserved.
class AgentLink {
 public:
  AgentLink(asio::io_context& io, Machine machine);
  ~AgentLink();

  Machine& machine() { return machine_; }
  const Machine& machine() const { return machine_; }

  /// Uploads and starts the agent. Returns its greeting: see AgentGreeting, and "ssh".
  asio::awaitable<Json> Connect();
  /// Lets the agent take the machine, and undo what a killed one left: see Agent::session.
  asio::awaitable<void> Open(Json session);
  /// The answer to Open: "folder", "healed" (texts), "lacks" (the reason for each mechanism).
  const Json& opened() const { return opened_; }
  /// Connects and opens again, e.g. after a container has restarted. In between, the handlers of
  /// the event "greeted" get the greeting, and may change session(). The new agent knows no fault.
  /// Then calls the handlers of the event "reconnected".
  asio::awaitable<void> Reconnect();
  Json& session() { return session_; }
  /// Waits until the agent has cleaned up and ended. Returns what may be left, or "".
  asio::awaitable<std::string> Close();

  /// Sends the request once it is awaited. The agent begins requests in their order.
  asio::awaitable<Json> Call(std::string method, Json arguments);
  /// The same for a request that waits for the store. `what` is that of a Wait.
  asio::awaitable<Json> CallAndWait(std::string method, Json arguments, std::string what);
  /// Sends it now, and does not wait. The next Settle throws if it failed.
  void Send(const std::string& method, Json arguments);
  /// Waits until all that was sent is done, and refreshes state().
  asio::awaitable<void> Settle();
  /// A member for each Agent::AddState, as of the last Settle.
  const Json& state() const { return state_; }
  void ForgetState(const std::string& name) { state_.erase(name); }
  /// Adds a handler for what Agent::Push sends. The link itself raises "down" and "reconnected".
  void OnEvent(const std::string& event, std::function<void(const Json&)> handler);

  /// Every wait for the machine's store, engine or kubelet.
  struct Wait {
    std::function<bool()> done;
    std::function<std::string()> what;  // continues "waiting for"
    std::chrono::seconds limit;
    std::chrono::milliseconds least{100};  // how long it may last after Hurry
  };
  /// Says what it waits for if that takes long. Throws at the limit, and soon after Hurry.
  asio::awaitable<void> WaitFor(Wait wait);
  /// The user wants the run to end. Work that was begun goes on without the controller.
  void Hurry();
  bool OutOfPatience() const { return std::chrono::steady_clock::now() > patience_ends_; }

  /// While this is on, the agent may be silent or gone without being lost, because its container
  /// is paused or killed. Settle then returns at once, and Send drops what it cannot send.
  void ExpectAbsence(bool expected);
  /// From now on, a link that goes down is absent and not lost, until Lose says otherwise.
  void ExpectRestarts() { restarts_ = true; }
  void Lose(const std::string& why);
  /// Adds to "lacks" of opened(), unless `why` is "".
  void Lacks(const std::string& mechanism, const std::string& why) {
    if (!why.empty()) opened_["lacks"][mechanism] = why;
  }
  bool absent() const { return absent_; }
  bool connected() const;
  /// Why the link went down unexpectedly, with the machine's title; "" if it did not.
  const std::string& lost() const { return lost_; }

 private:
  struct Connection;
  struct Pending;

  asio::awaitable<Json> Greet(std::vector<std::string> command, std::string upload);
  std::shared_ptr<Pending> Request(const std::string& method, Json arguments);
  asio::awaitable<Json> Await(std::shared_ptr<Pending> pending);
  std::shared_ptr<Pending> Expect(int64_t id);
  std::string ErrorOf(const Json& answer) const;
  void Listen();
  void Take(Json message);
  void Raise(const std::string& event, const Json& body);
  void Down(const std::string& why);

  asio::io_context& io_;
  Machine machine_;
  std::unique_ptr<Connection> connection_;
  std::multimap<std::string, std::function<void(const Json&)>> handlers_;
  Json session_, opened_, state_ = Json::object();
  std::string lost_, send_error_;
  std::string last_end_;  // why the last agent has ended, after a colon
  std::chrono::steady_clock::time_point patience_ends_ = decltype(patience_ends_)::max();
  bool absent_ = false, restarts_ = false, cleaned_ = false;
  bool has_shell_ = false;    // one has asked for the upload
  bool lacks_shell_ = false;  // the engine's copy has worked instead
};

}  // namespace cleave
