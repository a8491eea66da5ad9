// See standbys.h.
#include "targets/postgres/standbys.h"

#include <strings.h>

#include <algorithm>
#include <cstdlib>
#include <string_view>

namespace cleave {
namespace {

struct WantedStandbys {
  int64_t count = 1;
  std::vector<std::string> names;
};

/// The setting is "a, b", or "[FIRST|ANY] 2 (a, b)". A name may be in double quotes.
WantedStandbys ReadStandbyNames(const std::string& setting) {
  WantedStandbys wanted;
  bool quoted = false, in_name = false;
  for (size_t i = 0; i < setting.size(); ++i) {
    const char c = setting[i];
    const bool doubled = quoted && c == '"' && setting[i + 1] == '"';
    if (c == '"' && !doubled) {
      quoted = !quoted;
    } else if (quoted || !std::string_view(" \t\n,()").contains(c)) {
      if (!in_name) wanted.names.emplace_back();
      wanted.names.back() += c;
      in_name = true;
      i += doubled ? 1 : 0;
    } else {
      in_name = false;
      if (c != '(' || wanted.names.empty()) continue;
      wanted.count = std::strtoll(wanted.names.back().c_str(), nullptr, 10);
      wanted.names.clear();
    }
  }
  return wanted;
}

}  // namespace

SafetyAnswer LacksSynchronousStandby(const std::string& setting,
                                     const std::vector<std::string>& names,
                                     const std::vector<std::string>& states) {
  const WantedStandbys wanted = ReadStandbyNames(setting);
  if (wanted.names.empty()) return SafetyAnswer::No();
  int64_t certain = 0, possible = 0;
  for (size_t i = 0; i < names.size(); ++i) {
    const bool named = std::ranges::any_of(wanted.names, [&](const std::string& name) {
      return strcasecmp(name.c_str(), names[i].c_str()) == 0;
    });
    const bool hidden = states.at(i).empty();
    if (states[i] == "sync" || states[i] == "quorum" || (hidden && named)) {
      ++certain;
    } else if (hidden && std::ranges::contains(wanted.names, "*")) {
      ++possible;  // It may be a backup or an archiver, which confirms nothing.
    }
  }
  if (certain >= wanted.count) return SafetyAnswer::No();
  if (certain + possible < wanted.count) return SafetyAnswer::Yes();
  return SafetyAnswer::CannotTell("this user may not see which WAL senders are synchronous");
}

}  // namespace cleave
