// See assertion_files.h. While no program opens a file, the thread sleeps.
#include "harness/controller/own_command/assertion_files.h"

#include <fcntl.h>
#include <pthread.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>

#include "harness/base/format.h"
#include "harness/run/nodes/assertion_file.h"

namespace cleave {
namespace {

using std::chrono::milliseconds;

/// The kernel sends it when a process waits for a lease. By default, threads ignore this signal.
constexpr int kLeaseSignal = SIGURG;
constexpr milliseconds kLookAtFlood{1}, kLookAtWriters{10}, kLookAtNothing{1000};
constexpr size_t kComparedHead = 64 << 10, kAssertionBlock = 1 << 20;

/// It fails while any process has the file open for writing.
bool TakeLease(int fd) {
  return fcntl(fd, F_SETSIG, kLeaseSignal) == 0 && fcntl(fd, F_SETLEASE, F_RDLCK) == 0;
}

void SignalThisThread(int fd) {
  const f_owner_ex owner = {F_OWNER_TID, gettid()};
  fcntl(fd, F_SETOWN_EX, &owner);
}

uint64_t SizeOfOpenFile(int fd) {
  struct stat status = {};
  return fstat(fd, &status) == 0 ? status.st_size : 0;
}

std::string BytesOfOpenFile(int fd, uint64_t begin, size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(std::max<ssize_t>(0, pread(fd, bytes.data(), size, static_cast<off_t>(begin))));
  return bytes;
}

/// A flood must not fill the disk.
void FreeBytes(int fd, uint64_t begin, uint64_t end) {
  const std::string path = Format("/proc/self/fd/{}", fd);
  const ScopedFd file(open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NONBLOCK));
  fallocate(file.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(begin),
            static_cast<off_t>(end - begin));
}

}  // namespace

AssertionFiles::AssertionFiles(const std::vector<std::filesystem::path>& folders,
                               std::function<void()> at_news)
    : at_news_(std::move(at_news)), places_(folders.size()) {
  for (size_t i = 0; i < folders.size(); ++i) {
    create_directory(folders[i]);
    chmod(folders[i].c_str(), 0755);  // A server may have become another user.
    places_[i].path = folders[i] / kAssertionFile;
    PutNewFile(&places_[i]);
  }
  thread_ = std::jthread([this](const std::stop_token& stop) { Follow(stop); });
}

AssertionFiles::~AssertionFiles() {
  thread_ = {};
  std::error_code ignored;
  for (const Place& place : places_) remove_all(place.path.parent_path(), ignored);
}

void AssertionFiles::PutNewFile(Place* place) {
  const std::string next = place->path.string() + ".next";
  ScopedFd fd(Checked(open(next.c_str(), O_RDONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600), next));
  fchmod(fd.get(), 0622);
  const bool leased = TakeLease(fd.get());
  SignalThisThread(fd.get());
  Checked(rename(next.c_str(), place->path.c_str()), next);
  place->files.push_back({std::move(fd), leased});
}

void AssertionFiles::ReplaceIfOpened(Place* place) {
  File& file = place->files.back();
  if (!file.leased || fcntl(file.fd.get(), F_GETLEASE) == F_RDLCK) return;
  file.leased = false;
  try {
    PutNewFile(place);
    file.replaced = std::chrono::steady_clock::now();
  } catch (const std::system_error&) {  // The later processes share this file.
  }
  fcntl(file.fd.get(), F_SETLEASE, F_UNLCK);
}

bool AssertionFiles::Read(File* file, SdkNews* news) {
  constexpr uint64_t kFreedAtOnce = 16 << 20;
  const int fd = file->fd.get();
  const uint64_t size = SizeOfOpenFile(fd);
  if (size < file->read || BytesOfOpenFile(fd, 0, file->head.size()) != file->head) {
    file->read = file->freed = 0;
    file->head.clear();
    file->lines.Rewind();
  }
  const std::string bytes =
      BytesOfOpenFile(fd, file->read, std::min<uint64_t>(size - file->read, kAssertionBlock));
  file->head += std::string_view(bytes).substr(0, kComparedHead - file->head.size());
  file->read += bytes.size();
  file->lines.Take(bytes, news);
  if (file->read > file->freed + kFreedAtOnce) {
    file->freed = file->read;
    FreeBytes(fd, kComparedHead, file->freed);
  }
  return bytes.size() == kAssertionBlock;
}

milliseconds AssertionFiles::Look(Place* place) {
  // A process may have found the old file at the path, and not yet have opened it.
  constexpr std::chrono::seconds kTimeToOpen{2};
  constexpr size_t kMostIdleFiles = 32;
  ReplaceIfOpened(place);
  milliseconds next = kLookAtNothing;
  for (auto file = place->files.begin(); file != place->files.end() && !file->leased;) {
    const bool old = &*file != &place->files.back() &&
                     (place->files.size() > kMostIdleFiles ||
                      std::chrono::steady_clock::now() - file->replaced > kTimeToOpen);
    const bool closed = old && TakeLease(file->fd.get());
    if (closed) fcntl(file->fd.get(), F_SETLEASE, F_UNLCK);
    const bool floods = Read(&*file, &place->news);
    next = std::min(next, floods ? kLookAtFlood : kLookAtWriters);
    if (closed && !floods) file->lines.End(&place->news);
    file = closed && !floods ? place->files.erase(file) : std::next(file);
  }
  return next;
}

void AssertionFiles::Follow(const std::stop_token& stop) {
  sigset_t wakes;
  sigemptyset(&wakes);
  sigaddset(&wakes, kLeaseSignal);
  pthread_sigmask(SIG_BLOCK, &wakes, nullptr);
  const std::stop_callback wake(stop,
                                [self = pthread_self()] { pthread_kill(self, kLeaseSignal); });
  std::unique_lock lock(mutex_);
  for (const Place& place : places_) SignalThisThread(place.files.back().fd.get());
  while (!stop.stop_requested()) {
    milliseconds next = kLookAtNothing;
    for (Place& place : places_) {
      next = std::min(next, Look(&place));
      if (!place.news.assertions.empty() && !std::exchange(announced_, true)) at_news_();
    }
    const timespec wait = {next.count() / 1000, next.count() % 1000 * 1'000'000};
    lock.unlock();
    sigtimedwait(&wakes, nullptr, &wait);
    lock.lock();
  }
}

void AssertionFiles::CatchUp(size_t folder) {
  const std::lock_guard lock(mutex_);
  Place& place = places_.at(folder);
  for (File& file : place.files) {
    if (file.leased) continue;  // Nobody has opened it.
    const uint64_t size = SizeOfOpenFile(file.fd.get());
    while (Read(&file, &place.news) && file.read < size) {
    }
    file.lines.End(&place.news);
  }
}

void AssertionFiles::ForgetHeld(size_t folder) {
  const std::lock_guard lock(mutex_);
  for (File& file : places_.at(folder).files) file.lines.ForgetHeld();
}

std::vector<SdkNews> AssertionFiles::TakeNews() {
  const std::lock_guard lock(mutex_);
  announced_ = false;
  std::vector<SdkNews> news;
  news.reserve(places_.size());
  for (Place& place : places_) news.push_back(std::exchange(place.news, {}));
  return news;
}

}  // namespace cleave
