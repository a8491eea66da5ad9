// See met_request.h. Each reader returns "" for the bytes of another protocol, and accepts a
// request whose end is missing.
#include "harness/record/met_request.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <ranges>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/visible_text.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr std::array<std::string_view, 5> kFatesOfRequests = {"answer-lost", "delayed", "reset",
                                                              "cut", "unanswered"};

std::string_view UpToNull(std::string_view bytes) { return bytes.substr(0, bytes.find('\0')); }

std::string_view After(std::string_view bytes, size_t count) {
  return bytes.substr(std::min(count, bytes.size()));
}

/// A message has a letter and its length. Query has a statement, and Parse a name before it.
std::string StatementOfPostgres(std::string_view bytes) {
  while (bytes.size() > 5 && bytes[1] == 0) {
    const std::string_view body = bytes.substr(5);
    if (bytes[0] == 'Q') return std::string(UpToNull(body));
    if (bytes[0] == 'P') return std::string(UpToNull(After(body, UpToNull(body).size() + 1)));
    if (bytes[0] != 'C') break;  // Drivers close an old statement before they parse a new one.
    bytes = After(bytes, 1 + std::max<size_t>(4, static_cast<uint8_t>(bytes[4])));
  }
  return "";
}

/// A command is the packet 0 of its exchange, and no part of a login is. MySQL 8 puts two bytes
/// before a statement without attributes.
std::string StatementOfMysql(std::string_view bytes) {
  constexpr char kQuery = 0x03, kPrepare = 0x16;
  if (bytes.size() < 6 || bytes[3] != 0 || (bytes[4] != kQuery && bytes[4] != kPrepare)) return "";
  bytes.remove_prefix(5);
  return std::string(
      UpToNull(bytes.starts_with(std::string_view("\0\1", 2)) ? bytes.substr(2) : bytes));
}

/// An array of strings: "*2\r\n$3\r\nGET\r\n$1\r\nx\r\n". A pipeline has several.
std::string CommandOfRedis(std::string_view bytes) {
  std::string text;
  while (bytes.starts_with('*') || (bytes.starts_with('$') && !text.empty())) {
    size_t size = 0;
    std::from_chars(bytes.data() + 1, bytes.data() + bytes.size(), size);
    const bool array = bytes[0] == '*';
    const size_t end = bytes.find("\r\n");
    if (end == bytes.npos) break;
    bytes.remove_prefix(end + 2);
    if (array) {
      text += text.empty() ? " " : ";";
    } else {
      text += Format(" {}", bytes.substr(0, size));
      bytes = After(After(bytes, size), 2);
    }
  }
  return text;
}

/// The headers are left out, because any of them may hold a login.
std::string RequestOfHttp(std::string_view bytes) {
  const size_t version = bytes.substr(0, bytes.find('\r')).rfind(" HTTP/1.");
  if (version == bytes.npos) return "";
  const size_t body = bytes.find("\r\n\r\n");
  return Format("{} {}", bytes.substr(0, version),
                body == bytes.npos ? "" : UpToNull(bytes.substr(body + 4)));
}

std::string LinesOfText(std::string_view bytes) {
  return bytes.ends_with('\n') && VisibleText(bytes, "\t\r\n") == bytes ? std::string(bytes) : "";
}

std::string UpToSecret(const std::string& text) {
  // A login follows IDENTIFIED in MySQL, LOGIN in IMAP, ACL in Redis, and jwt or sig in NATS.
  constexpr std::string_view kBeforeLogins[] = {"identified", "login", "acl", "pwd", "jwt", "sig"};
  const auto in_word = [](char c) {
    return isalnum(static_cast<uint8_t>(c)) || c == '_' || c == '-';
  };
  for (auto begin = text.begin(), end = begin;
       (begin = std::find_if(end, text.end(), in_word)) != text.end();) {
    end = std::find_if_not(begin, text.end(), in_word);
    const std::string word = Lowercase({begin, end});
    const bool announces = IsSecretName(word) || word.contains("signature") ||
                           word.starts_with("authenticat") || word == "authorization" ||
                           std::ranges::contains(kBeforeLogins, word);
    if (announces) return std::string(text.begin(), end) + " …";
  }
  return text;
}

}  // namespace

std::string MetRequest::Words() const {
  const std::string end = text.empty() ? "." : Format(": `{}`", text);
  switch (fate) {
    case kAnswerLost:
      return Format("{} answered a request, but the answer was dropped{}", node, end);
    case kDelayed: return Format("A request to {} was delayed{}", node, end);
    case kReset:
      return Format("The connection was reset before a request had reached {}{}", node, end);
    case kCut: return Format("The connection to {} was cut while a request was open{}", node, end);
    case kUnanswered:
      return Format("{} closed the connection, and had not answered a request{}", node, end);
  }
  std::unreachable();
}

Json MetRequest::ToJson() const {
  Json json = {{"time", time}, {"node", node}, {"fate", kFatesOfRequests[fate]}};
  if (!text.empty()) json["text"] = text;
  return json;
}

MetRequest MetRequest::FromJson(const Json& json) {
  const auto fate = std::ranges::find(kFatesOfRequests, TextAt(json, "fate"));
  return {static_cast<int64_t>(CountAt(json, "time")), TextAt(json, "node"),
          static_cast<Fate>((fate - kFatesOfRequests.begin()) % kFatesOfRequests.size()),
          TextAt(json, "text")};
}

std::string ReadableRequest(std::string_view bytes) {
  constexpr size_t kLongestRequest = 200;
  std::string text;
  for (const auto read :
       {StatementOfPostgres, StatementOfMysql, RequestOfHttp, CommandOfRedis, LinesOfText}) {
    if (text.empty()) text = read(bytes);
  }
  // Secrets go before the text changes, so that no part of one stays.
  text = UpToSecret(WithoutSecrets(Redact(std::move(text))));
  std::string line;
  for (const char c : text) {
    const bool blank = isspace(static_cast<uint8_t>(c)) != 0;
    if (!blank || !line.ends_with(' ')) line += blank ? ' ' : c == '`' ? '\'' : c;
  }
  return Shorten(VisibleText(WithoutBlanksAround(line)), kLongestRequest);
}

}  // namespace cleave
