// See point.h.
#include "harness/cluster/points/point.h"

#include <fnmatch.h>

#include <algorithm>
#include <cctype>

#include "harness/base/format.h"

namespace cleave {
namespace {

constexpr int kRepeatsTold = 3;  // more of the same call are the same point
constexpr int kStepsAfterRename = 5;
constexpr size_t kLastCallsKept = 8, kLongestMasked = 120;

bool IsDigitChar(char c) { return c >= '0' && c <= '9'; }

/// Names have few capitals ("currentEpoch"), or nothing else ("MANIFEST").
bool LooksRandom(std::string_view word) {
  size_t changes = 0;
  for (size_t i = 1; i < word.size(); ++i) {
    changes += (std::isupper(word[i]) != 0) != (std::isupper(word[i - 1]) != 0);
  }
  return changes >= 3 && 3 * changes > word.size();
}

/// `word` has only letters and digits of ASCII.
void AppendMasked(std::string_view word, std::string* masked) {
  const size_t digit = std::ranges::find_if(word, IsDigitChar) - word.begin();
  const bool hexadecimal = std::ranges::all_of(word, [](char c) { return std::isxdigit(c); });
  const bool counted = std::all_of(word.begin() + digit, word.end(), IsDigitChar);
  const bool number = hexadecimal && (digit < word.size() || word.size() >= 8);
  if (number || !counted || LooksRandom(word.substr(0, digit))) {
    *masked += '#';
    return;
  }
  *masked += word.substr(0, digit);
  if (digit < word.size()) *masked += '#';
}

}  // namespace

std::string MaskNumbers(std::string_view path) {
  std::string masked;
  for (size_t at = 0; at < path.size();) {
    size_t end = at;
    while (end < path.size() && std::isalnum(static_cast<unsigned char>(path[end]))) ++end;
    if (end > at) AppendMasked(path.substr(at, end - at), &masked);
    if (end < path.size()) masked += path[end] > 0 && path[end] < 127 ? path[end] : '?';
    at = end + 1;
  }
  if (masked.size() > kLongestMasked) masked.replace(0, masked.size() - kLongestMasked, "*");
  return masked;
}

bool PathMatches(const std::string& pattern, const std::string& path) {
  if (pattern == path) return true;
  for (size_t from = 0;; ++from) {
    if (fnmatch(pattern.c_str(), path.c_str() + from, 0) == 0) return true;
    from = path.find('/', from);
    if (from == std::string::npos) return false;
  }
}

void RecentCalls::Add(const std::string& masked, const std::string& real) {
  if (last_.empty() || last_.back().first != real) last_.emplace_back(real, 0);
  ++last_.back().second;
  if (last_.size() > kLastCallsKept) last_.pop_front();

  const bool again = masked == previous_;
  repeats_ = again ? std::min(repeats_ + 1, kRepeatsTold) : 1;
  previous_ = masked;
  if (masked.starts_with("rename ")) {
    renamed_ = masked;
    since_rename_ = 0;
  } else if (!again && !renamed_.empty() && ++since_rename_ > kStepsAfterRename) {
    renamed_.clear();
  }
  following_.clear();
  if (!renamed_.empty() && since_rename_ > 0) {
    following_ = Format("{} +{}, ", renamed_, since_rename_);
  }
  following_ += masked;
  if (repeats_ > 1) following_ += Format(" x{}", repeats_);
}

std::vector<std::string> RecentCalls::Named() const {
  std::vector<std::string> calls;
  if (!renamed_.empty() && since_rename_ > 0) calls.push_back(renamed_);
  if (!previous_.empty()) calls.push_back(previous_);
  return calls;
}

std::vector<std::string> RecentCalls::Last() const {
  std::vector<std::string> calls;
  calls.reserve(last_.size());
  for (const auto& [call, times] : last_) {
    calls.push_back(times == 1 ? call : Format("{} x{}", call, times));
  }
  return calls;
}

}  // namespace cleave
