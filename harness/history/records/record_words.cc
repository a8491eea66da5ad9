// See record_words.h.
#include "harness/history/records/record_words.h"

#include <cctype>

#include "harness/history/records/record_roles.h"

namespace cleave {
namespace {

constexpr std::pair<RecordStatus, std::string_view> kStatusWords[] = {
    {RecordStatus::kOk,
     " ok okay success succeeded successful true yes done completed committed ack acked "},
    {RecordStatus::kNo, " false no "},
    {RecordStatus::kFail, " fail failed failure aborted abort rejected refused "},
    {RecordStatus::kMismatch,
     " mismatch conflict casfailed comparefailed preconditionfailed errversion "},
    {RecordStatus::kAbsent, " notfound keynotfound nokey errnokey errnotfound missing absent "},
    {RecordStatus::kInfo,
     " info unknown timeout timedout error err pending maybe errmaybe indeterminate crashed "
     "unavailable "},
};

constexpr std::pair<std::string_view, std::string_view> kFunctionWords[] = {
    {"read", " read r load "},
    {"get", " get "},
    {"put", " put "},
    {"write", " write w set store "},
    {"delete", " delete del erase unset "},
    {"cas", " cas compareandset compareandswap compareexchange "},
    {"enqueue", " enq "},
    {"dequeue", " deq "},
};

}  // namespace

std::optional<RecordStatus> StatusNamed(const ValueTable& values, ValueId value) {
  if (value == kNoValue) return std::nullopt;
  if (values.kind(value) == ValueKind::kTrue) return RecordStatus::kOk;
  if (values.kind(value) == ValueKind::kFalse) return RecordStatus::kNo;
  if (values.kind(value) != ValueKind::kString) return std::nullopt;
  const std::string word = " " + PlainName(values.AsText(value)) + " ";
  for (const auto& [status, words] : kStatusWords) {
    if (words.find(word) != words.npos) return status;
  }
  return std::nullopt;
}

std::string UsualFunctionName(std::string_view name) {
  const std::string word = " " + PlainName(name) + " ";
  for (const auto& [usual, words] : kFunctionWords) {
    if (words.find(word) != words.npos) return std::string(usual);
  }
  std::string lower(name);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

}  // namespace cleave
