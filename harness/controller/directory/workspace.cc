// See workspace.h.
#include "harness/controller/directory/workspace.h"

#include <dirent.h>
#include <poll.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <termios.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/cluster/disk/disk.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/record/directory_record.h"
#include "harness/run/nodes/assertion_file.h"

namespace cleave {
namespace {

/// Up to this weight, writing a state anew is as fast as finding out what has changed.
constexpr uint64_t kLargestCopiedState = 4 << 20;
constexpr off_t kLargestDump = 256 << 20;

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
  uint64_t Traces() const { return HashOfTraces(traces_); }

  void Remove(int parent, const std::string& name, const TreeNode* laid) {
    struct stat now = {};
    if (fstatat(parent, name.c_str(), &now, AT_SYMLINK_NOFOLLOW) < 0) return Note("gone ", name);
    if (laid == nullptr) {
      Note("new ", name);
    } else if (S_ISREG(now.st_mode) && now.st_size != laid->bytes.size()) {
      Note(now.st_size < laid->bytes.size() ? "shorter " : "longer ", name);
    } else if (S_ISREG(now.st_mode) &&
               now.st_mtim.tv_sec * 1'000'000'000 + now.st_mtim.tv_nsec != laid->modified) {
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

  std::set<std::string> traces_;
};

}  // namespace

Workspace::Workspace(const WorkspaceOptions& options)
    : options_(options),
      data_(options.mount_point / "data"),
      lines_(options.mount_point / "lines"),
      temporary_(options.mount_point / "scratch"),
      place_(options.mount_point, data_),
      assertions_({options.mount_point / kAssertionFolder}, [] {}),
      variables_(options.variables) {
  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  from_commands_ = ScopedFd(ends[0]);
  to_workspace_ = ScopedFd(ends[1]);
  Checked(fcntl(ends[0], F_SETFL, O_NONBLOCK), "fcntl");
  variables_["STORE_DATA"] = data_;
  variables_["TMPDIR"] = options.mount_point / "tmp";
  MoveTemporaryFolder(temporary_);
  if (options.test.dump.empty()) return;
  dumps_ = ScopedFd(Checked(memfd_create("dump", MFD_CLOEXEC), "memfd_create"));
  Checked(fcntl(dumps_.get(), F_SETFL, O_APPEND), "fcntl");
}

OwnCommand& Workspace::CommandOf(RecordedCommand::Role role, size_t life) {
  if (const auto made = commands_.find({role, life}); made != commands_.end()) return made->second;
  TestOptions test = options_.test;
  if (!test.dump.empty()) test.check = test.dump;
  std::string line = WithPath(WithPath(LineOf(role, test), "{data}", data_), kLinesMark, lines_);
  line = WithPath(line, kLifeMark, std::to_string(life));
  return commands_
      .try_emplace({role, life}, role, test, line, options_.mount_point / kAssertionFolder)
      .first->second;
}

/// Programs make a new file there and rename it, so it must lie on the file system of {data}.
void Workspace::MoveTemporaryFolder(const std::filesystem::path& folder) {
  const std::filesystem::path link = variables_["TMPDIR"];
  remove_all(link);
  remove_all(folder);
  create_directory(folder);
  create_symlink(folder, link);
}

std::string Workspace::TakeOutput() {
  char block[1 << 16];
  return {block, block + std::max<ssize_t>(0, read(from_commands_.get(), block, sizeof block))};
}

Workspace::Outcome Workspace::Run(RecordedCommand::Role role, size_t life, const Enough& enough,
                                  int terminal, const std::function<void(pid_t)>& started) {
  constexpr int kTickMs = 20;
  OwnCommand& command = CommandOf(role, role == RecordedCommand::kRun ? life : 0);
  const bool dumps = role == RecordedCommand::kCheck && dumps_.get() >= 0;
  if (dumps) Checked(ftruncate(dumps_.get(), 0), "emptying the dump");
  const int output = dumps ? dumps_.get() : terminal >= 0 ? terminal : to_workspace_.get();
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
  if (started) started(process);
  bool stopped = false;
  for (pollfd waits[] = {{exit.get(), POLLIN, 0}, {from_commands_.get(), POLLIN, 0}};;) {
    if (poll(waits, std::size(waits), kTickMs) < 0) continue;
    if (waits[1].revents != 0) command.Take(TakeOutput());
    outcome.took = std::chrono::steady_clock::now() - began;
    outcome.too_long = dumps && lseek(output, 0, SEEK_END) > kLargestDump;
    if (waits[0].revents != 0 || (stopped = outcome.too_long || enough(outcome.took))) break;
  }
  if (child) child->End();
  const ProcessEnding ending = child ? child->ending() : server->End(process);
  outcome.left_processes = place_.KillStrays();
  command.Take(TakeOutput());
  options_.after_command(role);
  assertions_.CatchUp(0);
  outcome.command = command.End(ending, stopped, assertions_.TakeNews().front().assertions);
  if (dumps) outcome.dump = ContentOfFile(Format("/proc/thread-self/fd/{}", output));
  if (std::error_code gone; !is_empty(temporary_, gone)) {
    remove_all(temporary_);
    create_directory(temporary_);
  }
  return outcome;
}

void Workspace::Clear() {
  std::filesystem::remove_all(data_);
  present_ = nullptr;
}

void Workspace::LoadCheck() {
  OwnCommand& check = CommandOf(RecordedCommand::kCheck, 0);
  const int error = to_workspace_.get(), output = dumps_.get() >= 0 ? dumps_.get() : error;
  checks_ = ForkServer::For(check.line(), check.Begin(variables_, output, error),
                            options_.mount_point / "fork.so");
  if (*checks_ == nullptr) Clear();
  TakeOutput();
}

void Workspace::Lay(const FileTree& state, std::string_view lines) {
  LayTree(data_, present_, state);
  present_ = state;
  LayLines(lines);
}

void Workspace::LayLines(std::string_view lines) {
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
  empty->modified =
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::nanoseconds(1);
  Lay(empty, "");
  if (options_.test.setup.empty()) return {{.code = 0}};
  return Run(RecordedCommand::kSetup, 0, enough);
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
  Outcome outcome = Run(RecordedCommand::kCheck, 0, enough);
  if (large) {
    outcome.traces = RemoveChanges(watch_->End());
    return outcome;
  }
  StateRemover remover;
  remover.Remove(AT_FDCWD, data_, state.get());
  present_ = nullptr;
  outcome.traces = remover.Traces();
  return outcome;
}

Workspace::Outcome Workspace::Record(RecordedCommand::Role role, const FileTree& state,
                                     std::string_view lines, const Enough& enough,
                                     RecordOptions options) {
  Lay(state, lines);
  MoveTemporaryFolder(data_ / kTemporaryFolder);
  std::optional<Terminal> terminal;
  if (role == RecordedCommand::kRun) terminal.emplace();
  const int output = terminal ? terminal->theirs.get() : -1;
  DiskRecorder recorder(terminal ? terminal->ours.get() : -1, options.fault);
  bool too_long = false;
  std::optional<std::chrono::steady_clock::time_point> struck;
  const auto ends = [&](std::chrono::nanoseconds age) {
    const auto now = std::chrono::steady_clock::now();
    if (!struck && recorder.struck()) struck = now;
    too_long = recorder.calls() > options.most_calls || recorder.bytes() > kLargestDirectory;
    return too_long || (struck && now - *struck > options.after_fault) || enough(age);
  };
  Outcome outcome;
  {
    Disk disk(data_, options_.mount_point / "removed", &recorder);
    outcome =
        Run(role, options.life, ends, output, [&](pid_t group) { recorder.set_group(group); });
    if (options.next_life && !outcome.command.stopped) {
      recorder.set_group(0);
      struck = std::chrono::steady_clock::now();
      LayLines(std::string(lines) + disk.Restart(*options.next_life));
      outcome = *options.next_life == 0 ? Run(RecordedCommand::kCheck, 0, ends)
                                        : Run(role, *options.next_life, ends, output);
    }
  }
  remove_all(data_ / kTemporaryFolder);
  MoveTemporaryFolder(temporary_);
  outcome.too_long = outcome.too_long || too_long;
  std::string before(lines);
  if (terminal && !before.empty() && before.back() != '\n') before += '\n';
  outcome.recording = std::make_shared<const Recording>(state, recorder.Finish(), before,
                                                        options_.test.sector_size);
  outcome.traces = ShapeOfCalls(outcome.recording->calls());
  present_ = outcome.recording->End();
  return outcome;
}

Workspace::Outcome Workspace::RunElsewhere(const FileTree& state, const Enough& enough) {
  std::string folder = options_.mount_point.string() + "-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) ThrowErrno(Format("cannot make {}", folder));
  const std::unique_ptr<const char, void (*)(const char*)> removal(
      folder.c_str(), [](const char* path) {
        std::error_code ignored;
        std::filesystem::remove_all(path, ignored);
      });
  Clear();
  LayTree(folder + "/data", nullptr, state);
  // Under its own name, it would count as a link out of {data}.
  std::filesystem::create_symlink(folder + "/data", options_.mount_point / "elsewhere");
  rename(options_.mount_point / "elsewhere", data_);
  MoveTemporaryFolder(folder + "/tmp");
  const Outcome outcome = Run(RecordedCommand::kRun, 1, enough);
  Clear();
  MoveTemporaryFolder(temporary_);
  return outcome;
}

}  // namespace cleave
