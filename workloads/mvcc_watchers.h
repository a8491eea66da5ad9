// The watchers of the workload mvcc. A watcher opens a watch, polls it, and opens the next one
// where that has ended. Each node has one that follows all keys for the whole run, and a few that
// come and go.
#pragma once

#include <optional>

#include "workloads/mvcc_requests.h"

namespace cleave {

class MvccWatchers {
 public:
  /// `own_store`: whether watches may be a burden to the store.
  MvccWatchers(const WorkloadOptions& options, bool own_store);

  /// Polls or reopens the watch of this node that has waited longest, if one is due. `n` is the id
  /// of a new watch.
  std::optional<Op> Due(int node, int64_t n, int64_t time) const;
  /// Opens a watch, if the node has room for one.
  std::optional<Op> New(int node, int64_t n, const MvccRequests& requests,
                        const MvccKnowledge& known, Random& random) const;
  /// The operations that end the run on this node: `watch` where one has ended, or the last `poll`.
  std::optional<Op> Last(int node, int64_t n, const std::string& f) const;

  void TakeCall(const Op& op, int node, int64_t time);
  /// `answer` is null unless the operation was ok.
  void TakeEnd(const Op& op, const Json& answer, int64_t time, MvccKnowledge* known);

 private:
  struct Watcher {
    int node = 0;
    Json request = {};  // of its last watch
    int64_t next = 0;   // the revision from which it resumes; 0: the current one
    bool open = false, busy = false;
    bool reached = false;  // the member has come to the revision from which it watches
    int64_t due = 0, pause = 0, until = INT64_MAX;  // times
  };

  static Op Reopen(const Watcher& watcher, int64_t n);
  static void TakeMessages(const Json& answer, Watcher* watcher, MvccKnowledge* known);

  std::map<int64_t, Watcher> watchers_;  // by the id of the last watch
  Random random_;
  std::vector<bool> followed_;  // by node: whether it has its lasting watcher
  const bool asks_progress_, crowds_, own_store_;
};

}  // namespace cleave
