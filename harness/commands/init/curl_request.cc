// Translates a curl command into the request that curl would send.
#include <re2/re2.h>

#include <algorithm>
#include <deque>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/commands/init/draft.h"
#include "harness/record/logins/store_url.h"
#include "targets/described/placeholders.h"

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
        if (words.empty()) throw UsageError(Format("curl's option {} lacks its value", word));
        rest = words.front();
      }
      if (!option.has_value && !rest.empty()) words.insert(words.begin() + 1, "-" + rest);
      Take(option.name, rest);
    }
    return exact_ ? Request() : Json();
  }

 private:
  static const CurlOption* Find(const std::string& word) {
    for (const CurlOption& option : kCurlOptions) {
      if (word == Format("--{}", option.name) || word == std::string{'-', option.letter})
        return &option;
    }
    return nullptr;
  }

  void Take(const std::string& name, const std::string& value) {
    if (name.starts_with("data") || name == "json") return TakeData(name, value);
    if (name == "url" && !url_.empty()) exact_ = false;
    if (name == "request" && !RE2::FullMatch(value, "(?i)GET|POST|PUT|PATCH|DELETE"))
      exact_ = false;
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
    // curl reads "@file", and removes a header that has no value.
    const bool is_own = RE2::PartialMatch(value, "(?i)^(content-length|transfer-encoding):");
    if (is_own || !RE2::PartialMatch(value, R"(^[\w-]+:\s*\S)")) exact_ = false;
    headers_[Lowercase(value.substr(0, colon))] = WithoutBlanksAround(value.substr(colon + 1));
  }

  void TakeData(const std::string& name, std::string value) {
    if (value.starts_with('@') && name != "data-raw") exact_ = false;
    if (name == "data-urlencode") {
      if (RE2::FullMatch(value, "[^=]*@[^=]*")) exact_ = false;
      const size_t content = value.find('=') + 1;
      value = value.substr(0, content > 1 ? content : 0) +
              AroundPlaceholders(value.substr(content), draft_,
                                 [](auto& text) { return PercentEncoded(text); });
    } else {
      value = AroundPlaceholders(value, draft_, WithoutPlaceholders);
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
      throw UsageError(Format("curl's URL must lead to a node on localhost, and is '{}'", url_));
    }
    if (scheme.empty()) scheme = "http";
    if (port.empty()) port = scheme == "http" ? "80" : "443";
    if (port != "{port}" && !std::ranges::contains(draft_.ports, std::stoi(port))) {
      throw UsageError(
          Format("curl asks port {}, which is not among --ports. These are the ports on which the "
                 "nodes serve their clients",
                 port));
    }
    if (!path.starts_with('/')) path.insert(0, "/");
    if (in_query_ && !data_.empty()) {
      path += (!path.contains('?') ? "?" : "&") + Join(data_, "&");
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
  bool in_query_ = false, is_json_ = false, exact_ = true;
};

}  // namespace

Json RequestOfCurl(const std::vector<std::string>& words, Draft* draft) {
  Draft changed = *draft;
  Json request = CurlTranslator(&changed).Translate({words.begin(), words.end()});
  if (!request.is_null()) *draft = changed;
  return request;
}

}  // namespace cleave
