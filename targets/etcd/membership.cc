// See membership.h. A member's list has only committed changes, but it may lack the newest ones.
#include "targets/etcd/membership.h"

#include "harness/base/format.h"

namespace cleave {
namespace {

/// Returns "" if the list has no such member.
asio::awaitable<std::string> EtcdMemberId(EtcdGateway& etcd, std::string peer_url) {
  const std::string list = co_await etcd.Post("/v3/cluster/member/list", "{}");
  for (const Json& member : ParseJson(list).value("members", Json::array())) {
    if (member.value("peerURLs", Json()) == Json::array({peer_url})) co_return member.at("ID");
  }
  co_return "";
}

}  // namespace

asio::awaitable<std::string> EtcdMembership::Leave(EtcdGateway& etcd, std::string peer_url) {
  std::string id = co_await EtcdMemberId(etcd, peer_url);
  if (id.empty()) {
    // A linearizable read brings the list up to date. Any earlier, it would keep the change from
    // reaching a leader that is cut off.
    const std::string key = "cleave/ready";
    co_await etcd.Get(key, false);
    id = co_await EtcdMemberId(etcd, peer_url);
  }
  if (id.empty()) co_return "it has left already";
  old_ids_.insert(id);
  Json request;
  request["ID"] = id;
  co_await etcd.Post("/v3/cluster/member/remove", DumpJson(request));
  co_return Format("member {}", id);
}

asio::awaitable<std::string> EtcdMembership::Join(EtcdGateway& etcd, std::string peer_url) {
  const std::string id = co_await EtcdMemberId(etcd, peer_url);
  if (!id.empty() && !old_ids_.contains(id)) co_return Format("member {} has joined already", id);
  Json request;
  request["peerURLs"].push_back(peer_url);
  const std::string reply = co_await etcd.Post("/v3/cluster/member/add", DumpJson(request));
  co_return Format("member {}", ParseJson(reply).at("member").value("ID", ""));
}

}  // namespace cleave
