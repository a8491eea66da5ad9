// An ordinary history for every checker, of any length: many clients, some timeouts, and on request
// one late violation. The benchmark every_model_main.cc and the tests of the limits use them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <span>
#include <string>

#include "checkers/checker.h"
#include "checkers/testing/ordinary_run.h"

namespace cleave {

struct OrdinaryHistory {
  std::string checker;
  std::function<void(ordinary::Clients*)> store;  // empty for the reports of etcd
  std::string remark = {};                        // tells the rows of one checker apart
  std::string consistency = {};                   // "": the default
  uint32_t permits = 1;

  /// Such as "rw-register, causal".
  std::string Name() const;
  CheckOptions Options() const;
  /// False for the reports of etcd, and for checkers that only give figures.
  bool CanBeViolated() const;
  /// Replaces the file or folder.
  void Write(const ordinary::Load& load, const std::filesystem::path& file) const;
};

std::span<const OrdinaryHistory> OrdinaryHistories();

}  // namespace cleave
