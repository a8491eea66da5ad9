// What a look at a running store has found. A hazard ends the look, unless ?allow= names it.
// Everything else is named in the question, also what a check cannot tell.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/base/safety_answer.h"

namespace cleave {

/// The store answers, but a run would harm it or its neighbours. what() names the remedy.
class StoreRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// The harm that a user can know to be absent, while Cleave cannot.
enum class Hazard : uint8_t { kPublication, kChangeCapture, kReplica, kRoom, kKubernetes };

/// The words for a check that cannot tell: see OpenQuestion.
struct SafetyCheck {
  std::string whether, risk;
  std::string remedy = {};
};

class StoreFindings {
 public:
  /// `allowed` is the value of ?allow=, names with commas. Throws for an unknown name.
  explicit StoreFindings(const std::string& allowed = "");

  /// `action` continues the words "Cleave will".
  void Notice(const std::string& action);
  /// Throws StoreRefused, or notices the hazard if it is allowed.
  void Refuse(Hazard hazard, const std::string& harm, const std::string& remedy);
  bool Allows(Hazard hazard) const;
  /// True for yes. For "cannot tell" it returns false, and leaves the question open.
  [[nodiscard]] bool Holds(const SafetyAnswer& answer, const SafetyCheck& check);
  /// For an answer that is "cannot tell".
  void LeaveOpen(const SafetyAnswer& answer, const SafetyCheck& check);
  const std::vector<std::string>& noticed() const { return noticed_; }
  const std::vector<OpenQuestion>& open() const { return open_; }

 private:
  std::vector<std::string> allowed_, noticed_;
  std::vector<OpenQuestion> open_;
};

/// The tightest limit on a server's connections.
struct ConnectionRoom {
  int64_t left = 0;        // beside the connection that has asked
  std::string limit = {};  // "max_connections"
  SafetyAnswer limited = SafetyAnswer::Yes();  // Only then the other members mean something.
};

/// The space of a server that harms its other users when it is full.
struct DataRoom {
  int64_t used = 0, limit = 0;  // bytes
  std::string name = {};        // "maxmemory"
  std::string harm = {};        // "evict your keys"
  std::string remedy = {};
  SafetyAnswer limited = SafetyAnswer::No();  // The numbers mean something only for yes.

  /// A run begins only with this many bytes free, and ends when half of them are left.
  int64_t Needed() const;
  /// "3.1 of the 4.0 MiB of its maxmemory are used".
  std::string Words() const;
};

}  // namespace cleave
