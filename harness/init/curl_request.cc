// Translates a curl command into the request that curl would send.
#include <re2/re2.h>

#include <algorithm>
#include <deque>

#include "harness/base/json_at.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/init/draft.h"
#include "harness/run/logins/store_url.h"
#include "targets/common/user/description.h"
#include "targets/common/user/requests/request_form.h"

namespace cleave {
namespace {

struct CurlOption {
  const char* name;
  char letter = 0;
  bool has_value = false;
};

constexpr CurlOption kCurlOptions[] = {{"request", 'X', true},
                                       {"header", 'H', true},
                                       {"data", 'd', true},
                                       {"data-raw", 0, true},
                                       {"data-binary", 0, true},
                                       {"data-ascii", 0, true},
                                       {"data-urlencode", 0, true},
                                       {"json", 0, true},
                                       {"user", 'u', true},
                                       {"user-agent", 'A', true},
                                       {"url", 0, true},
                                       {"cacert", 0, true},
                                       {"cert", 'E', true},
                                       {"key", 0, true},
                                       {"get", 'G'},
                                       {"insecure", 'k'},
                                       {"location", 'L'},
                                       // These change only what curl prints, or how long it waits.
                                       {"silent", 's'},
                                       {"show-error", 'S'},
                                       {"verbose", 'v'},
                                       {"include", 'i'},
                                       {"fail", 'f'},
                                       {"fail-with-body"},
                                       {"no-progress-meter"},
                                       {"globoff", 'g'},
                                       {"ipv4", '4'},
                                       {"http1.1"},
                                       {"output", 'o', true},
                                       {"write-out", 'w', true},
                                       {"max-time", 'm', true},
                                       {"connect-timeout", 0, true}};

class CurlTranslator {
 public:
  explicit CurlTranslator(Draft* draft) : draft_(*draft) {}

  Json Translate(std::deque<std::string> words) {
    for (words.pop_front(); !words.empty(); words.pop_front()) {
      const std::string word = words.front();
      if (!word.starts_with('-') || word == "-") {
        Take("url", word);
        continue;
      }
      const bool is_long = word.starts_with("--");
      const CurlOption* const found = Find(is_long ? word : word.substr(0, 2));
      if (found == nullptr) return nullptr;
      const CurlOption& option = *found;
      std::string rest = is_long ? "" : word.substr(2);
      if (option.has_value && rest.empty()) {
        words.pop_front();
        if (words.empty()) throw UsageError("curl's option " + word + " lacks its value");
        rest = words.front();
      }
      if (!option.has_value && !rest.empty()) words.insert(words.begin() + 1, "-" + rest);
      Take(option.name, rest);
    }
    return Request();
  }

 private:
  static const CurlOption* Find(const std::string& word) {
    for (const CurlOption& option : kCurlOptions) {
      if (word == std::string("--") + option.name || word == std::string{'-', option.letter})
        return &option;
    }
    return nullptr;
  }

  void Take(const std::string& name, const std::string& value) {
    if (name.starts_with("data") || name == "json") return TakeData(name, value);
    if (name == "url" && !url_.empty())
      throw UsageError("curl has two URLs: " + url_ + " and " + value);
    if (name == "url") url_ = value;
    if (name == "request") method_ = value;
    if (name == "get") in_query_ = true;
    if (name == "user") login_ = PercentEncoded(value, ":{}") + "@";
    if (name == "user-agent") headers_["user-agent"] = value;
    if (name == "insecure") draft_.json["http"]["self_signed"] = true;
    if (name == "cacert" || name == "cert" || name == "key") draft_.json["http"][name] = value;
    if (name == "location")
      draft_.Note("Cleave follows no redirect. Its clients find the node that serves.");
    if (name != "header") return;
    const size_t colon = value.find(':');
    if (colon == std::string::npos)
      throw UsageError("curl's --header needs NAME: VALUE, not " + value);
    headers_[Lowercase(value.substr(0, colon))] = WithoutBlanksAround(value.substr(colon + 1));
  }

