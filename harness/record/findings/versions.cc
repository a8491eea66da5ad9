// See versions.h.
#include "harness/record/findings/versions.h"

#include <algorithm>
#include <charconv>

#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/split.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

/// Takes "3.5.28" from the front of the text.
std::vector<unsigned> TakeVersion(std::string_view* text) {
  std::vector<unsigned> parts;
  while (parts.empty() || text->starts_with('.')) {
    unsigned part = 0;
    const auto [end, error] =
        std::from_chars(text->data() + (parts.empty() ? 0 : 1), text->data() + text->size(), part);
    if (error != std::errc()) break;
    parts.push_back(part);
    text->remove_prefix(end - text->data());
  }
  return parts;
}

std::vector<unsigned> FirstVersion(std::string_view text) {
  while (!text.empty()) {
    std::vector<unsigned> parts = TakeVersion(&text);
    if (parts.size() > 1) return parts;
    if (parts.empty()) text.remove_prefix(1);
  }
  return {};
}

}  // namespace

AffectedVersions VersionsOfRow(const Json& row) {
  if (!row.contains("versions")) return {};
  const JsonReader in(row.at("versions"), "versions");
  in.RequireKeys({"affected", "of", "note", "instead"}, {"affected"});
  AffectedVersions versions = {in.Texts("affected"), in.Text("of"), Join(in.Texts("note"), " "),
                               in.Texts("instead")};
  for (const std::string& range : versions.ranges) InVersionRange("", range);
  return versions;
}

bool InVersionRange(const std::string& version, const std::string& range) {
  bool inside = true;
  for (const std::string& term : SplitWords(range)) {
    const std::string relation = term.substr(0, term.find_first_not_of("<=>"));
    std::string_view rest = std::string_view(term).substr(relation.size());
    const std::vector<unsigned> bound = TakeVersion(&rest);
    if (bound.empty() || !rest.empty() ||
        (relation.size() > 1 && relation != "<=" && relation != ">=")) {
      throw UsageError(
          Format("'{}' is no range of versions: write 3.1, <11.6.2 or >=3.5 <3.5.28", range));
    }
    std::vector<unsigned> parts = FirstVersion(version);
    parts.resize(bound.size());
    const char order = parts == bound ? '=' : parts < bound ? '<' : '>';
    inside &= relation.empty() ? order == '=' : relation.contains(order);
  }
  return inside;
}

bool IsAffected(const AffectedVersions& versions, const std::string& version) {
  const std::string own = version.substr(std::min(version.find(versions.of), version.size()));
  if (versions.ranges.empty() || FirstVersion(own).empty()) return true;
  return std::any_of(versions.ranges.begin(), versions.ranges.end(),
                     [&own](const std::string& range) { return InVersionRange(own, range); });
}

std::string VersionsInWords(const AffectedVersions& versions) {
  return Format("The anomaly is known in versions {}{}.{}", Join(versions.ranges),
                versions.of.empty() ? "" : Format(" of {}", versions.of),
                versions.note.empty() ? "" : " " + versions.note);
}

}  // namespace cleave
