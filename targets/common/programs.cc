// See programs.h.
#include "targets/common/programs.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>
#include <stdexcept>

#include "harness/base/environment.h"
#include "targets/common/cache.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kRunLimit{120};

std::string ReadWhole(const std::filesystem::path& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

bool NamesBin(const std::vector<TargetFlag>& flags) {
  return std::any_of(flags.begin(), flags.end(), [](auto& flag) { return flag.name == "bin"; });
}

}  // namespace

NotInstalled::NotInstalled(const std::string& what, const std::string& target)
    : StoreMissing(what + " is not installed: run `" + CleaveAsCalled() + " install " + target +
                   "`") {}

void AddBinFlag(TargetInfo* target, bool may_differ) {
  if (NamesBin(target->flags)) return;
  target->flags.push_back({.name = "bin",
                           .summary = "runs the programs in this folder, not the installed ones",
                           .folder = "DIR",
                           .may_differ = may_differ});
}

std::string BinFolder(const TargetOptions& options, const std::vector<TargetFlag>& settings) {
  return NamesBin(settings) ? "" : options.Flag("bin", "");
}

std::map<std::string, std::string> WithBinFolder(std::map<std::string, std::string> environment,
                                                 const std::string& folder) {
  if (folder.empty()) return environment;
  environment.emplace("PATH", MinimalEnvironment({}).at("PATH"));
  environment["PATH"].insert(0, folder + ":");
  environment["CLEAVE_BIN"] = folder;
  return environment;
}

std::vector<std::filesystem::path> PlacesOfProgram(const std::string& name,
                                                   const std::filesystem::path& folder,
                                                   const std::string& path) {
  std::vector<std::filesystem::path> places;
  if (!folder.empty()) {
    places.push_back(folder / name);
    if (folder.filename() != "bin" && folder.filename() != "sbin") return places;
    for (const char* beside : {"bin", "sbin", "scripts"}) {
      places.push_back(folder.parent_path() / beside / name);
    }
    return places;
  }
  // On Debian, /usr/sbin is not in the PATH of ordinary users, but some servers are there.
  std::istringstream folders(path + ":/usr/sbin:/usr/libexec");
  for (std::string in_path; std::getline(folders, in_path, ':');) {
    if (!in_path.empty()) places.push_back(std::filesystem::path(in_path) / name);
  }
  return places;
}

std::filesystem::path FindProgram(const std::string& name, const std::string& target,
                                  const std::filesystem::path& folder) {
  const std::string fetched = ProgramsFolder(target);
  std::string path = fetched.empty() ? "" : fetched + "/bin:";
  if (const char* usual = std::getenv("PATH")) path += usual;
  for (const std::filesystem::path& program : PlacesOfProgram(name, folder, path)) {
    if (access(program.c_str(), X_OK) == 0) return program;
  }
  if (folder.empty()) throw NotInstalled(name, target);
  throw std::runtime_error("there is no program `" + name + "` in " + folder.string() +
                           ", the folder of --bin");
}

asio::awaitable<std::string> RunToEnd(Node& node, Program program) {
  program.server = false;
  co_await node.Start(program);
  asio::steady_timer timer(co_await asio::this_coro::executor);
  const auto deadline = std::chrono::steady_clock::now() + kRunLimit;
  while (node.Running() && std::chrono::steady_clock::now() < deadline) {
    timer.expires_after(std::chrono::milliseconds(20));
    co_await timer.async_wait(asio::use_awaitable);
  }
  if (node.Running()) co_await node.Kill();
  std::string log = ReadWhole(node.log_directory() / program.log);
  if (node.Exit().code == 0) co_return log;
  throw std::runtime_error(program.argv[0] + " " + node.ExitDescription() + ": " + log);
}

}  // namespace cleave
