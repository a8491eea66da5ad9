// Simulated clients of a correct store, which write their history as JSON lines. Each request takes
// effect at one moment between its call and its return. A request that times out takes effect with
// the chance 1/2, and its client comes back as a new process.
#pragma once

#include <cstdint>
#include <functional>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/testing/random_history.h"

namespace cleave::ordinary {

struct Load {
  int64_t operations = 1000;
  int64_t clients = 20;
  int64_t timeout_percent = 2;
  int64_t values = 0;      // how many different ones are written; 0: each is new
  bool violation = false;  // the store breaks its model once, after 95% of the operations
  uint64_t seed = 1;
};

/// Values are JSON texts.
struct Request {
  std::string f;
  int64_t key = -1;  // -1: none
  std::string input = "null";
  /// Changes the store, and sets the fields below if the request does not just repeat its input.
  std::function<void(Request&)> apply = [](Request&) {};
  std::string output = {}, type = "ok", more_fields = {};
  bool may_time_out = true, timed_out = false;

  void Fail(std::string_view error);
};

/// A negative number stands for null.
std::string Text(int64_t number);
std::string Quoted(std::string_view text);
/// "[a,b]".
std::string List(const std::vector<std::string>& elements);
std::string Numbers(const std::vector<int64_t>& numbers);

class Clients {
 public:
  static constexpr int64_t kOthers = 4;  // processes that are not clients

  Clients(const Load& load, std::ostream* out);

  /// Runs the load, or so many more operations. `next` makes the next request of a client.
  void Run(const std::function<Request(int64_t client)>& next, int64_t operations = -1);
  /// Makes a request between two events of the clients. `process` is below kOthers.
  void Alone(Request request, int64_t process = 0);
  /// The same for a request whose answer is given.
  void Alone(std::string f, int64_t key, std::string input, std::string output);
  /// The same for a read that ends the history.
  void Final(Request request, int64_t process);

  /// True once, when the violation is due. The caller must then commit it. Until then, Run goes on.
  bool Violates();
  /// Lets Run end before the violation, which the store puts into its final reads.
  void ViolateInFinalReads() { in_final_reads_ = true; }
  int64_t Below(int64_t bound) { return random_.Below(static_cast<uint32_t>(bound)); }
  int64_t NextValue() { return load.values == 0 ? ++last_value_ : Below(load.values); }
  int64_t process(int64_t client) const { return processes_[client]; }
  int64_t called() const { return called_; }

  const Load load;

 private:
  void Write(int64_t process, std::string_view type, const Request& request, std::string_view value,
             std::string_view more_fields);

  std::ostream& out_;
  TestRandom random_;
  std::vector<int64_t> processes_;  // by client
  int64_t called_ = 0, events_ = 0, now_ = 0, last_value_ = 0;
  bool violation_due_ = false, may_violate_ = true, in_final_reads_ = false;
};

/// So many keys are in use at a time. Each retires after `uses` operations, unless that is 0.
class Keys {
 public:
  Keys(Clients* clients, int64_t at_once, int64_t uses);
  int64_t Next();
  int64_t count() const { return count_; }

 private:
  Clients& clients_;
  const int64_t uses_;
  int64_t count_;
  std::vector<int64_t> keys_, used_;
};

}  // namespace cleave::ordinary