  /// Changes the text between the placeholders. Other braces are the store's, as in GraphQL.
  std::string AroundPlaceholders(
      const std::string& text, const std::function<std::string(const std::string&)>& change) const {
    static const RE2 kBraces(R"((?s)(.*?)(\{\{\w+\}\}|\{(\w+)(?::\w+)?\}))");
    std::set<std::string> known = {"key",   "value",  "port",        "index",
                                   "nodes", "prefix", kClientNumber, kRequestNumber};
    known.insert(UserPlaceholders().begin(), UserPlaceholders().end());
    re2::StringPiece rest(text);
    std::string changed;
    for (std::string before, braces, name; RE2::Consume(&rest, kBraces, &before, &braces, &name);) {
      const bool stays = known.contains(name) || At(draft_.json, "environment").contains(name);
      if (name.empty()) braces = braces.substr(1, braces.size() - 2);  // The user has doubled them.
      changed += change(before) + (stays ? braces : change(braces));
    }
    return changed + change(std::string(rest));
  }

  void TakeData(const std::string& name, std::string value) {
    if (value.starts_with('@') && name != "data-raw") {
      throw UsageError("Cleave cannot translate curl's --" + name + " " + value +
                       ": write the body itself, with {key} and {value} in it");
    }
    if (name == "data-urlencode") {
      const size_t content = value.find('=') + 1;
      value = value.substr(0, content > 1 ? content : 0) +
              AroundPlaceholders(value.substr(content),
                                 [](auto& text) { return PercentEncoded(text); });
    } else {
      value = AroundPlaceholders(value, WithoutPlaceholders);
    }
    is_json_ = is_json_ || name == "json";
    data_.push_back(value);
  }

  std::string Url() const {
    static const RE2 kLocal(R"((?:(https?)://)?([^/@]+@)?)"
                            R"((localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1\]|\{ip\}))"
                            R"((?::(\d{1,5}|\{port\}))?([/?].*)?)");
    std::string scheme, login, host, port, path;
    if (!RE2::FullMatch(url_, kLocal, &scheme, &login, &host, &port, &path)) {
      throw UsageError("curl's URL must lead to a node on localhost, and is '" + url_ + "'");
    }
    if (scheme.empty()) scheme = "http";
    if (port.empty()) port = scheme == "http" ? "80" : "443";
    if (port != "{port}" && std::ranges::count(draft_.ports, std::stoi(port)) == 0) {
      throw UsageError("curl asks port " + port + ", which is not among --ports. These are the " +
                       "ports on which the nodes serve their clients");
    }
    if (!path.starts_with('/')) path.insert(0, "/");
    if (in_query_ && !data_.empty()) {
      path += (path.find('?') == std::string::npos ? "?" : "&") + Join(data_, "&");
    }
    // A certificate, or a server that checks the header Host, knows only the README's name.
    if (host != "localhost" && host != "127.0.0.1") host = "{ip}";
    return scheme + "://" + (login_.empty() ? login : login_) + host + ":{port}" + path;
  }

  Json Request() {
    Json request;
    if (!method_.empty()) request["method"] = method_;
    request["url"] = Url();
    const bool has_body = !in_query_ && !data_.empty();
    if (is_json_) headers_.emplace("accept", "application/json");
    if (has_body) {
      headers_.emplace("content-type",
                       is_json_ ? "application/json" : "application/x-www-form-urlencoded");
    }
    if (!headers_.empty()) request["headers"] = headers_;
    if (has_body) request["body"] = Join(data_, is_json_ ? "" : "&");
    return request;
  }

  Draft& draft_;
  std::string url_, method_, login_;
  std::map<std::string, std::string> headers_;
  std::vector<std::string> data_;
  bool in_query_ = false, is_json_ = false;
};

}  // namespace

Json RequestOfCurl(const std::vector<std::string>& words, Draft* draft) {
  for (const std::string& word : words) {
    if (!word.starts_with("--retry")) continue;
    throw UsageError("with curl's " + word + ", a write may take effect twice: leave it out");
  }
  return CurlTranslator(draft).Translate({words.begin(), words.end()});
}

}  // namespace cleave
