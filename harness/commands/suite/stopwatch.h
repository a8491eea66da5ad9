// The time since a moment, in the seconds that budgets, deadlines and estimates use.
#pragma once

#include <chrono>

namespace cleave {

class Stopwatch {
 public:
  double seconds() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
  }

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

}  // namespace cleave
