// See record_words.h.
#include "harness/history/records/record_words.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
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

bool HasWordPart(std::string_view text, std::initializer_list<std::string_view> parts) {
  const std::string plain = PlainName(text);
  return std::ranges::any_of(parts, [&](auto part) { return plain.contains(part); });
}

}  // namespace

std::optional<RecordStatus> StatusNamed(const ValueTable& values, ValueId value) {
  if (value == kNoValue) return std::nullopt;
  if (values.kind(value) == ValueKind::kTrue) return RecordStatus::kOk;
  if (values.kind(value) == ValueKind::kFalse) return RecordStatus::kNo;
  if (values.kind(value) != ValueKind::kString) return std::nullopt;
  return StatusOfWord(values.AsText(value));
}

std::optional<RecordStatus> StatusOfWord(std::string_view word) {
  const std::string padded = Format(" {} ", PlainName(word));
  for (const auto& [status, words] : kStatusWords) {
    if (words.contains(padded)) return status;
  }
  return std::nullopt;
}

bool SoundsLikeOutage(std::string_view error) {
  return HasWordPart(error, {"timeout", "timedout", "deadline", "connect", "refused", "reset",
                             "pipe", "socket", "network", "unreachable", "unavailable", "leader",
                             "quorum", "cancel", "closed", "shutdown", "overload", "eof"}) &&
         !SoundsAbsent(error);
}

bool SoundsAbsent(std::string_view value) {
  constexpr std::string_view kWords[] = {"nil", "redisnil", "null", "none", "empty", "undefined"};
  return value == "-1" || std::ranges::contains(kWords, PlainName(value)) ||
         HasWordPart(value, {"notfound", "nosuch", "notexist", "nonexist", "nokey", "novalue",
                             "norows", "noent", "missing", "absent"});
}

std::string UsualFunctionName(std::string_view name) {
  const std::string word = Format(" {} ", PlainName(name));
  for (const auto& [usual, words] : kFunctionWords) {
    if (words.contains(word)) return std::string(usual);
  }
  return Lowercase(std::string(name));
}

}  // namespace cleave
