// How a table of requests sends the steps of a transaction in one request, and finds their results.
#pragma once

#include <optional>
#include <string>

#include "targets/described/requests/response_value.h"

namespace cleave {

class TransactionSteps {
 public:
  /// `in` has the requests of the data type "append" or "wr". Throws UsageError.
  TransactionSteps(const JsonReader& in, const std::string& type);

  /// The value of the placeholder {steps}.
  Json Fill(const Json& steps) const;
  /// The steps with what each read has returned. `results` has an entry for each step, or for each
  /// read. Nothing if it has not, or if an entry is no value of this data type.
  std::optional<Json> Answered(Json steps, const Json& results) const;
  /// What Answered needs.
  std::string Wanted() const;

 private:
  std::optional<Json> ValueIn(const Json& result) const;

  bool of_lists_;
  Json templates_;  // by the function of a step
  ResponseValue result_;
};

}  // namespace cleave
