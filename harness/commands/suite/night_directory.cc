// See night_directory.h.
#include "harness/commands/suite/night_directory.h"

#include <fcntl.h>
#include <sys/file.h>

#include <fstream>
#include <iostream>
#include <set>
#include <thread>

#include "harness/base/file_error.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/record/data_folder.h"
#include "harness/record/run_directory.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr char kPlanFile[] = "night.json", kRunsFile[] = "runs.jsonl", kLockFile[] = ".night.lock";
constexpr const char* kFilesBesidePlan[] = {"index.html", "junit.xml", "summary.json", "summary.md",
                                            "runs",       "running",   kRunsFile,      kIdsFile};

/// Returns false if another process keeps the lock. The runs of a suite that was just killed need a
/// moment to die. Other errors are no obstacle: some file systems of clusters have no locks.
bool AwaitNightLock(int file, std::chrono::seconds patience) {
  const auto end = std::chrono::steady_clock::now() + patience;
  while (flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  return true;
}

void WriteAndSync(const fs::path& file, int flags, std::string_view text) {
  const ScopedFd fd(open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0666));
  if (fd.get() < 0) ThrowFileError(errno, "cannot write", file);
  const off_t before = lseek(fd.get(), 0, SEEK_END);
  while (!text.empty()) {
    const ssize_t written = write(fd.get(), text.data(), text.size());
    if (written < 0) {
      const int error = errno;
      (void)!ftruncate(fd.get(), before);  // so that no later line follows half of this one
      ThrowFileError(error, "cannot write", file);
    }
    text.remove_prefix(written);
  }
  if (fdatasync(fd.get()) != 0) ThrowFileError(errno, "cannot write", file);
}

void ReplaceAndSync(const fs::path& file, std::string_view text) {
  WriteAndSync(file.string() + ".new", O_TRUNC, text);
  fs::rename(file.string() + ".new", file);
}

/// `where` follows the line that is being read.
void ReadRunLines(const fs::path& file, Night* night, std::string* where) {
  constexpr size_t kNotYet = SIZE_MAX;
  std::map<std::pair<std::string_view, uint64_t>, size_t> places;
  std::set<std::string_view> exploring;
  const auto seeds = SeedsOfShard(*night);
  for (size_t i = 0; i < seeds.size(); ++i) {
    for (const uint64_t seed : seeds[i]) places[{night->tests[i].name, seed}] = kNotYet;
    if (night->tests[i].explore.budget > 0) exploring.insert(night->tests[i].name);
  }
  std::ifstream in(file, std::ios::binary);
  size_t number = 0;
  for (std::string line; std::getline(in, line) && !in.eof();) {
    *where = Format("{}, line {}", file.string(), ++number);
    NightRun run = NightRunFromJson(ParseJson(line));
    const auto explores = exploring.find(run.test);
    if (explores != exploring.end()) places.try_emplace({*explores, run.seed}, kNotYet);
    const auto place = places.find({run.test, run.seed});
    if (place == places.end()) throw std::runtime_error("the run is not one of this suite run");
    if (place->second == kNotYet) {
      place->second = night->runs.size();
      night->runs.emplace_back();
    }
    night->runs[place->second] = std::move(run);
  }
  if (!in.eof() && fs::exists(file)) ThrowFileError(errno, "cannot read", file);
}

/// Whether `original` has all that `copy` has. A file that cannot be read differs.
bool IsCopyOfFolder(const fs::path& copy, const fs::path& original) {
  std::error_code error;
  for (fs::recursive_directory_iterator at(copy, error), end; at != end; at.increment(error)) {
    const fs::path other = original / at->path().lexically_relative(copy);
    if (at->is_directory(error) && fs::is_directory(other, error)) continue;
    if (!at->is_regular_file(error) || !fs::is_regular_file(other, error)) return false;
    std::ifstream one(at->path(), std::ios::binary), two(other, std::ios::binary);
    using Bytes = std::istreambuf_iterator<char>;
    if (!one || !two || !std::equal(Bytes(one), Bytes(), Bytes(two), Bytes())) return false;
  }
  return !error;
}

void ClearFolderOfLatest(const fs::path& latest, std::error_code& error) {
  const fs::path parent = latest.parent_path();
  const fs::path aside = parent / ("latest-until-" + UtcName(std::chrono::system_clock::now()));
  fs::rename(latest, aside, error);
  if (error) return;
  std::error_code ignored;
  for (const fs::directory_entry& other : fs::directory_iterator(parent, ignored)) {
    if (other.path() == aside || other.is_symlink(ignored) || !IsCopyOfFolder(aside, other))
      continue;
    fs::remove_all(aside, ignored);
    return;
  }
}

}  // namespace

