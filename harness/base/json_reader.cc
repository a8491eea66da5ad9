// See json_reader.h.
#include "harness/base/json_reader.h"

#include <algorithm>
#include <cmath>

#include "harness/base/format.h"

namespace cleave {

std::optional<uint64_t> WholeNumber(const Json& json) {
  constexpr double kLargestExact = 9007199254740992.0;  // 2^53: beyond it a double has lost digits
  if (json.is_number_unsigned()) return json.get<uint64_t>();
  const double number = json.is_number() ? json.get<double>() : -1;
  if (number < 0 || number > kLargestExact || number != std::floor(number)) return std::nullopt;
  return static_cast<uint64_t>(number);
}

JsonReader JsonReader::Part(const std::string& name, const Json& json) const {
  return JsonReader(json, place_.empty() ? name : Format("{}: {}", place_, name), quote_);
}

void JsonReader::Fail(const std::string& words) const {
  throw UsageError(place_.empty() ? words : Format("{}: {}", place_, words));
}

std::string JsonReader::Instead(const Json& found) const {
  return quote_ == nullptr ? "" : Format(", not {}", quote_(found).substr(0, 200));
}

void JsonReader::Expect(const std::string& key, const std::string& what, const Json& found) const {
  Fail(Format("\"{}\" must be {}{}", key, what, Instead(found)));
}

void JsonReader::RequireKeys(const std::vector<std::string>& known,
                             const std::vector<std::string>& required) const {
  if (!json_.is_object())
    Fail(Format("must be an object{}; it takes {}", Instead(json_), Join(known)));
  for (const auto& item : json_.items()) {
    if (!std::ranges::contains(known, item.key())) Fail(UnknownWord("key", item.key(), known));
  }
  for (const std::string& key : required) {
    if (!json_.contains(key)) Fail(Format("\"{}\" is missing", key));
  }
}

const Json* JsonReader::Find(const std::string& key) const {
  const auto found = json_.find(key);
  return found == json_.end() ? nullptr : &*found;
}

const Json& JsonReader::Require(const std::string& key, const std::string& what) const {
  if (const Json* found = Find(key)) return *found;
  Fail(Format("\"{}\" is missing: it must be {}", key, what));
}

std::string JsonReader::TextOf(const std::string& key, const Json& found) const {
  std::string text = found.is_string() ? found.get<std::string>() : "";
  if (text.empty() || text.contains('\0')) Expect(key, "a text", found);
  return text;
}

std::string JsonReader::Text(const std::string& key, const std::string& otherwise) const {
  const Json* found = Find(key);
  return found == nullptr ? otherwise : TextOf(key, *found);
}

bool JsonReader::Flag(const std::string& key) const {
  const Json* found = Find(key);
  if (found != nullptr && !found->is_boolean()) Expect(key, "true or false", *found);
  return found != nullptr && found->get<bool>();
}

const Json& JsonReader::Object(const std::string& key, const std::string& what) const {
  static const Json kEmpty = Json::object();
  const Json* found = Find(key);
  if (found != nullptr && !found->is_object()) Expect(key, what, *found);
  return found == nullptr ? kEmpty : *found;
}

std::vector<std::string> JsonReader::Texts(const std::string& key) const {
  const Json* found = Find(key);
  if (found == nullptr) return {};
  if (!found->is_array()) return {TextOf(key, *found)};
  std::vector<std::string> texts;
  for (const Json& value : *found) texts.push_back(TextOf(key, value));
  return texts;
}

int JsonReader::Number(const std::string& key, const Json& found, int most, int least) const {
  if (!WholeNumber(found) || found.get<double>() < least || found.get<double>() > most) {
    Expect(key, Format("a whole number from {} to {}", least, most), found);
  }
  return found.get<int>();
}

std::vector<std::string> JsonReader::Words(const std::string& key, const std::string& what,
                                           const Json& found) const {
  const auto is_word = [](const Json& word) { return word.is_string(); };
  if (!found.is_array() || found.empty() || found[0] == "" ||
      !std::all_of(found.begin(), found.end(), is_word)) {
    Expect(key, what, found);
  }
  return found.get<std::vector<std::string>>();
}

}  // namespace cleave
