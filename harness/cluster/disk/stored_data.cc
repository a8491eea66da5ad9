// See stored_data.h.
#include "harness/cluster/disk/stored_data.h"

#include <cctype>
#include <fstream>

namespace cleave {
namespace {

/// The next server has another process id, so it never looks for its data in such a file.
bool IsNamedAfterProcess(const std::string& file, pid_t thread) {
  const std::string name = file.substr(file.rfind('/') + 1);
  if (name.find_first_not_of("0123456789") != std::string::npos) return false;
  std::ifstream status("/proc/" + std::to_string(thread) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("NStgid:")) return line.ends_with("\t" + name);
  }
  return false;
}

}  // namespace

void StoredData::Prepared() {
  if (!started_ || prepared_) return;
  prepared_ = true;
  of_first_start_ = since_start_;
}

void StoredData::ServerStarts() {
  started_ = true;
  since_start_.clear();
}

void StoredData::Changed(const std::string& file, pid_t thread) {
  if (IsNamedAfterProcess(file, thread)) of_processes_.insert(file);
  if (of_processes_.contains(file)) return;
  std::string kind = file;
  std::erase_if(kind, [](unsigned char c) { return std::isdigit(c) != 0; });
  if (++since_start_[kind] > of_first_start_[kind] && prepared_) found_ = true;
}

}  // namespace cleave
