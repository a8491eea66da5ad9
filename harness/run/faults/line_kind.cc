// A kind must be the same on another day and on another node, because schedules name it.
#include "harness/run/faults/line_kind.h"

#include <algorithm>
#include <cctype>
#include <vector>

namespace cleave {
namespace {

constexpr std::string_view kTokenEnds = " \t\"',=()[]{}|\\";
constexpr size_t kWordsOfKind = 10, kLongestKind = 100;
/// A time that comes later is a part of the message.
constexpr size_t kLatestStamp = 64;
constexpr std::string_view kHeadWords[] = {"TRACE",   "DEBUG", "INFO", "NOTICE", "LOG", "WARN",
                                           "WARNING", "ERROR", "UTC",  "AM",     "PM"};

bool IsLogLetter(unsigned char c) { return std::isalpha(c) != 0 || c > 127; }
bool HasDigit(std::string_view token) { return token.find_first_of("0123456789") != token.npos; }
bool IsPlainWord(std::string_view token) {
  return !HasDigit(token) && std::ranges::any_of(token, IsLogLetter);
}

/// A separator is a token by itself.
std::string_view TakeToken(std::string_view* text) {
  const std::string_view token =
      text->substr(0, std::max<size_t>(1, text->find_first_of(kTokenEnds)));
  text->remove_prefix(token.size());
  return token;
}

std::vector<std::string_view> PlainWordsOf(std::string_view text) {
  std::vector<std::string_view> words;
  while (!text.empty()) {
    const std::string_view token = TakeToken(&text);
    if (HasDigit(token)) continue;
    for (auto end = token.begin(); end != token.end();) {
      const auto begin = std::find_if(end, token.end(), IsLogLetter);
      end = std::find_if_not(begin, token.end(), IsLogLetter);
      if (begin != end) words.emplace_back(begin, end);
    }
  }
  return words;
}

/// The message of a line in JSON or logfmt; "" for other lines.
std::string_view MessageField(std::string_view line) {
  for (const std::string_view key : {"\"msg\":", "message\":", "\"event\":", "msg="}) {
    const size_t at = line.find(key);
    if (at == line.npos) continue;
    const size_t quote = line.find_first_not_of(' ', at + key.size());
    if (quote == line.npos || line[quote] != '"') continue;
    line.remove_prefix(quote + 1);
    return line.substr(0, line.find_first_of("\"\\"));
  }
  return "";
}

/// The names of days and months stand before the time.
std::string_view AfterTimeOfDay(std::string_view line) {
  constexpr std::string_view kTime = "0:00:00";  // An hour may have one digit.
  const auto fits = [](unsigned char c, char form) {
    return form == ':' ? c == ':' : std::isdigit(c) != 0;
  };
  const std::string_view head = line.substr(0, kLatestStamp);
  const auto time = std::search(head.begin(), head.end(), kTime.begin(), kTime.end(), fits);
  return time == head.end() ? line : line.substr(time - head.begin());
}

/// Skips levels, numbers, and whatever stands in square brackets, such as the name of a thread.
std::string_view AfterHead(std::string_view text) {
  int depth = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view from = rest, token = TakeToken(&rest);
    if (token == "[") ++depth;
    if (token == "]" && depth > 0) --depth;
    if (depth > 0 || !IsPlainWord(token) || rest.starts_with(" |")) continue;
    const std::string_view word = token.ends_with(':') ? token.substr(0, token.size() - 1) : token;
    if (!std::ranges::contains(kHeadWords, word)) return from;
  }
  return text;
}

std::string MaskedBeginning(std::string_view message) {
  constexpr size_t kWordsBeforeFields = 2;
  std::string kind;
  size_t words = 0, end = 0;
  while (!message.empty() && words < kWordsOfKind) {
    const std::string_view token = TakeToken(&message);
    const bool field = token == "{" || token == "[" || message.starts_with('=');
    if ((field && words >= kWordsBeforeFields) || kind.size() + token.size() > kLongestKind) break;
    if (words == 0 && !IsPlainWord(token)) continue;
    kind += HasDigit(token) ? "#" : token;
    if (!IsPlainWord(token)) continue;
    ++words;
    end = kind.size();
  }
  while (end > 0 && !IsLogLetter(kind[end - 1])) --end;
  return kind.substr(0, end);
}

/// Whether the first line only says when and where, so that many messages would share its kind.
bool IsHeadOfMessage(std::string_view first, std::string_view second) {
  if (first.ends_with(']') && second.starts_with(' ')) return true;  // "info: Category[0]"
  // java.util.logging writes the time and the method, and below them "LEVEL: message".
  const size_t level = second.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  return level > 0 && level != second.npos && second[level] == ':' &&
         AfterTimeOfDay(first) != first;
}

}  // namespace

std::string KindOfLine(std::string_view line) {
  for (const std::string_view message : {MessageField(line), AfterTimeOfDay(line), line}) {
    std::string kind = MaskedBeginning(AfterHead(message));
    if (!kind.empty()) return kind;
  }
  return "";
}

bool LineHas(std::string_view line, std::string_view part) {
  const std::vector<std::string_view> words = PlainWordsOf(line), wanted = PlainWordsOf(part);
  return !std::ranges::search(words, wanted).empty();
}

std::string_view MainLineOf(std::string_view text, const std::vector<std::string>& named) {
  std::vector<std::string_view> lines;  // the first two that have a kind
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    const auto in_line = [line](const std::string& part) { return LineHas(line, part); };
    if (std::ranges::any_of(named, in_line)) return line;
    if (lines.size() < 2 && !KindOfLine(line).empty()) lines.push_back(line);
  }
  if (lines.empty()) return "";
  return lines.size() > 1 && IsHeadOfMessage(lines[0], lines[1]) ? lines[1] : lines[0];
}

}  // namespace cleave
