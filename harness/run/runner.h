// The runner asks the generator what comes next, hands operations to clients, and records what
// happened. One io_context thread does all of it, so nothing here needs a lock.
//
// Invariants: an invocation is in the journal before its client sees it; completions are taken
// before new invocations; every invocation is completed at most once; a process records nothing
// after an info.
#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/journal.h"
#include "harness/run/asio.h"
#include "harness/run/faults/nemesis_driver.h"
#include "harness/run/generator.h"

namespace cleave {

struct RunnerConfig {
  int concurrency = 1;                     // client threads
  int64_t op_timeout = 5 * kSecond;        // nanoseconds from invocation to giving up
  int64_t nemesis_timeout = 60 * kSecond;  // the same for the nemesis
  int64_t grace = kSecond / 10;            // what a cancelled client gets before it is abandoned
  int64_t nemesis_grace = 5 * kSecond;
  /// How long a process waits after an operation that its node did not serve. Otherwise refusals
  /// would fill the history, and keep a server busy that is just recovering.
  int64_t pause = kSecond / 10;
  /// The pause doubles up to this with each such operation in a row; 0: it never grows.
  int64_t longest_pause = 0;
  uint64_t seed = 0;  // for choices between equals
  /// Opens a client for a process. If it throws, the operation fails, because nothing was sent.
  std::function<std::unique_ptr<Client>(int32_t process, int32_t thread)> open;
  std::function<std::string(int32_t thread)> node_of;  // may be empty: no node is recorded
  NemesisDriver* nemesis = nullptr;                    // nullptr: there is no nemesis thread
  Journal* journal = nullptr;                          // required; outlives the runner
  std::function<void(const std::string&)> log;         // log operations of generators; may be empty
  /// Gets every invocation and completion once it is in the journal, e.g. to judge it. It does not
  /// get the marks of phases. May be empty. Must not call the runner.
  std::function<void(const Event&)> observe;
  /// For how many nanoseconds after its timeout an operation that is invoked now may still be
  /// answered. A new process takes over at the timeout, and the generator hears of that as usual.
  /// But the history gets the true answer. May be empty, which means 0.
  std::function<int64_t()> listen;
  /// Gets the completion that such an operation would have had at its timeout. May be empty.
  std::function<void(const Event&)> overdue;
  /// false: the journal gets no nodes, because clients choose their own. Observers still get them.
  bool records_nodes = true;
};

/// How many operations of clients were recorded so far.
struct RunnerCounts {
  int64_t invoked = 0, ok = 0, fail = 0, info = 0;
};

struct ProcessClient {
  int32_t process = 0;
  std::unique_ptr<Client> client;  // nullptr: it is not open yet
};

class Runner {
 public:
  Runner(asio::any_io_executor executor, RunnerConfig config);
  /// Abandons operations that are still open. A client that ignores cancellation lives on until its
  /// coroutine ends or its io_context is destroyed.
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  /// Runs a generator until it is exhausted and every operation was answered or timed out. May be
  /// called again: process numbers, indices and the clock go on. Throws what the generator or the
  /// journal threw, or a client's EnvironmentError. Open operations then stay without completion,
  /// which readers treat as info.
  asio::awaitable<void> Run(GeneratorPtr generator);
  /// Like Run, but the operations go only to `take`: not to the journal, `observe` or the counts.
  asio::awaitable<void> RunUnrecorded(GeneratorPtr generator,
                                      const std::function<void(const Event&)>& take);
  /// Ends the current Run. Nothing more is invoked, and clients get at most a second to answer.
  void Stop();
  /// Closes all clients, between two Runs. Their threads go on with new processes.
  void CloseClients();
  /// Records a timeout for each operation whose late answer has not come. These outlast a Run.
  void StopListening();
  /// Whether RunnerConfig::overdue has heard of the process's operation. Observers may ask this.
  bool IsOverdue(int32_t process) const { return overdue_.contains(process); }

  /// For NodeClients: a process that no thread will use. Between two Runs it comes with a thread's
  /// open client of that node, because a store may have few connections, or a client a slow start.
  ProcessClient GiveUpClient(const std::string& node);
  /// Gives the event its index, and writes and counts it. RunnerConfig::observe does not get it.
  void Append(Event* event);
  /// Records what neither a client nor a fault did, e.g. that a phase of the test begins.
  /// Returns the mark's time.
  int64_t Mark(std::string_view what, Json value);
  /// Nanoseconds since the runner was made.
  int64_t Now() const;
  const RunnerCounts& counts() const { return counts_; }
  /// When the last Run stopped invoking operations. It may have waited for answers after that.
  int64_t exhausted_at() const { return exhausted_at_; }

 private:
  struct Session;
  struct Worker;
  struct OnCompletion;
  struct Overdue;

  void Pump();
  void PumpSoon();
  void Exhaust();
  void PumpOrThrow();
  bool AskAndInvoke();  // false: nothing can be invoked now. What is invoked may end the run
  void Invoke(Step step);
  void Start(Worker& worker);
  void Complete(Worker& worker, std::exception_ptr error, Completion completion);
  void Finish(Worker& worker, EventType type, bool served = true);
  void Retire(int32_t thread, int32_t process);
  void Free(Worker& worker);
  void CheckDeadlines(int64_t now);
  void Expire(Worker& worker, int64_t now);
  void KeepListening(Worker& worker);
  void CompleteOverdue(int32_t process, Completion completion);
  void Abandon(Worker& worker);
  void GiveUp(Worker& worker);  // abandons it without a completion
  void FillEvent(const Worker& worker, EventType type, const Completion* completion, int64_t now);
  void Record(const Worker& worker, EventType type, const Completion* completion, int64_t now);
  void Arm(int64_t time);
  void End(std::exception_ptr error);
  Worker& WorkerOf(int32_t thread);

  asio::any_io_executor executor_;
  RunnerConfig config_;
  std::chrono::steady_clock::time_point start_;
  Random random_;
  GeneratorPtr generator_;
  Step held_;  // an operation whose time has not come; dropped when anything happens
  Context context_;
  std::vector<int32_t> processes_;
  std::set<int32_t> threadless_;  // processes that the threads must skip
  std::vector<std::unique_ptr<Worker>> workers_;  // by thread; the nemesis last
  std::map<int32_t, std::unique_ptr<Overdue>> overdue_;  // by process
  int busy_ = 0;
  int64_t next_deadline_ = INT64_MAX;  // not after any worker's
  Event event_;                        // reused
  int64_t index_ = 0;
  RunnerCounts counts_;
  std::function<void(const Event&)> unrecorded_;
  asio::steady_timer timer_;
  int64_t armed_ = INT64_MAX;  // when timer_ fires
  int64_t exhausted_at_ = 0;
  asio::steady_timer ended_;  // cancelled when a Run ends
  bool running_ = false, exhausted_ = false, pump_posted_ = false;
  std::exception_ptr error_;
  std::shared_ptr<Runner*> self_;  // what handlers hold: null once the runner is gone
};

}  // namespace cleave
