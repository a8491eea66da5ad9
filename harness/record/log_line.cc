// See log_line.h. It uses no regular expressions, because a page may have 100,000 lines.
#include "harness/record/log_line.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"

namespace cleave {
namespace {

constexpr size_t kLogHeadBytes = 64;  // a time or a level after these is a part of the message

/// Whether the text has this form at `at`. A 9 stands for any digit.
bool HasLogForm(std::string_view text, size_t at, std::string_view form) {
  const auto fits = [](char c, char wanted) {
    return wanted == '9' ? c >= '0' && c <= '9' : c == wanted;
  };
  return at <= text.size() && std::ranges::equal(text.substr(at, form.size()), form, fits);
}

std::string LowerLogText(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

bool IsOneOfWords(std::string_view word, std::string_view words) {
  return !word.empty() && words.contains(Format(" {} ", LowerLogText(word)));
}

std::optional<LineKind> LevelOfWord(std::string_view word) {
  constexpr std::pair<LineKind, std::string_view> kLevels[] = {
      {LineKind::kInfo, " i inf info information note notice log "},
      {LineKind::kWarning, " w wrn warn warning "},
      {LineKind::kError, " e f err error ftl fatal panic dpanic crit critical emer severe "},
      {LineKind::kDebug, " d d1 d2 dbg debug trace "}};
  for (const auto& [level, words] : kLevels) {
    if (IsOneOfWords(word, words)) return level;
  }
  return std::nullopt;
}

/// Bunyan and pino count in tens.
std::optional<LineKind> LevelOfNumber(double number) {
  if (number < 10 || number > 60) return std::nullopt;
  if (number >= 50) return LineKind::kError;
  if (number >= 40) return LineKind::kWarning;
  return number >= 30 ? LineKind::kInfo : LineKind::kDebug;
}

/// Whether the word from `at` to `end` stands as a level does. In a sentence, such as "no error",
/// the word is no level.
bool StandsAsLevel(std::string_view text, size_t at, size_t end) {
  const std::string_view word = text.substr(at, end - at);
  const char before = at > 0 ? text[at - 1] : '\t', after = end < text.size() ? text[end] : ' ';
  const bool capitals = std::ranges::all_of(word, [](char c) { return c < 'a'; });
  if (word.size() < 3) return capitals && before == '[' && after == ']';
  return capitals || before == '[' || (before == '<' && after == '>') ||
         (before == '\t' && after == '\t') || text.substr(0, at).ends_with("level=");
}

std::optional<LineKind> LevelOfLogText(std::string_view text) {
  for (const char* crash : {"panic:", "fatal error:", "Traceback (", "terminate called"}) {
    if (text.starts_with(crash)) return LineKind::kError;
  }
  // glog's "E0131 …" is an error, also with a year of two or four digits. "2:M # …" is a warning.
  for (const char* date : {"9999 ", "999999 ", "99999999 "}) {
    if (HasLogForm(text, 1, date) && text[0] > '9') return LevelOfWord(text.substr(0, 1));
  }
  const size_t blank = text.find(' ');
  if (HasLogForm(text, 0, "9") && HasLogForm(text, blank, " # ")) return LineKind::kWarning;
  const auto letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  for (size_t at = 0, end = 0; at < std::min(text.size(), kLogHeadBytes); at = end + 1) {
    end = std::find_if_not(text.begin() + at, text.end(), letter) - text.begin();
    if (!StandsAsLevel(text, at, end)) continue;
    if (const auto level = LevelOfWord(text.substr(at, end - at))) return level;
  }
  return std::nullopt;
}

/// Removes the escape sequences that set colours.
std::string WithoutLogColours(std::string_view text) {
  std::string plain;
  for (size_t escape = 0; (escape = text.find("\33[")) != text.npos;) {
    const size_t end = text.find_first_not_of("0123456789;", escape + 2);
    const bool colour = HasLogForm(text, end, "m");
    plain += text.substr(0, colour ? escape : escape + 1);
    text.remove_prefix(colour ? end + 1 : escape + 1);
  }
  return plain.append(text);
}

/// What stays of the text before a time of day: not the date, and not a name such as "time=".
std::string_view BeforeLogDate(std::string_view head) {
  std::string_view before = head;
  for (;; before.remove_suffix(3)) {
    before = before.substr(0, before.find_last_not_of("0123456789-/.T [") + 1);
    const std::string_view last = before.substr(before.size() - std::min<size_t>(before.size(), 3));
    if (!IsOneOfWords(last, " jan feb mar apr may jun jul aug sep oct nov dec ")) break;
  }
  if (before.ends_with('=') || before.ends_with("=\"")) {
    return before.substr(0, before.rfind(' ') + 1);
  }
  // The digits that end a word, as in "E0131", belong to that word.
  const size_t blank = head.find(' ', before.size());
  return before.empty() || blank == head.npos ? before : head.substr(0, blank + 1);
}

/// Whether the text before a time of day has only what a logger writes: a date, a level, numbers,
/// and the names of their fields.
bool IsLogHead(std::string_view head) {
  constexpr std::string_view kWords =
      " jan feb mar apr may jun jul aug sep oct nov dec mon tue wed thu fri sat sun"
      " t ts time timestamp lvl level ";
  const auto letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  for (size_t at = 0, end = 0; at < head.size(); at = end + 1) {
    end = std::find_if_not(head.begin() + at, head.end(), letter) - head.begin();
    const std::string_view word = head.substr(at, end - at);
    if (word.empty() || (word.size() == 1 && word[0] < 'a')) continue;
    if (!IsOneOfWords(word, kWords) && !LevelOfWord(word)) return false;
  }
  return true;
}

/// Reads the first "9:30:00" or "09:30:00.123", and returns the text without it and its date. A
/// time that follows other words may belong to the message, so it stays in the text.
std::string TakeLogStamp(std::string_view text, ParsedLogLine* line) {
  size_t at = 0;
  while (at < kLogHeadBytes - 20 && !HasLogForm(text, at, "9:99:99")) ++at;
  if (!HasLogForm(text, at, "9:99:99")) return std::string(text);
  const auto digit = [text](size_t i) -> int64_t { return text[i] - '0'; };
  const bool tens = at > 0 && HasLogForm(text, at - 1, "9");
  const int64_t hours = (tens ? 10 * digit(at - 1) : 0) + digit(at);
  const int64_t minutes = 60 * hours + 10 * digit(at + 2) + digit(at + 3);
  line->resolution = 1'000'000'000;
  line->stamp = (60 * minutes + 10 * digit(at + 5) + digit(at + 6)) * line->resolution;
  size_t end = at + 7;
  if (HasLogForm(text, end, ".9") || HasLogForm(text, end, ",9")) {
    while (HasLogForm(text, ++end, "9")) *line->stamp += digit(end) * (line->resolution /= 10);
  }
  if (!IsLogHead(text.substr(0, at))) {
    // A logger may put a name first, but then a date and a fraction of a second show its stamp.
    const bool dated = at >= 3 && HasLogForm(text, at - 3, "9") && tens;
    if (!dated || end == at + 7) line->stamp.reset();
    return std::string(text);
  }
  for (const std::string_view zone : {"Z", " UTC", " GMT", " +99:99", " -99:99", "+99:99", "-99:99",
                                      "+9999", "-9999", "\"", "]", "|", " ", "\t"}) {
    if (HasLogForm(text, end, zone)) end += zone.size();
  }
  return std::string(BeforeLogDate(text.substr(0, at))) + std::string(text.substr(end));
}

void ReadLogObject(const Json& object, ParsedLogLine* line) {
  std::string fields;
  for (const auto& [name, member] : object.items()) {
    const Json& value = member.contains("$date") ? member["$date"] : member;
    const std::string text = value.is_string() ? value.get<std::string>() : DumpJson(value);
    if (!line->stamp && IsOneOfWords(name, " t ts time timestamp @timestamp ")) {
      if (value.is_string()) TakeLogStamp(text, line);
      if (value.is_number() && value.get<double>() > 1e9 && value.get<double>() < 1e10) {
        line->stamp = std::llround(std::fmod(value.get<double>(), 86'400) * 1e6) * 1000;
        line->resolution = value.is_number_float() ? 1000 : 1'000'000'000;
      }
      if (value.is_number_integer() && value.get<double>() > 1e12 && value.get<double>() < 1e13) {
        line->resolution = 1'000'000;
        line->stamp = value.get<int64_t>() % 86'400'000 * line->resolution;
      }
      if (line->stamp) continue;
    } else if (!line->level && IsOneOfWords(name, " s lvl level @level severity log.level ")) {
      line->level = value.is_number() ? LevelOfNumber(value.get<double>()) : LevelOfWord(text);
      if (line->level) continue;
    } else if (line->text.empty() && IsOneOfWords(name, " msg message @message ")) {
      line->text = text;
      continue;
    }
    fields += Format("  {}={}", name, text);
  }
  line->text += fields;
}

}  // namespace

ParsedLogLine ParseLogLine(std::string_view text) {
  ParsedLogLine line;
  const Json object = text.starts_with("{\"") ? TryParseJson(text) : Json();
  if (object.is_object()) {
    ReadLogObject(object, &line);
  } else {
    line.text = TakeLogStamp(WithoutLogColours(text), &line);
    line.level = LevelOfLogText(line.text);
  }
  return line;
}

bool MentionsLeadership(std::string_view text) {
  const std::string lower = " " + LowerLogText(text.substr(0, 200));
  for (const char* word : {"leader", " leads", "leading", " elect", "primary", "master", "promot",
                           "stepp", "failover", " follows"}) {
    if (lower.contains(word)) return true;
  }
  return false;
}

}  // namespace cleave
