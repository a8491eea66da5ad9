// Rehearses a target file on a local cluster of its own, without faults. It shows how Cleave
// understands the store, and is no test of the store's consistency.
#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/record/responses.h"
#include "harness/run/nodes/private_files.h"
#include "targets/described/requests/response_account.h"

namespace cleave {

struct Rehearsal {
  enum Mark : uint8_t { kFits, kNote, kProblem };
  struct Finding {
    Mark mark;
    std::string subject, words;
    bool may_be_bug = false;  // A right file could meet this problem too.
  };

  void Add(Mark mark, std::string subject, std::string words) {
    findings.push_back({mark, std::move(subject), std::move(words)});
  }
  bool Fits() const { return !std::ranges::contains(findings, kProblem, &Finding::mark); }
  bool MayBeBug() const { return std::ranges::any_of(findings, &Finding::may_be_bug); }

  std::vector<Finding> findings;
  std::vector<ResponseKind> kinds;
  bool started = false, restarted = false;
  bool login_refused = false;  // by every node and for every request, so no other start helps
  bool apart = false;          // a node that serves reads has not shown the write of another one
  std::set<std::string> writers, readers;  // the nodes that have served writes, and reads
  std::vector<std::string> more_keys;      // that would let Cleave check more, each with its use
};

struct RehearsedStore;
using RehearsalStep = std::function<asio::awaitable<void>(const RehearsedStore& rehearsed)>;

struct RehearsalOptions {
  bool disks = false;  // the nodes get disks that can fail, which needs FUSE
  std::optional<PrivateFiles> files = std::nullopt;  // in place of the target's
  /// Sees the nodes once their servers are dead, also after a failed start. May be empty.
  std::function<void(const RehearsedStore& rehearsed)> at_end = nullptr;
};

/// Call it within OnRehearsalStage. The plan's target must come from a target file that has
/// "start". The nodes get their folders below `folder`. `instead` replaces all later steps.
Rehearsal Rehearse(const Plan& plan, const std::filesystem::path& folder,
                   const RehearsalStep& instead = nullptr, const RehearsalOptions& options = {});

std::string ScreenOfResponses(std::vector<ResponseKind> kinds);
/// The kinds of response, the findings, and what to add.
std::string ScreenOf(const Rehearsal& rehearsal);

}  // namespace cleave
