// See port_owners.h. The id of a cgroup is the inode number of its folder.
#include "harness/cluster/remote/agent/pod/port_owners.h"

#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/stat.h>

#include <cstring>
#include <set>

#include "harness/cluster/network/netlink.h"

namespace cleave {

Json PortsOfCgroup(const std::filesystem::path& cgroup) try {
  std::set<uint64_t> ids;
  const auto add = [&ids](const std::filesystem::path& folder) {
    struct stat status = {};
    if (stat(folder.c_str(), &status) == 0 && S_ISDIR(status.st_mode)) ids.insert(status.st_ino);
  };
  add(cgroup);
  for (const auto& below : std::filesystem::recursive_directory_iterator(cgroup)) add(below);
  std::set<uint16_t> ports;
  NetlinkSocket kernel(NETLINK_SOCK_DIAG);
  for (const int family : {AF_INET, AF_INET6}) {
    inet_diag_req_v2 question = {};
    question.sdiag_family = static_cast<uint8_t>(family);
    question.sdiag_protocol = IPPROTO_TCP;
    question.idiag_states = 1U << TCP_LISTEN;
    NetlinkRequest request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, question);
    for (const std::string& answer : kernel.Exchange({&request, 1}, "listing sockets")) {
      inet_diag_msg socket = {};
      uint64_t id = 0;
      if (answer.size() < sizeof socket) return nullptr;
      std::memcpy(&socket, answer.data(), sizeof socket);
      const auto found =
          NetlinkAttributes(std::string_view(answer).substr(sizeof socket), {INET_DIAG_CGROUP_ID});
      if (found.empty() || found[0].size() != sizeof id) return nullptr;
      std::memcpy(&id, found[0].data(), sizeof id);
      if (ids.contains(id)) ports.insert(ntohs(socket.id.idiag_sport));
    }
  }
  return ports;
} catch (const std::system_error&) {
  return nullptr;
}

}  // namespace cleave
