// Counts every response to the requests of a target file, by its kind. Its memory is bounded: once
// a request has many kinds, further responses are told apart only by how they were understood.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/record/responses.h"
#include "targets/described/requests/stray_values.h"

namespace cleave {

/// Such a misfit is only an error, once another response has shown how an absent key looks.
inline constexpr char kMayBeAbsence[] = "may say that a written key is gone";

/// How the advice on a response that looks like an absent key begins.
inline constexpr char kIfAbsent[] = "if it means that the key is absent";

class ResponseAccount {
 public:
  /// A request on its way.
  struct Sent {
    const RequestForm& form;
    const std::string& node;
    const Invocation* operation = nullptr;
    std::chrono::milliseconds timeout{0};
  };

  void Note(const Sent& sent, const RequestAnswer& answer, const Understanding& understood);
  void NoteSilence(const Sent& sent, const StoreError& error);

  /// Without the secrets that are known by now.
  std::vector<ResponseKind> Kinds() const;

  /// For how long every response to an operation has refused its login; zero if one has not.
  std::chrono::nanoseconds TimeOfRefusedLogin() const;

  /// A kind that has one of these is a misfit.
  StrayValues strays;
  /// Gets each response to an operation, with its place in Kinds. May be empty.
  std::function<void(const Invocation& operation, size_t kind)> of_operation;
  /// Gets each response as a whole. May be empty.
  std::function<void(const Sent& sent, const RequestAnswer& answer)> of_answer;

 private:
  /// `traits` go from the coarsest to the finest. Returns the place of the kind.
  size_t Count(const Sent& sent, const Understanding& understood,
               const std::vector<std::string>& traits);

  std::optional<std::chrono::steady_clock::time_point> first_refused_login_;
  bool admitted_ = false;  // some operation got another response
  std::vector<ResponseKind> kinds_;
  std::map<std::string, size_t> places_;                   // by the joined traits
  std::map<std::string, std::set<std::string>> branches_;  // the traits that have followed these
};

}  // namespace cleave
