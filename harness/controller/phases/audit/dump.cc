// See dump.h.
#include "harness/controller/phases/audit/dump.h"

#include <fnmatch.h>

#include <algorithm>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/controller/phases/audit/exact_json.h"
#include "harness/history/numbers/decimal.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

void RequireOfLine(bool right, const std::string& what) {
  if (!right) throw std::runtime_error(what);
}

using NamedObject = DumpedObjects::value_type;

const NamedObject* AddToShard(NamedObject object, Dump::Shard* shard) {
  const auto [place, is_new] = shard->objects.insert(std::move(object));
  RequireOfLine(is_new, "an earlier line has this name");
  return &*place;
}

const NamedObject* TakeObjectLine(Json line, Dump* dump, Dump::Shard* shard) {
  RequireOfLine(line["name"].is_string(), "\"name\" is no string");
  const std::string name = line["name"];
  if (At(line, "transient") == true) {
    dump->transient.insert(name);
    return nullptr;
  }
  RequireOfLine(line.contains("value"), "\"value\" is missing");
  const Json key = line.value("key", Json(name.substr(name.rfind('/') + 1)));
  DumpedObject object = {DumpJson(line["value"]),
                         key.is_string() ? key.get<std::string>() : DumpJson(key)};
  Json::object_t beside;
  for (const auto& [field, value] : line.get_ref<const Json::object_t&>()) {
    const bool known =
        field == "name" || field == "value" || field == "key" || field == "transient";
    if (!known) beside.emplace_back(field, value);
  }
  if (!beside.empty()) object.beside = DumpJson(beside);
  return AddToShard({name, std::move(object)}, shard);
}

/// Returns the object that the line has added to the shard, if any.
const NamedObject* TakeDumpLine(Json line, Dump* dump, Dump::Shard** shard) {
  RequireOfLine(line.is_object(), "it is no JSON object");
  if (line.contains("name")) return TakeObjectLine(std::move(line), dump, *shard);
  RequireOfLine(line.contains("shard") || line.contains("position"), "\"name\" is missing");
  if (line.contains("shard")) {
    RequireOfLine(line["shard"].is_string(), "\"shard\" is no string");
    *shard = &dump->shards[line["shard"].get<std::string>()];
  }
  if (!line.contains("position")) return nullptr;
  // Many stores write long numbers in quotes.
  const std::string digits = TextAt(line, "position", DumpJson(line["position"]));
  RequireOfLine(ParseDecimal(digits).has_value(), "\"position\" is no number");
  (*shard)->position = std::strtod(digits.c_str(), nullptr);
  return nullptr;
}

std::optional<Json> CopyOfValue(const Json* value) {
  if (value == nullptr) return std::nullopt;
  return std::optional<Json>(std::in_place, *value);
}

/// Adds the deepest places at which the values differ. nullptr is a value that is absent.
void FindDifferences(const std::string& path, const std::string& field, const Json* a,
                     const Json* b, const Ignored& ignored, std::vector<CopyDifference>* found) {
  const bool both = a != nullptr && b != nullptr;
  if ((both ? *a == *b : a == b) || ignored.Has(path)) return;
  if (both && a->is_object() && b->is_object()) {
    std::map<std::string, std::pair<const Json*, const Json*>> fields;
    for (const auto& item : a->items()) fields[item.key()].first = &item.value();
    for (const auto& item : b->items()) fields[item.key()].second = &item.value();
    for (const auto& [name, values] : fields) {
      FindDifferences(Format("{}.{}", path, name), name, values.first, values.second, ignored,
                      found);
    }
    return;
  }
  if (both && a->is_array() && b->is_array() && a->size() == b->size()) {
    const size_t before = found->size();
    for (size_t i = 0; i < a->size(); ++i) {
      FindDifferences(Format("{}.{}", path, i), field, &(*a)[i], &(*b)[i], ignored, found);
    }
    // A list of scalars is easier to understand as a whole.
    if (found->size() == before || a->front().is_structured()) return;
    found->resize(before);
  }
  CopyDifference& difference = found->emplace_back();
  difference.path = path;
  difference.field = field;
  difference.usual_value = CopyOfValue(a);
  difference.other_value = CopyOfValue(b);
}

std::vector<CopyDifference> DifferencesOfObject(const std::string& name, const DumpedObject* a,
                                                const DumpedObject* b, const Ignored& ignored) {
  std::vector<CopyDifference> found;
  if (a != nullptr && b != nullptr ? a->value == b->value && a->beside == b->beside : a == b)
    return found;
  const Json first = ParseExactJson(a != nullptr ? a->value : "0");
  const Json second = ParseExactJson(b != nullptr ? b->value : "0");
  const size_t slash = name.find('/');
  FindDifferences(name, slash == std::string::npos ? "" : name.substr(0, slash),
                  a != nullptr ? &first : nullptr, b != nullptr ? &second : nullptr, ignored,
                  &found);
  if (a != nullptr && b != nullptr && a->beside != b->beside) {
    const Json ours = ParseExactJson(a->beside), theirs = ParseExactJson(b->beside);
    FindDifferences(name, "", &ours, &theirs, ignored, &found);
  }
  for (CopyDifference& difference : found) {
    difference.object = name;
    difference.key = (a != nullptr ? a : b)->key;
  }
  return found;
}

