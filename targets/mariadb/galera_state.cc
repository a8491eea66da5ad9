// See galera_state.h.
#include "targets/mariadb/galera_state.h"

#include <sstream>
#include <stdexcept>

#include "harness/run/nodes/on_node.h"

namespace cleave {
namespace {

/// The cluster's identifier. Any UUID would do, as long as all nodes have the same one.
constexpr const char* kGaleraHistory = "c1ea5e00-0000-11ee-8000-000000000000";

/// The UUID of a member.
std::string MemberId(int index) {
  const std::string number = std::to_string(10'000'001 + index);  // eight digits
  return number + "-0000-11ee-8000-000000000000";
}

}  // namespace

asio::awaitable<void> WriteGaleraState(Node& node, std::filesystem::path data, int index,
                                       int members) {
  std::ostringstream position;
  position << "# GALERA saved state\nversion: 2.1\nuuid:    " << kGaleraHistory
           << "\nseqno:   0\nsafe_to_bootstrap: 0\n";
  std::ostringstream view;
  view << "my_uuid: " << MemberId(index) << "\n#vwbeg\nview_id: 3 " << MemberId(0)
       << " 1\nbootstrap: 0\n";
  for (int i = 0; i < members; ++i) view << "member: " << MemberId(i) << " 0\n";
  view << "#vwend\n";
  co_await WriteOn(node, data / "grastate.dat", position.str());
  co_await WriteOn(node, data / "gvwstate.dat", view.str());
}

asio::awaitable<void> AllowGaleraBootstrap(Node& node, std::filesystem::path data) {
  std::string state = co_await ReadOn(node, data / "grastate.dat");
  const std::string forbidden = "safe_to_bootstrap: 0";
  const size_t found = state.find(forbidden);
  if (found != std::string::npos) state[found + forbidden.size() - 1] = '1';
  co_await WriteOn(node, data / "grastate.dat", state);
}

asio::awaitable<void> RemoveClosedCoordinatorLog(Node& node, std::filesystem::path data) {
  const std::string log = co_await ReadOn(node, data / "tc.log");
  if (log.starts_with('A')) co_await RemoveOn(node, data / "tc.log");
}

std::string FirstGaleraPosition() { return std::string(kGaleraHistory) + ":0"; }

std::string RecoveredGaleraPosition(const std::string& log) {
  const std::string label = "WSREP: Recovered position: ";
  const size_t found = log.rfind(label);
  if (found == std::string::npos) throw std::runtime_error("no position was recovered: " + log);
  const size_t begin = found + label.size();
  return log.substr(begin, log.find_first_of(" \r\n", begin) - begin);
}

}  // namespace cleave
