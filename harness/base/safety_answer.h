// The answer of a check that protects a user's store or machines. Such a check has three answers,
// because a missing privilege, a timeout or an unknown server must never pass for "no".
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "harness/base/format.h"

namespace cleave {

/// It has no conversion to bool. A caller switches over kind(), and so must name the third answer.
class [[nodiscard]] SafetyAnswer {
 public:
  enum class Kind : uint8_t { kYes, kNo, kCannotTell };

  static SafetyAnswer Yes(std::string evidence = "") { return {Kind::kYes, std::move(evidence)}; }
  static SafetyAnswer No() { return {Kind::kNo, ""}; }
  static SafetyAnswer CannotTell(std::string why) { return {Kind::kCannotTell, std::move(why)}; }
  /// For a fact that has been seen.
  static SafetyAnswer Of(bool fact) { return fact ? Yes() : No(); }

  Kind kind() const { return kind_; }
  /// The evidence for a yes, or the reason why the check cannot tell.
  const std::string& why() const { return why_; }

 private:
  SafetyAnswer(Kind kind, std::string why) : kind_(kind), why_(std::move(why)) {}

  Kind kind_;
  std::string why_;
};

/// What a user must hear before agreeing, if a check cannot tell.
struct OpenQuestion {
  std::string whether;  // "the server is a replica"
  std::string why;      // "this account may not read its status"
  std::string risk;     // "writes to a replica could stop its replication"
  std::string remedy;   // "GRANT REPLICATION CLIENT ON *.* TO app"; "" if nothing would settle it

  /// An action for RequireConsent, which prints it also under --yes.
  std::string Words() const {
    std::string words = Format("go on WITHOUT KNOWING whether {}", whether);
    if (!why.empty()) words += Format("\n      why: {}", why);
    if (!risk.empty()) words += Format("\n      risk: {}", risk);
    if (!remedy.empty()) words += Format("\n      to settle it: {}", remedy);
    return words;
  }
};

}  // namespace cleave
