// What the history tells of the requests behind the operations of the client cleave_s3.
#pragma once

#include <string>

#include "harness/history/history.h"
#include "harness/record/request/test_options.h"
#include "targets/s3/s3_run.h"

namespace cleave {

class S3Answers {
 public:
  S3Answers(const History& history, const TestOptions& options);

  /// The symbol of its error, and the store's words; "" if there is none.
  std::string_view Error(const Operation& op) const { return PartOfError(op, 0); }
  std::string_view ErrorText(const Operation& op) const { return PartOfError(op, 1); }

  /// Whether the client has sent this change as an upload in parts.
  bool InParts(const Operation& op) const;
  /// The answer after which the client has given up such uploads; nullptr if it has not.
  const Operation* declined() const { return declined_; }
  S3Uploads uploads() const { return uploads_; }

 private:
  std::string_view PartOfError(const Operation& op, size_t part) const;

  const History& history_;
  const S3Uploads uploads_;
  const Operation* declined_ = nullptr;
};

}  // namespace cleave
