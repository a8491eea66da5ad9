// What the runner keeps of each thread and of each open operation. Only runner.cc includes this.
#pragma once

#include "harness/run/clients/answers.h"
#include "harness/run/runner.h"

namespace cleave {

// A client with its current operation. The running coroutine holds it too, so that a client
// outlives its operation even if the runner has given up on both.
struct Runner::Session {
  std::unique_ptr<Client> owned;
  Client* client = nullptr;  // owned, or the nemesis
  Invocation invocation;
  asio::cancellation_signal cancel;
  bool abandoned = false;  // nobody waits for the answer any more
};

struct Runner::Worker {
  int32_t thread = 0;
  std::string node;
  std::shared_ptr<Session> session;
  Op op;                // the open operation
  int32_t process = 0;  // the process of that operation
  /// When to cancel the operation, and then when to abandon it; or when a sleep or a pause ends.
  int64_t deadline = INT64_MAX;
  int64_t listen = 0;                    // see RunnerConfig
  int64_t pause = 0;                     // the last one; 0 after an operation that was served
  bool busy = false, cancelled = false;  // a worker that pauses is neither busy nor free
};

struct Runner::Overdue {
  Worker worker;  // as it was at the timeout
  asio::steady_timer timer;
};

struct Runner::OnCompletion {
  std::shared_ptr<Runner*> runner;
  std::shared_ptr<Session> session;
  Worker* worker;
  void operator()(std::exception_ptr error, Completion completion) const {
    if (*runner == nullptr || session->abandoned) return;
    if (const int32_t process = session->invocation.process; (*runner)->IsOverdue(process)) {
      (*runner)->overdue_.at(process)->worker.busy = false;  // Nothing is left to cancel.
      return (*runner)->CompleteOverdue(process, error ? Thrown(error) : std::move(completion));
    }
    (*runner)->Complete(*worker, error, std::move(completion));
  }
};

}  // namespace cleave
