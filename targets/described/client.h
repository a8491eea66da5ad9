// A client that the user wrote as a program. It reads requests from its standard input and writes
// answers to its standard output, one JSON object per line. docs/reference/clients.md documents the
// protocol.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/client.h"
#include "targets/described/tally.h"

namespace cleave {

/// In bytes. A longer answer is nonsense.
inline constexpr size_t kMaxAnswerBytes = 16 << 20;

struct UserClientOptions {
  std::string node;                                // such as "n1", for messages
  std::vector<std::string> argv;                   // argv[0] is a path
  std::map<std::string, std::string> environment;  // the complete environment
  std::filesystem::path directory;                 // where it runs
  std::filesystem::path log;                       // gets its standard error; appended to
  std::string interface;                           // the data type; it sets the form of answers
  std::map<std::string, std::string> hosts;        // node names, by name or address
  /// With these words of its own, the client shares its process, and is closed instead of killed.
  std::optional<std::vector<std::string>> shared = {};
};

/// The clients of a run. Clients may outlive this object. Its destructor kills the programs that
/// are still starting.
class UserClients {
 public:
  UserClients();
  ~UserClients();

  /// Returns a client whose program starts with the first operation, and starts again when it has
  /// ended or answered nonsense. The program is killed with the client, and also when an operation
  /// is cancelled, so that its late answer is never read. There is one exception: a program that
  /// has not answered anything yet may still be starting. It is kept for the node's next client,
  /// which ignores the late answer. So is a program whose `info` says that it is "reusable".
  ///
  /// Without a usable answer, Invoke throws StoreError. It throws EnvironmentError when the program
  /// cannot be executed, and when the tally says that the clients are hopeless.
  std::unique_ptr<Client> Open(UserClientOptions options);
  const ClientTally& tally() const;
  /// Calls `started` once the first program has read a request, if that has taken a while.
  void AfterSlowStart(std::function<void()> started);

  struct State;  // shared by the clients

 private:
  std::shared_ptr<State> state_;
};

}  // namespace cleave