void CollectScalars(const Json& value, std::vector<std::string>* scalars) {
  if (!value.is_structured()) {
    scalars->push_back(DumpJson(value));
    return;
  }
  for (const Json& part : value) CollectScalars(part, scalars);
}

constexpr size_t kLongestValueShown = 120;

std::string BeginningOfValue(const std::string& text) { return Shorten(text, kLongestValueShown); }

}  // namespace

DumpedObjects Dump::AllObjects() const {
  DumpedObjects all;
  for (const auto& [name, shard] : shards) all.insert(shard.objects.begin(), shard.objects.end());
  return all;
}

Dump ParseDump(std::string text, KnownDumpLines* known) {
  Dump dump;
  Dump::Shard* shard = &dump.shards[""];
  std::istringstream in(text);
  size_t number = 1;
  for (std::string line; std::getline(in, line); ++number) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
    try {
      if (known != nullptr && known->contains(line)) {
        AddToShard(known->at(line), shard);
        continue;
      }
      const NamedObject* const object = TakeDumpLine(ParseExactJson(line), &dump, &shard);
      if (known != nullptr && object != nullptr) known->emplace(line, *object);
    } catch (const std::runtime_error& error) {
      // Writing it as JSON replaces the bytes that are no UTF-8.
      const std::string shown = ParseJson(DumpJson(BeginningOfValue(line)));
      throw std::runtime_error(
          Format("line {} is wrong, because {}: {}", number, error.what(), shown));
    }
  }
  dump.text = std::move(text);
  return dump;
}

bool Ignored::Has(const std::string& path) const {
  return paths.contains(path) || std::ranges::any_of(patterns, [&](const std::string& pattern) {
           return fnmatch(pattern.c_str(), path.c_str(), 0) == 0;
         });
}

std::vector<CopyDifference> CompareCopies(const std::vector<DumpCopy>& copies,
                                          const Ignored& ignored) {
  struct Group {
    const DumpedObject* object;
    std::vector<std::string> copies;
  };
  std::set<std::string> names;
  for (const DumpCopy& copy : copies) {
    for (const auto& [name, object] : *copy.objects) names.insert(name);
  }
  std::vector<CopyDifference> all;
  for (const std::string& name : names) {
    std::vector<Group> groups;
    for (const DumpCopy& copy : copies) {
      const auto at = copy.objects->find(name);
      const DumpedObject* object = at == copy.objects->end() ? nullptr : &at->second;
      auto group = groups.begin();
      while (group != groups.end() &&
             !DifferencesOfObject(name, group->object, object, ignored).empty()) {
        ++group;
      }
      if (group == groups.end()) group = groups.insert(group, Group{object, {}});
      group->copies.push_back(copy.name);
    }
    const Group* usual = &groups.front();
    for (const Group& group : groups) {
      if (group.copies.size() > usual->copies.size()) usual = &group;
    }
    for (const Group& group : groups) {
      if (&group == usual) continue;
      for (CopyDifference& one : DifferencesOfObject(name, usual->object, group.object, ignored)) {
        one.usual = usual->copies;
        one.others = group.copies;
        all.push_back(std::move(one));
      }
    }
  }
  return all;
}

std::vector<std::string> ScalarsOnlyIn(const std::optional<Json>& value,
                                       const std::optional<Json>& other) {
  std::vector<std::string> ours, theirs, only;
  if (value) CollectScalars(*value, &ours);
  if (other) CollectScalars(*other, &theirs);
  std::multiset<std::string> unmatched(theirs.begin(), theirs.end());
  for (std::string& scalar : ours) {
    if (!unmatched.extract(scalar)) only.push_back(std::move(scalar));
  }
  return only;
}

std::string DescribeValue(const std::optional<Json>& value, const std::optional<Json>& other) {
  if (!value) return "none";
  if (value->contains(kDisagreeingNodes)) {
    std::vector<std::string> answers;
    for (const Json& answer : value->at(kDisagreeingNodes))
      answers.push_back(DescribeValue(std::make_optional<Json>(answer), other));
    return Format("{}, depending on the node", Join(answers, " or "));
  }
  const std::string text = DumpJson(*value);
  if (text.size() <= kLongestValueShown || !value->is_array() || !other)
    return BeginningOfValue(text);
  const std::vector<std::string> only = ScalarsOnlyIn(value, other);
  return Format(
      "{} elements{}", value->size(),
      only.empty() ? "" : Format(", which alone include {}", BeginningOfValue(Join(only))));
}

std::string DescribeDifference(const CopyDifference& difference) {
  const auto side = [](const std::vector<std::string>& copies, const std::optional<Json>& value,
                       const std::optional<Json>& other) {
    return Join(copies) + (copies.size() > 1 ? " have " : " has ") + DescribeValue(value, other);
  };
  return Format("{}: {}; {}", BeginningOfValue(difference.path),
                side(difference.usual, difference.usual_value, difference.other_value),
                side(difference.others, difference.other_value, difference.usual_value));
}

}  // namespace cleave
