// What a fault has destroyed, in words, and the copies of data that a run has kept.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"

namespace cleave {

/// Plain sentences, the most telling first. Empty if the fault's evidence has no such record.
std::vector<std::string> WhatFaultDestroyed(const FaultSpan& fault);

struct SavedCopy {
  std::string name;  // of its folder in saved/
  std::vector<std::string> nodes;
};
/// The copies that the run still has, the oldest first.
std::vector<SavedCopy> SavedCopies(const std::filesystem::path& run);

}  // namespace cleave
