// The final reads of a workload whose keys retire: see read_back.h.
#pragma once

#include <deque>
#include <set>

#include "workloads/read_back.h"

namespace cleave {

/// A few threads of each node share the groups. They read the newest ones first, and the others in
/// a random order, so that they have read a sample of all ages whenever the time is up.
class FinalSweep {
 public:
  FinalSweep(WorkloadOptions options, ReadBack how)
      : options_(std::move(options)), how_(std::move(how)) {}

  const ReadBack& how() const { return how_; }
  int64_t groups() const { return (keys_ + how_.width - 1) / how_.width; }
  /// Takes every invocation, to learn which keys exist.
  void Note(const Op& op);
  /// Whether ReadBack::write_once has made it.
  bool WritesOnce(const Op& op) const;
  /// Takes such a write if it may have happened. Its key's number then serves as that of a group.
  void KeepWrittenOnce(const Op& op);
  const std::vector<int64_t>& written_once() const { return written_once_; }
  Op Read(int64_t group) const { return how_.read(group, operations_); }
  bool IsAnswer(const GeneratorEvent& event) const;

  /// Begins a round. A later one goes on where each thread has given up.
  void Begin();
  Step Next(const Context& context, const GeneratorPtr& self) const;
  void Update(const GeneratorEvent& event);
  KeyCoverage Coverage() const;

 private:
  struct Reader {
    std::deque<int64_t> groups;  // the first is being read
    std::set<int64_t> failed;
    int64_t due = 0;
    int64_t failing_since = -1;
    bool answered = false, gave_up = false;
  };

  const WorkloadOptions options_;
  const ReadBack how_;
  int64_t keys_ = 0, operations_ = 0;
  std::vector<int64_t> written_once_;
  std::vector<Reader> readers_;  // by thread
  std::set<int64_t> read_, refused_;
};

}  // namespace cleave
