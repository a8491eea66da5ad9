// Chooses the runs of a test that explores. harness/commands/explore has the implementation.
#pragma once

#include <filesystem>
#include <optional>

#include "harness/commands/suite/results/night.h"

namespace cleave {

/// What a test that explores may say beside the options of `cleave test`.
struct SearchOptions {
  std::vector<std::string> survives = {};  // lists with commas, beside the target's own
  bool favour_new = false;
  std::string shrink_budget = {};  // a duration; "": a third of the budget
  bool operator==(const SearchOptions&) const = default;
};

class RunSearch {
 public:
  virtual ~RunSearch() = default;
  /// What it may choose, and what it leaves out.
  virtual Exploration Describe() const = 0;
  /// Reads what earlier nights have learnt, and returns the number of their runs. `earlier` stands
  /// in on a machine that has no memory. `resumed` are tonight's finished runs.
  virtual size_t Begin(const std::vector<NightRun>& earlier,
                       const std::vector<NightRun>& resumed) = 0;
  /// The options of the next run; nothing if none fits into the time.
  virtual std::optional<ExploredRun> Next(uint64_t seed, double seconds_left) = 0;
  /// Whether it still tries everything once, before anything gets more time.
  virtual bool Surveys() const { return false; }
  /// Adds what the files of the run show. Only this function is called by other threads.
  virtual void Observe(const std::filesystem::path& directory, ExploredRun* run) const = 0;
  /// Takes a finished run, and leaves of its `news` only what no run has shown before.
  virtual void Learn(NightRun* run) = 0;
  /// Takes a run again when it has been shrunk.
  virtual void LearnFromShrinking(const NightRun&) {}
};

}  // namespace cleave
