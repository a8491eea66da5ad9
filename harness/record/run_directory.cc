// Creates a run's directory, and writes and reads its files.
#include "harness/record/run_directory.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <iterator>
#include <stdexcept>
#include <thread>

#include "harness/base/user_json.h"
#include "harness/base/write_file.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

constexpr char kAdvice[] = "; choose another directory with --store";

std::string Utc(std::chrono::system_clock::time_point time, const char* format) {
  std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  auto rest = time - std::chrono::system_clock::from_time_t(seconds);
  if (rest.count() < 0) {
    --seconds;
    rest += std::chrono::seconds(1);
  }
  std::tm parts;
  gmtime_r(&seconds, &parts);
  char text[40];
  size_t length = std::strftime(text, sizeof text, format, &parts);
  int millis = static_cast<int>(std::chrono::floor<std::chrono::milliseconds>(rest).count());
  std::snprintf(text + length, sizeof text - length, ".%03dZ", millis);
  return text;
}

void MakeDirectories(const fs::path& directory) {
  std::error_code error;
  fs::create_directories(directory, error);
  if (error) {
    throw std::runtime_error("cannot create the run's directory " + directory.string() + ": " +
                             error.message() + kAdvice);
  }
}

void RequireSpace(const fs::path& directory, uint64_t space) {
  if (access(directory.c_str(), W_OK) != 0) {
    throw std::runtime_error("cannot write to the store " + directory.string() + ": " +
                             std::strerror(errno) + kAdvice);
  }
  std::error_code error;
  fs::space_info info = fs::space(directory, error);
  if (!error && info.available < space) {
    throw std::runtime_error("the store " + directory.string() + " is full: only " +
                             std::to_string(info.available >> 20) + " MiB of the " +
                             std::to_string(space >> 20) + " MiB that a run needs are free" +
                             kAdvice);
  }
}

// Replaces a link in one step, so that readers always find one. `unique` keeps runs that begin at
// the same time from disturbing each other.
void PointLink(const fs::path& link, const fs::path& to, const std::string& unique,
               HarnessLog& log) {
  fs::path next = link;
  next += "." + unique;
  std::error_code error, ignored;
  fs::create_symlink(to, next, error);
  if (!error) fs::rename(next, link, error);
  if (!error) return;
  fs::remove(next, ignored);
  log.Write("cannot link " + link.string() + ": " + error.message());
}

fs::path MakeRunDirectory(const fs::path& family, std::chrono::system_clock::time_point* started) {
  while (true) {
    *started = std::chrono::system_clock::now();
    fs::path path = family / UtcName(*started);
    std::error_code error;
    if (fs::create_directory(path, error)) return path;
    if (error) {
      throw std::runtime_error("cannot create the run's directory " + path.string() + ": " +
                               error.message() + kAdvice);
    }
    // Another run began in this millisecond.
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

fs::path Make(const fs::path& store, const std::string& family, uint64_t space,
              std::chrono::system_clock::time_point* started) {
  fs::path absolute = fs::absolute(store);
  MakeDirectories(absolute / family);
  RequireSpace(absolute / family, space);
  return MakeRunDirectory(absolute / family, started);
}

}  // namespace

std::string UtcName(std::chrono::system_clock::time_point time) {
  return Utc(time, "%Y%m%dT%H%M%S");
}

std::string UtcText(std::chrono::system_clock::time_point time) {
  return Utc(time, "%Y-%m-%dT%H:%M:%S");
}

void HarnessLog::Write(std::string_view line) {
  out_ << UtcText(std::chrono::system_clock::now()) << " " << Redact(std::string(line))
       << std::endl;
}

RunDirectory::RunDirectory(const fs::path& store, const std::string& target,
                           const std::string& workload, uint64_t space)
    : path_(Make(store, target + "-" + workload, space, &started_)), log_(path_ / "harness.log") {
  const fs::path family = path_.parent_path().filename(), name = path_.filename();
  const std::string unique = family.string() + "-" + name.string();
  PointLink(path_.parent_path() / "latest", name, unique, log_);
  PointLink(path_.parent_path().parent_path() / "latest", family / name, unique, log_);
}

void RunDirectory::WriteFile(const std::string& name, std::string_view content) const {
  ReplaceFile(path_ / name, content);
}

Json ReadJson(const fs::path& file) {
  std::ifstream in(file);
  if (!in) return nullptr;
  return ParseUserJson({std::istreambuf_iterator<char>(in), {}}, file.string() + " is damaged");
}

}  // namespace cleave
