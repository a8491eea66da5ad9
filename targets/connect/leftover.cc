// See leftover.h.
#include "targets/connect/leftover.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/json.h"
#include "harness/record/run_directory.h"

namespace cleave {
namespace {

constexpr int kOwnerVersion = 1;
/// For setup, recovery and final reads, and for clocks that differ.
constexpr std::chrono::hours kOwnerOvertime{2};

std::string FirstLineOfProc(const std::string& path) {
  std::string line;
  std::ifstream in("/proc/" + path);
  std::getline(in, line);
  return line;
}

/// Process numbers mean the same where this text is the same. "" if /proc does not tell.
std::string SpaceOfProcesses() {
  std::error_code error;
  const std::string space = std::filesystem::read_symlink("/proc/self/ns/pid", error);
  // A new pid namespace may still have the /proc of the old one.
  const bool own = std::filesystem::read_symlink("/proc/self", error) == std::to_string(getpid());
  const std::string boot = FirstLineOfProc("sys/kernel/random/boot_id");
  return space.empty() || boot.empty() || !own ? "" : Format("{} {}", boot, space);
}

/// When a process started, which tells it from a later one with its number. "ended" for a zombie,
/// and "" if /proc hides it.
std::string BirthOfProcess(int pid) {
  constexpr size_t kStartField = 19;  // counted from the state: see proc(5)
  const std::string stat = FirstLineOfProc(Format("{}/stat", pid));
  std::istringstream rest(stat.substr(stat.rfind(')') + 1));
  const std::vector<std::string> fields(std::istream_iterator<std::string>(rest), {});
  if (fields.size() <= kStartField) return "";
  return fields[0] == "Z" ? "ended" : fields[kStartField];
}

OwnerState StateOfKnownOwner(const Json& owner, std::chrono::system_clock::time_point now) {
  using Life = OwnerState::Life;
  const std::string host = owner.at("host"), space = owner.at("space");
  const int pid = owner.at("pid");
  if (pid > 0 && !space.empty() && space == SpaceOfProcesses() &&
      host == FirstLineOfProc("sys/kernel/hostname")) {
    const std::string process = Format("its process {}", pid), birth = BirthOfProcess(pid);
    const bool gone = kill(pid, 0) != 0 && errno == ESRCH;
    if (gone || (!birth.empty() && birth != owner.at("birth").get<std::string>())) {
      return {Life::kDead, Format("{} has ended", process)};
    }
    return {Life::kAlive, Format("{} is running", process)};
  }
  const std::string began = Format("it was started on {}", host);
  if (!owner.contains("until")) return {Life::kUnknown, Format("{} without a time limit", began)};
  const auto until = std::chrono::system_clock::from_time_t(owner.at("until").get<int64_t>());
  if (now > until)
    return {Life::kDead, Format("{}, and its time ended at {}", began, UtcText(until))};
  return {Life::kUnknown, Format("{}, and may last until {}", began, UtcText(until))};
}

}  // namespace

std::string ScopeAtStart(std::string_view text) {
  constexpr std::string_view kShape = "cleave_99999999_FFFFFFFFFFFF";
  const auto fits = [](char shape, char c) {
    const bool digit = c >= '0' && c <= '9';
    if (shape == 'F') return digit || (c >= 'a' && c <= 'f');
    return shape == '9' ? digit : c == shape;
  };
  text = text.substr(0, kShape.size());
  return std::ranges::equal(kShape, text, fits) ? std::string(text) : "";
}

void AddLeftoverKeys(const std::string& prefix, const std::vector<std::string>& keys,
                     std::vector<Leftover>* found) {
  for (const std::string& key : keys) {
    if (!key.starts_with(prefix)) continue;
    const std::string scope = ScopeAtStart(std::string_view(key).substr(prefix.size()));
    const std::string start = Format("{}{}/", prefix, scope);
    if (scope.empty() || !key.starts_with(start)) continue;
    if (std::ranges::contains(*found, scope, &Leftover::scope)) continue;
    found->push_back({scope, Format("the keys that begin with {}", start)});
  }
}

std::string OwnerRecord(int64_t time_limit) {
  Json owner = {{"version", kOwnerVersion},
                {"host", FirstLineOfProc("sys/kernel/hostname")},
                {"space", SpaceOfProcesses()},
                {"pid", getpid()},
                {"birth", BirthOfProcess(getpid())}};
  if (time_limit > 0) {
    owner["until"] = std::chrono::system_clock::to_time_t(
        std::chrono::system_clock::now() + std::chrono::nanoseconds(time_limit) + kOwnerOvertime);
  }
  return DumpJson(owner);
}

OwnerState StateOfOwner(const std::string& record, std::chrono::system_clock::time_point now) {
  const OwnerState unknown = {OwnerState::Life::kUnknown, "the store does not say whose it is"};
  try {
    const Json owner = TryParseJson(record);
    return owner.at("version") == kOwnerVersion ? StateOfKnownOwner(owner, now) : unknown;
  } catch (const Json::exception&) {
    return unknown;
  }
}

}  // namespace cleave
