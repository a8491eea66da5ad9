// Adapts client libraries that block to the awaitable interface of Client. Each client has a thread
// of its own, so that a stuck call delays no other client.
#pragma once

#include <memory>

#include "harness/run/client.h"

namespace cleave {

/// A client whose calls block. It is used from one thread at a time, never from the runner's.
class SyncClient {
 public:
  virtual ~SyncClient() = default;
  /// Exceptions are recorded as those of a Client. The call should give up by itself at
  /// invocation.deadline.
  virtual Completion Invoke(const Invocation& invocation) = 0;
};

/// Cancelling an Invoke ends the waiting, not the call. The answer of the call is then thrown away.
/// The destructor does not wait for a call that is still running: the thread destroys the
/// SyncClient when the call returns.
class BlockingClient : public Client {
 public:
  explicit BlockingClient(std::unique_ptr<SyncClient> client);
  ~BlockingClient() override;
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override;

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the thread
};

}  // namespace cleave
