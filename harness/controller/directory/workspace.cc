// See workspace.h.
#include "harness/controller/directory/workspace.h"

#include <dirent.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/syscall.h>
#include <termios.h>

#include <algorithm>

#include "harness/cluster/disk/disk.h"
#include "harness/run/nodes/assertion_file.h"

namespace cleave {
namespace {

/// Up to this weight, writing a state anew is as fast as finding out what has changed.
constexpr uint64_t kLargestCopiedState = 4 << 20;

std::string WithPath(std::string line, const std::string& mark, const std::string& path) {
  for (size_t at = 0; (at = line.find(mark, at)) != std::string::npos; at += path.size()) {
    line.replace(at, mark.size(), path);
  }
  return line;
}

/// The tree without the file or folder at this path, whose weight is added to `removed`.
FileTree WithoutPath(const FileTree& tree, const std::filesystem::path& path, uint64_t* removed) {
  const std::filesystem::path name = *path.begin();
  const FileTree entry = tree->Find(name);
  if (!entry) return tree;
  const auto folder = std::make_shared<TreeNode>(*tree);
  if (name == path) *removed += entry->Weight();
  folder->Put(name,
              name == path ? nullptr : WithoutPath(entry, path.lexically_relative(name), removed));
  return folder;
}

/// Programs do not hold their lines back if they print to a terminal.
struct Terminal {
  Terminal() : ours(Checked(posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK), "ptmx")) {
    Checked(unlockpt(ours.get()), "unlocking a terminal");
    theirs = ScopedFd(Checked(ioctl(ours.get(), TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC),
                              "opening a terminal"));
    termios mode = {};
    tcgetattr(theirs.get(), &mode);
    cfmakeraw(&mode);
    tcsetattr(theirs.get(), TCSANOW, &mode);
  }

  ScopedFd ours, theirs;
};

uint64_t HashOfTraces(const std::set<std::string>& traces) {
  uint64_t hash = 0;
  for (const std::string& one : traces) hash = MixedHash(hash, std::hash<std::string>()(one));
  return hash;
}

/// Removes a state after its check, and notes how the check has changed it.
class StateRemover {
 public:
  explicit StateRemover(timespec laid_at) : laid_at_(laid_at) {}

  uint64_t Traces() const { return HashOfTraces(traces_); }

  void Remove(int parent, const std::string& name, const TreeNode* laid) {
    struct stat now = {};
    if (fstatat(parent, name.c_str(), &now, AT_SYMLINK_NOFOLLOW) < 0) return Note("gone ", name);
    if (laid == nullptr) {
      Note("new ", name);
    } else if (S_ISREG(now.st_mode) && now.st_size != laid->bytes.size()) {
      Note(now.st_size < laid->bytes.size() ? "shorter " : "longer ", name);
    } else if (S_ISREG(now.st_mode) &&
               (now.st_mtim.tv_sec != laid_at_.tv_sec || now.st_mtim.tv_nsec != laid_at_.tv_nsec)) {
      Note("written ", name);
    }
    if (S_ISDIR(now.st_mode)) Empty(parent, name, laid ? laid->All() : TreeNode::Entries());
    Checked(unlinkat(parent, name.c_str(), S_ISDIR(now.st_mode) ? AT_REMOVEDIR : 0), name);
  }

 private:
  void Empty(int parent, const std::string& name, TreeNode::Entries entries) {
    constexpr int kFlags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
    const std::unique_ptr<DIR, int (*)(DIR*)> folder(
        fdopendir(Checked(openat(parent, name.c_str(), kFlags), name)), closedir);
    if (!folder) ThrowErrno(name);
    while (const dirent* entry = readdir(folder.get())) entries.try_emplace(entry->d_name);
    for (const auto& [inner, node] : entries) {
      if (inner != "." && inner != "..") Remove(dirfd(folder.get()), inner, node.get());
    }
  }

  void Note(const char* how, const std::string& name) { traces_.insert(how + MaskedPath(name)); }

  const timespec laid_at_;
  std::set<std::string> traces_;
};

}  // namespace

