// See url_parts.h.
#include "targets/connect/url_parts.h"

#include <re2/re2.h>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"

namespace cleave {

std::optional<bool> TurnsTlsOn(const std::string& value) {
  static const RE2 kOn("(?i)|1|true|yes|on|required?|verify[-_]?(full|ca|identity|peer)");
  static const RE2 kOff("(?i)0|false|no|off|disabled?");
  if (RE2::FullMatch(value, kOn)) return true;
  if (RE2::FullMatch(value, kOff)) return false;
  return std::nullopt;
}

void RequireValuesOfParameters(const StoreUrl& url) {
  for (const auto& [name, value] : url.parameters) {
    if (value.empty()) throw UsageError(Format("--connect: the URL's parameter {} is empty", name));
  }
}

std::string WhySchemeIsNeeded(const std::string& plain_scheme) {
  return Format(
      "without a scheme, the URL does not say whether the login needs TLS: ask for TLS, or begin "
      "the URL with {}:// to send the login in clear",
      plain_scheme);
}

void UnusedParts::RequireNone(const std::string& store) const {
  if (refused.empty()) return;
  throw UsageError(
      Format("--connect: {} cannot honour {}\n  it accepts {}", store, Join(refused), accepted));
}

}  // namespace cleave
