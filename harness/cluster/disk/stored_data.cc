// See stored_data.h.
#include "harness/cluster/disk/stored_data.h"

#include <cctype>
#include <fstream>

#include "harness/base/format.h"

namespace cleave {
namespace {

/// The next server has another process id, so it never looks for its data in such a file.
bool IsNamedAfterProcess(const std::string& file, pid_t thread) {
  const std::string name = file.substr(file.rfind('/') + 1);
  if (name.find_first_not_of("0123456789") != std::string::npos) return false;
  std::ifstream status(Format("/proc/{}/status", thread));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("NStgid:")) return line.ends_with("\t" + name);
  }
  return false;
}

std::string KindOfStoredFile(std::string file) {
  std::erase_if(file, [](unsigned char c) { return std::isdigit(c) != 0; });
  return file;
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
  made_.clear();  // A power loss may have taken a log's name.
}

void StoredData::Changed(const std::string& file, Change change, pid_t thread) {
  if (IsNamedAfterProcess(file, thread)) of_processes_.insert(file);
  if (of_processes_.contains(file)) return;
  const std::string kind = KindOfStoredFile(file);
  if (++since_start_[kind] <= of_first_start_[kind] || !prepared_) return;
  grown_.insert(kind);
  // A log is made once, and a store may keep its data in the names of many files.
  const bool one_of_many = change == Change::kMade && ++made_[kind] > 1;
  found_ = found_ || change == Change::kOverwritten || one_of_many || relied_on_.contains(kind);
}

void StoredData::ReliedOn(const std::string& file) {
  const std::string kind = KindOfStoredFile(file);
  relied_on_.insert(kind);
  found_ = found_ || grown_.contains(kind);
}

}  // namespace cleave