std::string MaskedPath(const std::string& path) {
  std::string masked;
  for (auto at = path.begin(); at != path.end();) {
    const auto end = std::find_if(at, path.end(), [](unsigned char c) { return !std::isalnum(c); });
    const bool whole_folder = end - at == 2 && end != path.end() && *end == '/';
    const bool has_digit = std::any_of(at, end, [](unsigned char c) { return std::isdigit(c); });
    const bool hex = std::all_of(at, end, [](unsigned char c) { return std::isxdigit(c); });
    if (hex && (has_digit || whole_folder)) masked += '#', at = end;
    for (; at != end; ++at) {
      const bool digit = std::isdigit(static_cast<unsigned char>(*at)) != 0;
      if (!digit || !masked.ends_with('#')) masked += digit ? '#' : *at;
    }
    if (at != path.end()) masked += *at++;
  }
  return masked;
}

uint64_t ShapeOfCalls(const std::vector<LoggedCall>& calls) {
  uint64_t shape = 0;
  std::set<uint64_t> seen;
  uint64_t before = 0;
  for (const LoggedCall& call : calls) {
    const uint64_t one = MixedHash(call.kind, std::hash<std::string>()(MaskedPath(call.path)));
    const uint64_t pair = MixedHash(std::exchange(before, one), one);
    if (seen.insert(pair).second) shape = MixedHash(shape, pair);
  }
  return std::ranges::any_of(calls, &LoggedCall::ChangesData) ? shape : 0;
}

Workspace::Workspace(const WorkspaceOptions& options)
    : options_(options),
      data_(options.mount_point / "data"),
      lines_(options.mount_point / "lines"),
      place_(options.mount_point, data_),
      assertions_({options.mount_point / kAssertionFolder}, [] {}),
      variables_(options.variables) {
  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  from_commands_ = ScopedFd(ends[0]);
  to_workspace_ = ScopedFd(ends[1]);
  Checked(fcntl(ends[0], F_SETFL, O_NONBLOCK), "fcntl");
  variables_["STORE_DATA"] = data_;
  using enum RecordedCommand::Role;
  for (const auto role : {kSetup, kRun, kCheck}) {
    const std::string line = WithPath(LineOf(role, options.test), "{data}", data_);
    commands_.emplace_back(role, options.test, WithPath(line, "{lines}", lines_),
                           options.mount_point / kAssertionFolder);
  }
}

std::string Workspace::TakeOutput() {
  char block[1 << 16];
  return {block, block + std::max<ssize_t>(0, read(from_commands_.get(), block, sizeof block))};
}

Workspace::Outcome Workspace::Run(RecordedCommand::Role role, int output, const Enough& enough) {
  constexpr int kTickMs = 20;
  OwnCommand& command = commands_[role];
  Outcome outcome;
  const auto began = std::chrono::steady_clock::now();
  ForkServer* const server = role == RecordedCommand::kCheck && checks_ ? checks_->get() : nullptr;
  std::optional<ChildProcess> child;
  if (server == nullptr) {
    ChildOptions options = command.Begin(variables_, output, to_workspace_.get());
    options.session = false;
    child.emplace(options);
  }
  const pid_t process = child ? child->pid() : server->Fork();
  const ScopedFd exit(Checked(static_cast<int>(syscall(SYS_pidfd_open, process, 0)), "pidfd_open"));
  bool stopped = false;
  for (pollfd waits[] = {{exit.get(), POLLIN, 0}, {from_commands_.get(), POLLIN, 0}};;) {
    if (poll(waits, std::size(waits), kTickMs) < 0) continue;
    if (waits[1].revents != 0) command.Take(TakeOutput());
    outcome.took = std::chrono::steady_clock::now() - began;
    if (waits[0].revents != 0 || (stopped = enough(outcome.took))) break;
  }
  if (child) child->End();
  const ProcessEnding ending = child ? child->ending() : server->End(process);
  outcome.left_processes = place_.KillStrays();
  command.Take(TakeOutput());
  options_.after_command(role);
  assertions_.CatchUp(0);
  outcome.command = command.End(ending, stopped, assertions_.TakeNews().front().assertions);
  return outcome;
}

void Workspace::Clear() {
  std::filesystem::remove_all(data_);
  present_ = nullptr;
}

void Workspace::LoadCheck() {
  OwnCommand& check = commands_[RecordedCommand::kCheck];
  const int output = to_workspace_.get();
  checks_ = ForkServer::For(check.line(), check.Begin(variables_, output, output),
                            options_.mount_point / "fork.so");
  if (*checks_ == nullptr) Clear();
  TakeOutput();
}

