// See aim.h.
#include "nemesis/points/aim.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

constexpr std::pair<std::string_view, const char*> kSystemCallNames[] = {
    {"open", "create"},   {"openat", "create"},      {"creat", "create"},
    {"pwrite", "write"},  {"pwrite64", "write"},     {"writev", "write"},
    {"pwritev", "write"}, {"fsync", "sync"},         {"fdatasync", "sync"},
    {"msync", "sync"},    {"renameat", "rename"},    {"renameat2", "rename"},
    {"unlink", "remove"}, {"unlinkat", "remove"},    {"rmdir", "remove"},
    {"symlink", "link"},  {"ftruncate", "truncate"}, {"fallocate", "allocate"},
    {"sendto", "send"},   {"sendmsg", "send"}};

}  // namespace

std::vector<std::string> KindsOfCalls(bool on_sockets) {
  if (on_sockets) return {kSocketCalls.begin(), kSocketCalls.end()};
  return {kFileCalls.begin(), kFileCalls.end()};
}

bool CallAim::OnSockets() const {
  if (call.empty()) return file.starts_with("tcp:") || file.starts_with("udp:");
  return std::ranges::contains(kSocketCalls, call);
}

void CallAim::WriteInto(Json* json) const {
  if (!call.empty()) (*json)["call"] = call;
  if (!file.empty()) (*json)["file"] = file;
  if (!following.empty()) (*json)["following"] = following;
  if (count != 1) (*json)["count"] = count;
}

Json CallAim::Trap(const std::vector<std::string>& any) const {
  Json trap = {{"calls", call.empty() ? any : std::vector<std::string>(1, call)}};
  WriteInto(&trap);
  return trap;
}

CallAim ReadCallAim(const JsonReader& in) {
  CallAim aim = {in.Text("call"), in.Text("file"), in.Text("following")};
  for (const auto& [name, kind] : kSystemCallNames) {
    if (aim.call == name) aim.call = kind;
  }
  std::vector<std::string> kinds = KindsOfCalls(false);
  kinds.insert(kinds.end(), kSocketCalls.begin(), kSocketCalls.end());
  if (!aim.call.empty() && !std::ranges::contains(kinds, aim.call)) {
    in.Fail(UnknownWord("call", aim.call, kinds));
  }
  if (aim.file.starts_with('/')) {
    in.Fail(
        "\"file\" must be a path in the data directory, such as \"wal/*.log\", without a / "
        "before it");
  }
  if (const Json* count = in.Find("count")) {
    aim.count = in.Number("count", *count, 1'000'000'000);
    if (aim.empty()) in.Fail("\"count\" needs \"call\" or \"file\"");
  }
  return aim;
}

std::string PlaceOfHit(const Json& hit) {
  std::vector<std::string> sides;
  for (const char* side : {"after", "before"}) {
    if (hit.contains(side))
      sides.push_back(Format("{}{}`", side, " `" + hit[side].get<std::string>()));
  }
  return Join(sides, " and ");
}

}  // namespace cleave
