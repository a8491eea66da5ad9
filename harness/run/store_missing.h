// The machine lacks the store, so that a test runner may skip the test.
#pragma once

#include <stdexcept>
#include <string>

namespace cleave {

class StoreMissing : public std::runtime_error {
 public:
  /// The values of "missing" in test.json. A program that a file names may be the user's own.
  static constexpr char kStore[] = "store", kProgram[] = "program";

  explicit StoreMissing(const std::string& words, const char* part = kStore)
      : std::runtime_error(words), part_(part) {}
  const char* part() const { return part_; }

 private:
  const char* part_;
};

}  // namespace cleave
