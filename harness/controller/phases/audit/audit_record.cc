// See audit_record.h.
#include "harness/controller/phases/audit/audit_record.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kMostFieldsReported = 8, kMostPlacesShown = 3, kMostPathsKept = 50;
constexpr size_t kMostPlacesInTable = 5;

/// The words by which the judge looks for the last operations, the best first.
Json CluesOf(const CopyDifference& difference) {
  const std::string& key = difference.key;
  std::vector<std::string> words = {key, key.substr(key.find_last_of("/:") + 1)};
  for (const auto& scalars : {ScalarsOnlyIn(difference.usual_value, difference.other_value),
                              ScalarsOnlyIn(difference.other_value, difference.usual_value)}) {
    if (!scalars.empty()) words.push_back(scalars.back());
  }
  for (std::string& word : words) std::erase(word, '"');
  std::erase_if(words, [](const std::string& word) { return word == "null" || word.size() > 200; });
  return words;
}

/// The first differences, for a table with a column for each copy.
Json PlacesOf(const std::vector<const CopyDifference*>& differences) {
  Json places = Json::array();
  for (const CopyDifference* one : differences) {
    if (places.size() == kMostPlacesInTable) break;
    const Json usual = {{"copies", one->usual},
                        {"value", DescribeValue(one->usual_value, one->other_value)}};
    const Json other = {{"copies", one->others},
                        {"value", DescribeValue(one->other_value, one->usual_value)}};
    places.push_back({{"path", one->path.substr(0, 200)}, {"sides", Json::array({usual, other})}});
  }
  return places;
}

/// The first of the fields that differ in the most objects, among them all those of `field`.
std::string WidestField(const std::map<std::string, std::set<std::string>>& objects,
                        const std::string& field) {
  const std::pair<const std::string, std::set<std::string>>* widest = nullptr;
  for (const auto& other : objects) {
    if (!std::ranges::includes(other.second, objects.at(field))) continue;
    if (widest == nullptr || other.second.size() > widest->second.size()) widest = &other;
  }
  return widest == nullptr ? field : widest->first;
}

}  // namespace

void AuditRecord::Add(const char* list, Json item) {
  RedactStrings(&item, {"name", "ending"});
  json_["version"] = 1;
  json_[list].push_back(std::move(item));
}

void AuditRecord::Unfinished(const std::string& subject, const std::string& cause) {
  Add("unchecked", ToJson(Unchecked{CheckEnding::kUnfinished, subject, cause}));
}

void AuditRecord::NotOffered(const std::string& subject, const std::string& cause) {
  Add("unchecked", ToJson(Unchecked{CheckEnding::kDoesNotApply, subject, cause}));
}

void AuditRecord::Found(const std::string& anomaly, const std::string& explanation,
                        const std::vector<std::string>& nodes, const std::string& log_line) {
  Json finding = {{"name", anomaly}, {"explanation", explanation}, {"nodes", nodes}};
  if (!log_line.empty()) finding["log_line"] = log_line;
  Add("findings", std::move(finding));
}

void AuditRecord::Found(const std::string& anomaly, const std::string& what, const std::string& why,
                        const std::vector<std::string>& nodes,
                        const std::vector<CopyDifference>& differences) {
  std::map<std::string, std::vector<const CopyDifference*>> by_field;
  std::map<std::string, std::set<std::string>> objects_of_field;
  for (const CopyDifference& difference : differences) {
    std::string field = difference.field.substr(0, 40);
    std::erase_if(field,
                  [](unsigned char c) { return std::isdigit(c) != 0 || c < ' ' || c > '~'; });
    if (!by_field.contains(field) && by_field.size() >= kMostFieldsReported) field.clear();
    by_field[field].push_back(&difference);
    objects_of_field[field].insert(difference.object);
  }
  for (const auto& [field, group] : by_field) {
    std::set<std::string> objects;
    Json first = Json::array();
    for (const CopyDifference* difference : group) {
      if (objects.insert(difference->object).second && first.size() < kMostPathsKept)
        first.push_back(difference->path.substr(0, 200));
    }
    std::string text = Format("{} in {}", what, DumpJson(group.front()->object.substr(0, 100)));
    if (objects.size() > 1) text += Format(" and {}", CountOf(objects.size() - 1, "more object"));
    text += ".\n";
    for (size_t i = 0; i < std::min(group.size(), kMostPlacesShown); ++i) {
      text += DescribeDifference(*group[i]) + "\n";
    }
    Add("findings", {{"name", anomaly},
                     {"explanation", text + why},
                     {"nodes", nodes},
                     {"field", field},
                     {"widest_field", WidestField(objects_of_field, field)},
                     {"objects", objects.size()},
                     {"paths", first},
                     {"places", PlacesOf(group)},
                     {"circumstances", why},
                     {"clues", CluesOf(*group.front())}});
  }
}

std::vector<Unchecked> UnfinishedOfAudit(const Json& audit) {
  std::vector<Unchecked> steps;
  for (const Json& stored : ListAt(audit, "unchecked")) {
    Unchecked step = UncheckedFromJson(stored);
    if (step.ending == CheckEnding::kUnfinished) steps.push_back(std::move(step));
  }
  return steps;
}

}  // namespace cleave
