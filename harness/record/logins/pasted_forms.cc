// See pasted_forms.h.
#include "harness/record/logins/pasted_forms.h"

#include <algorithm>
#include <optional>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"

namespace cleave {
namespace {

using PastedPairs = std::map<std::string, std::string>;

constexpr const char* kPastedBlanks = " \t\r\n";
constexpr const char* kKeywordLetters = "abcdefghijklmnopqrstuvwxyz_";

[[noreturn]] void RefusePairs(const std::string& why) {
  throw UsageError(
      Format("--connect: {}\n"
             "  write host=db1 port=5432 dbname=scratch user=me password='a b', or a URL",
             why));
}

size_t SkipPasted(const std::string& text, size_t at, const char* letters) {
  return std::min(text.find_first_not_of(letters, at), text.size());
}

/// Where the value of the pair at `at` begins; 0 if no pair begins there.
size_t ValueOfPairAt(const std::string& text, size_t at) {
  const size_t end = SkipPasted(text, at, kKeywordLetters);
  const size_t equals = SkipPasted(text, end, kPastedBlanks);
  return end > at && text[equals] == '=' ? SkipPasted(text, equals + 1, kPastedBlanks) : 0;
}

void AddPastedPair(const std::string& name, const std::string& value, PastedPairs* pairs) {
  if (pairs->emplace(name, value).first->second != value)
    RefusePairs(Format("{} has two values", name));
}

PastedPairs ReadLibpqPairs(const std::string& text) {
  PastedPairs pairs;
  for (size_t at = 0; (at = SkipPasted(text, at, kPastedBlanks)) < text.size();) {
    const std::string name = text.substr(at, SkipPasted(text, at, kKeywordLetters) - at);
    at = ValueOfPairAt(text, at);
    if (at == 0) RefusePairs("a word is not name=value");
    AddPastedPair(name, ReadLibpqValue(text, &at), &pairs);
    if (at > text.size()) RefusePairs("a ' is missing");
  }
  return pairs;
}

std::vector<std::string> SplitPasted(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text + separator);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

PastedPairs ReadPdoPairs(const std::string& text) {
  PastedPairs pairs;
  for (std::string part : SplitPasted(text, ';')) {
    part.erase(0, SkipPasted(part, 0, kPastedBlanks));
    if (part.empty()) continue;
    const size_t value = ValueOfPairAt(part, 0);
    if (value == 0) RefusePairs("a word is not name=value");
    AddPastedPair(part.substr(0, SkipPasted(part, 0, kKeywordLetters)), part.substr(value), &pairs);
  }
  return pairs;
}

uint16_t PastedPort(const std::string& text) {
  if (text.empty()) return 0;
  const bool number = text.size() <= 5 && SkipPasted(text, 0, "0123456789") == text.size();
  const int port = number ? std::stoi(text) : 0;
  if (port < 1 || port > 65535) RefusePairs("a port must be a number from 1 to 65535");
  return static_cast<uint16_t>(port);
}

/// As in libpq, "host", "hostaddr" and "port" are lists, and a single port is that of all hosts.
std::string UrlsOfPairs(const std::string& scheme, PastedPairs pairs) {
  for (const auto& [name, value] : pairs) {
    // Otherwise "user=me;password=x" would be printed as the user.
    if (IsSecretName(name) || SecretsIn(value).empty()) continue;
    RefusePairs(Format("the value of {} is empty, or runs into the next pair", name));
  }
  const auto take = [&pairs](const char* name) {
    const auto pair = pairs.extract(name);
    return pair ? pair.mapped() : "";
  };
  StoreUrl url;
  url.scheme = scheme;
  url.user = take("user");
  url.password = take("password");
  url.path = take("dbname");
  auto hosts = SplitPasted(take("host"), ','), ports = SplitPasted(take("port"), ',');
  auto addresses = SplitPasted(take("hostaddr"), ',');
  const size_t servers = std::max(hosts.size(), addresses.size());
  for (auto* list : {&hosts, &ports, &addresses}) {
    const std::string only = list->front();
    if (list->size() == 1 && (list == &ports || only.empty())) list->resize(servers, only);
    if (list->size() != servers) RefusePairs("host, hostaddr and port have different lengths");
  }
  std::vector<std::string> urls;
  for (size_t i = 0; i < servers; ++i) {
    if (hosts[i].find_first_of("=;") != std::string::npos)
      RefusePairs("spaces must part the pairs");
    url.host = hosts[i].empty() ? addresses[i] : hosts[i];
    url.port = PastedPort(ports[i]);
    url.parameters = pairs;
    if (!addresses[i].empty()) url.parameters["hostaddr"] = addresses[i];
    urls.push_back(url.Text());
  }
  return Join(urls, ",");
}

struct GoDsn {
  std::string user, password, network, address;
  std::string rest;  // "/database?name=value"
};

/// The driver decodes nothing before the last "@", so a password may have any character.
std::optional<GoDsn> ReadGoDsn(std::string text) {
  const bool with_scheme = text.starts_with("mysql://");  // as golang-migrate takes it
  if (with_scheme) text.erase(0, text.find("//") + 2);
  if (text.compare(std::min(text.find(':'), text.size()), 3, "://") == 0) return std::nullopt;
  text.insert(0, "@");
  for (const std::string network : {"tcp", "tcp4", "tcp6", "unix"}) {
    const size_t at = text.rfind(Format("@{}(", network)), end = text.find(")/", at);
    if (end == std::string::npos) continue;
    const std::string login = at == 0 ? "" : text.substr(1, at - 1);
    const size_t colon = login.find(':'), address = at + network.size() + 2;
    return GoDsn{login.substr(0, colon), colon == std::string::npos ? "" : login.substr(colon + 1),
                 network, text.substr(address, end - address), text.substr(end + 1)};
  }
  return std::nullopt;
}

std::string UrlOfGoDsn(const GoDsn& dsn) {
  const bool socket = dsn.network == "unix";
  StoreUrl url =
      ParseStoreUrls(Format("mysql://{}{}", socket ? "" : dsn.address, dsn.rest)).front();
  url.user = dsn.user;
  url.password = dsn.password;
  if (socket) url.parameters["socket"] = dsn.address;
  return url.Text();
}

}  // namespace

std::string ReadLibpqValue(const std::string& text, size_t* at) {
  const bool quoted = text[*at] == '\'';
  const std::string_view ends = quoted ? "'" : kPastedBlanks;
  std::string value;
  size_t i = *at + (quoted ? 1 : 0);
  for (; i < text.size() && !ends.contains(text[i]); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    value += text[i];
  }
  *at = i + (quoted ? 1 : 0);
  return value;
}

std::string PasswordOfGoDsn(const std::string& text) {
  return ReadGoDsn(text).value_or(GoDsn()).password;
}

std::string PastedAsUrls(const std::string& text) {
  if (ValueOfPairAt(text, SkipPasted(text, 0, kPastedBlanks)) != 0) {
    return UrlsOfPairs("postgresql", ReadLibpqPairs(text));
  }
  for (const std::string driver : {"pgsql:", "mysql:"}) {
    if (!text.starts_with(driver) || ValueOfPairAt(text, driver.size()) == 0) continue;
    return UrlsOfPairs(driver == "mysql:" ? "mysql" : "postgresql",
                       ReadPdoPairs(text.substr(driver.size())));
  }
  if (const std::optional<GoDsn> dsn = ReadGoDsn(text)) return UrlOfGoDsn(*dsn);
  // In "jdbc:postgresql:shop", the host is localhost.
  const std::string brief = "jdbc:postgresql:";
  if (text.starts_with(brief) && !text.starts_with(brief + "//")) {
    return Format("{}//localhost/{}", brief, text.substr(SkipPasted(text, brief.size(), "/")));
  }
  if (text.find('=') < text.find_first_of(":/?@")) RefusePairs("this kind of list is not read");
  return text;
}

}  // namespace cleave