bool IsNight(const fs::path& directory) {
  std::error_code absent;
  return fs::exists(directory / kPlanFile, absent);
}

Night ReadNight(const fs::path& directory) {
  if (!IsNight(directory)) {
    throw UsageError(Format("{} is not the output of `cleave suite`: it has no {}",
                            directory.string(), kPlanFile));
  }
  std::string where = directory / kPlanFile;
  try {
    Night night = NightFromJson(ReadJson(where));
    ReadRunLines(directory / kRunsFile, &night, &where);
    return night;
  } catch (const std::exception& error) {
    throw UsageError(Format("cannot read {}: {}", where, error.what()));
  }
}

bool HasStarted(const fs::path& directory) {
  return IsNight(directory) && !ReadNight(directory).tests.empty();
}

std::string FolderName(const std::string& name) {
  std::string folder = name.substr(0, 100);
  for (char& c : folder) {
    const auto byte = static_cast<unsigned char>(c);
    c = static_cast<char>(std::isalnum(byte) != 0 ? std::tolower(byte)
                          : c == '-' || c == '='  ? '-'
                                                  : '_');
  }
  return folder;
}

void PointLatestTo(const fs::path& directory) {
  const fs::path latest = directory.parent_path() / "latest";
  std::error_code error;
  if (fs::is_directory(fs::symlink_status(latest, error))) {
    ClearFolderOfLatest(latest, error);
  } else {
    fs::remove(latest, error);
  }
  if (!error) fs::create_directory_symlink(directory.filename(), latest, error);
  if (!error || error == std::errc::file_exists) return;  // Another job was quicker.
  std::cerr << "cleave: warning: cannot point " << latest.string() << " to " << directory.string()
            << ": " << error.message() << "\n";
}

fs::path MakeDatedDirectory(const fs::path& parent) {
  fs::create_directories(parent);
  std::string name;
  do {
    name = UtcName(std::chrono::system_clock::now());
  } while (!fs::create_directory(parent / name));
  PointLatestTo(parent / name);
  return parent / name;
}

bool IsNightInUse(const fs::path& directory) {
  const ScopedFd lock(open((directory / kLockFile).c_str(), O_RDWR | O_CLOEXEC));
  return lock.get() >= 0 && !AwaitNightLock(lock.get(), std::chrono::seconds(5));
}

NightDirectory::NightDirectory(const fs::path& path) {
  for (const char* name : kFilesBesidePlan) {
    std::error_code absent;
    if (!fs::exists(path / name, absent) || IsNight(path)) continue;
    throw UsageError(Format("{} exists and is not from a suite: choose another --output",
                            (path / name).string()));
  }
  std::error_code error;
  fs::create_directories(path, error);
  if (error) ThrowFileError(error.value(), "cannot create", path);
  path_ = fs::canonical(path);
  lock_ = ScopedFd(open((path_ / kLockFile).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
  if (lock_.get() < 0) ThrowFileError(errno, "cannot write to", path);
  if (!AwaitNightLock(lock_.get(), std::chrono::seconds(5))) {
    throw UsageError(
        Format("another suite is running in {}: each suite and each shard needs its own --output",
               path.string()));
  }
}

fs::path NightDirectory::SetAside() const {
  fs::path aside = MakeDatedDirectory(path_ / "earlier");
  for (const char* name : kFilesBesidePlan) {
    if (fs::exists(path_ / name)) MoveRuns(path_ / name, aside / name);
  }
  fs::rename(path_ / kPlanFile, aside / kPlanFile);
  return aside;
}

void NightDirectory::Save(const Night& night) const {
  std::string lines;
  for (const NightRun& run : night.runs) lines += DumpJson(ToJson(run)) + "\n";
  ReplaceAndSync(path_ / kPlanFile, DumpJson(ToJson(night), 1) + "\n");
  ReplaceAndSync(path_ / kRunsFile, lines);
}

void NightDirectory::Append(const NightRun& run) const {
  WriteAndSync(path_ / kRunsFile, O_APPEND, DumpJson(ToJson(run)) + "\n");
}

void NightDirectory::WritePages(const NightDigest& digest) const {
  const std::string trend = "../trend.html";
  ReplaceFile(path_ / "index.html", NightPage(digest, exists(path_ / trend) ? trend : ""));
  ReplaceFile(path_ / "junit.xml", NightJUnit(digest));
  ReplaceFile(path_ / "summary.md", NightMarkdown(digest));
  ReplaceFile(path_ / "summary.json", NightJson(digest));
  if (IsSearch(*digest.night)) ReplaceFile(path_ / kIdsFile, IdsText(digest));
}

}  // namespace cleave
