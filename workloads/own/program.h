// A process of a user's workload in the role `workload`: see workloads/own/protocol.md.
// Calls block, because generators and checkers do. Its standard error is Cleave's.
#pragma once

#include <chrono>
#include <optional>

#include "harness/base/json.h"
#include "harness/base/line_buffer.h"
#include "harness/run/workload_error.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// Another interpreter may have the library that the file imports.
class MissingLibrary : public WorkloadError {
 public:
  using WorkloadError::WorkloadError;
};

/// Everything here throws WorkloadError. After one, every further request throws the same.
class WorkloadProgram {
 public:
  /// For a generator or a model, which only compute a little.
  static constexpr std::chrono::milliseconds kUsualTime{10'000};

  explicit WorkloadProgram(const WorkloadFile& file);

  /// The answer to "describe".
  const Json& description() const { return description_; }
  /// `fields` is JSON text that begins with a comma: `,"state":3`. Returns an object.
  Json Ask(const char* what, const std::string& fields,
           std::chrono::milliseconds time = kUsualTime);
  /// Rejects the last answer. `expected` says how it should be.
  [[noreturn]] void Reject(const std::string& expected);
  /// Throws with the file's name before `words`.
  [[noreturn]] void Fail(const std::string& words);
  /// Throws the earlier error, if there was one.
  void RequireIntact() const;

 private:
  /// Sends the request, and reads the answer into `line_`.
  void Exchange(const std::string& request, std::chrono::milliseconds time);
  [[noreturn]] void FailAsEnded();

  const std::string path_;
  std::optional<PipedProcess> process_;
  LineBuffer unread_;
  std::string line_, error_;
  const char* asked_ = "";
  int64_t id_ = 0;
  Json description_;
};

}  // namespace cleave
