// See quick_command.h.
#include "harness/controller/directory/quick_command.h"

#include <spawn.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <iterator>
#include <sstream>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

/// A shell takes about as long to start as a small check takes to run. So a line that is only the
/// path of a program and plain words gets none.
std::vector<std::string> WordsToExecute(const std::string& line) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) || strchr(" _-+./,:=@%", c); };
  std::istringstream in(line);
  const std::vector<std::string> words(std::istream_iterator<std::string>(in), {});
  const bool direct = std::ranges::all_of(line, plain) && !words.empty() &&
                      words[0].contains('/') && !words[0].contains('=');
  return direct ? words : std::vector<std::string>{"/bin/sh", "-c", line};
}

std::vector<char*> ListOfTexts(std::vector<std::string>& texts) {
  std::vector<char*> list(texts.size() + 1);
  std::ranges::transform(texts, list.begin(), [](std::string& text) { return text.data(); });
  return list;
}

}  // namespace

QuickCommand::QuickCommand(std::string line, const std::map<std::string, std::string>& variables,
                           std::filesystem::path folder)
    : line_(std::move(line)), words_(WordsToExecute(line_)), folder_(std::move(folder)) {
  for (const auto& [name, value] : variables) variables_.push_back((name + "=").append(value));
}

std::string QuickCommand::Variable(const std::string& name) const {
  for (const std::string& variable : variables_) {
    if (variable.starts_with(name + "=")) return variable.substr(name.size() + 1);
  }
  return "";
}

void QuickCommand::SetLastVariable(const std::string& name, const std::string& value) {
  std::erase_if(variables_, [&](const std::string& one) { return one.starts_with(name + "="); });
  variables_.push_back(name + "=" + value);
}

pid_t QuickCommand::Start(std::initializer_list<int> descriptors) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int stream = 0;
  for (const int fd : descriptors) posix_spawn_file_actions_adddup2(&actions, fd, stream++);
  posix_spawn_file_actions_addclosefrom_np(&actions, stream);
  posix_spawn_file_actions_addchdir_np(&actions, folder_.c_str());
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t all;
  sigfillset(&all);
  posix_spawnattr_setsigdefault(&attributes, &all);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
  pid_t process = 0;
  const auto spawn = [&] {
    return posix_spawn(&process, words_[0].c_str(), &actions, &attributes,
                       ListOfTexts(words_).data(), ListOfTexts(variables_).data());
  };
  int failure = spawn();
  if (failure != 0) {
    words_ = {"/bin/sh", "-c", line_};  // It runs a script, or says what is wrong.
    failure = spawn();
  }
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  if (failure != 0) ThrowErrno("cannot execute /bin/sh in " + folder_.string(), failure);
  return process;
}

}  // namespace cleave
