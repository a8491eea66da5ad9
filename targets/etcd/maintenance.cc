// See maintenance.h.
#include "targets/etcd/maintenance.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/run/faults/membership_action.h"

namespace cleave {
namespace {

/// The id of the voting member that follows `own` in the list, so that all lead in turn.
std::string NextEtcdVoter(const Json& list, const std::string& own) {
  std::vector<std::string> voters;
  for (const Json& member : list.value("members", Json::array())) {
    const bool votes = member.contains("name") && !member.value("isLearner", false);
    if (votes && member.value("ID", "") != own) voters.push_back(member.value("ID", ""));
  }
  if (voters.empty()) throw std::runtime_error("no other member can lead");
  std::ranges::sort(voters);
  const auto next = std::ranges::upper_bound(voters, own);
  return next == voters.end() ? voters.front() : *next;
}

/// The stream has a line for each piece, and tells of a failure in its last line.
std::string CheckEtcdSnapshot(const std::string& stream) {
  const size_t error = stream.find("{\"error\"");
  if (error != std::string::npos) throw std::runtime_error(stream.substr(error));
  if (!stream.contains("\"blob\"")) throw std::runtime_error("it is empty");
  return "";
}

}  // namespace

std::vector<StoreAction> EtcdActions() {
  return {{.name = "compact",
           .summary = "drops the old revisions of ALL keys",
           .not_with = {"log"},
           .on_running_store = true},
          {.name = "defragment",
           .summary = "rewrites a member's database, which blocks it meanwhile",
           .on_running_store = true},
          {.name = "backup", .summary = "reads a snapshot of a member's database"},
          {.name = "move-leader",
           .summary = "makes another member the leader",
           .on = "leader",
           .nodes = 2,
           .disrupts = true,
           .on_running_store = true},
          {.name = kEtcdRemoveMember,
           .summary = "removes a member, later adds it with an empty disk",
           .nodes = 3,
           .undo = true,
           .disrupts = true,
           .then = StoreAction::kReplace},
          MembershipAction()};
}

asio::awaitable<std::string> MaintainEtcd(EtcdGateway etcd, std::string action) {
  Json request = Json::object();
  if (action == "backup") {
    const std::string stream = co_await etcd.Post("/v3/maintenance/snapshot", "{}");
    co_return CheckEtcdSnapshot(stream);
  }
  const Json before = co_await etcd.Status();
  if (action == "compact") {
    const std::string revision = before.at("header").at("revision");
    request["revision"] = revision;
    request["physical"] = true;  // it answers when the revisions are gone
    co_await etcd.Post("/v3/kv/compaction", DumpJson(request));
    co_return Format("up to revision {}", revision);
  }
  if (action == "defragment") {
    co_await etcd.Post("/v3/maintenance/defragment", "{}");
    const Json after = co_await etcd.Status();
    co_return Format("from {} to {} bytes", before.value("dbSize", ""), after.value("dbSize", ""));
  }
  const std::string list = co_await etcd.Post("/v3/cluster/member/list", "{}");
  const std::string next = NextEtcdVoter(ParseJson(list), before.at("header").at("member_id"));
  request["targetID"] = next;
  co_await etcd.Post("/v3/maintenance/transfer-leadership", DumpJson(request));
  co_return Format("to member {}", next);
}

}  // namespace cleave