void Workspace::Lay(const FileTree& state, std::string_view lines) {
  LayTree(data_, present_, state, options_.began);
  present_ = state;
  unlink(lines_.c_str());  // A command may have put a link there.
  const ScopedFd file(
      Checked(open(lines_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644), lines_));
  if (write(file.get(), lines.data(), lines.size()) != std::ssize(lines))
    ThrowErrno(lines_, ENOSPC);
}

FileTree Workspace::Read() {
  try {
    return present_ = ReadTree(data_, kLargestDirectory, present_);
  } catch (const std::length_error&) {
    throw std::runtime_error("{data} holds more than 1 GiB, which Cleave would keep in memory");
  }
}

Workspace::Outcome Workspace::SetUp(const Enough& enough) {
  const auto empty = std::make_shared<TreeNode>();
  empty->attributes.mode = S_IFDIR | 0700;
  Lay(empty, "");
  if (options_.test.setup.empty()) return {{.code = 0}};
  return Run(RecordedCommand::kSetup, to_workspace_.get(), enough);
}

uint64_t Workspace::RemoveChanges(const std::optional<StateWatch::Changes>& changes) {
  std::set<std::string> traces;
  std::filesystem::path last;
  uint64_t removed = changes ? 0 : present_->Weight();
  for (const auto& [path, events] : changes.value_or(StateWatch::Changes())) {
    const uint32_t changed = events & ~(IN_CLOSE_WRITE | IN_ATTRIB);
    if (changed != 0) traces.insert(std::to_string(changed) + MaskedPath(path));
    // Its folder is gone, or has become a link that must not be followed.
    if (!last.empty() && std::ranges::mismatch(last, path).in1 == last.end()) continue;
    // The check may have changed a file through a name that it has given it.
    const FileTree before = std::exchange(present_, WithoutPath(present_, path, &removed));
    struct stat now = {};
    if (lstat((data_ / path).c_str(), &now) == 0 && S_ISREG(now.st_mode) && now.st_nlink > 1 &&
        !before->HasLinks()) {
      removed += before->Weight();
    }
    std::filesystem::remove_all(data_ / (last = path));
  }
  checks_on_disk_ = removed > kLargestCopiedState;
  if (checks_on_disk_) Clear();
  return HashOfTraces(traces);
}

Workspace::Outcome Workspace::Check(const FileTree& state, std::string_view lines,
                                    const Enough& enough) {
  if (!checks_) LoadCheck();
  const bool large = state->Weight() > kLargestCopiedState;
  if (large && !checks_on_disk_) {
    Lay(state, lines);
    if (!watch_) watch_.emplace(data_);
    checks_on_disk_ = !watch_->Begin();
  }
  if (large && checks_on_disk_) {
    return Record(RecordedCommand::kCheck, state, lines, enough, {.most_calls = SIZE_MAX});
  }
  if (!large) Lay(state, lines);
  Outcome outcome = Run(RecordedCommand::kCheck, to_workspace_.get(), enough);
  if (large) {
    outcome.traces = RemoveChanges(watch_->End());
    return outcome;
  }
  StateRemover remover(options_.began);
  remover.Remove(AT_FDCWD, data_, state.get());
  present_ = nullptr;
  outcome.traces = remover.Traces();
  return outcome;
}

Workspace::Outcome Workspace::Record(RecordedCommand::Role role, const FileTree& state,
                                     std::string_view lines, const Enough& enough,
                                     RecordOptions options) {
  Lay(state, lines);
  std::optional<Terminal> terminal;
  if (role == RecordedCommand::kRun) terminal.emplace();
  DiskRecorder recorder(terminal ? terminal->ours.get() : -1, options.failing_sync);
  bool too_long = false;
  const auto ends = [&](std::chrono::nanoseconds age) {
    too_long = recorder.calls() > options.most_calls || recorder.bytes() > kLargestDirectory;
    return too_long || enough(age);
  };
  Outcome outcome;
  {
    const Disk disk(data_, options_.mount_point / "removed", &recorder);
    outcome = Run(role, terminal ? terminal->theirs.get() : to_workspace_.get(), ends);
  }
  outcome.too_long = too_long;
  outcome.recording = std::make_shared<const Recording>(state, recorder.Finish());
  outcome.traces = ShapeOfCalls(outcome.recording->calls());
  present_ = outcome.recording->End();
  return outcome;
}

}  // namespace cleave
