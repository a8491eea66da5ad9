// Uses the templates that nearly every file uses. Clang then instantiates them once, in the
// precompiled header, instead of once in each batch of files. Nothing calls this code. g++ would
// still instantiate them in each batch, so it does not see them.
#pragma once

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/json.h"

#ifdef __clang__
namespace cleave::precompiled {

template <typename T>
void UseWithJson(Json& json, const std::string& key, T value) {
  json = {{"a", value}, {key, std::as_const(value)}, {"c", T(value)}};
  json[key] = value;
  value = json.at("a").get<T>();
  value = json.value("a", value);
  value = json.value(key, T());
}

template <typename T>
void UseInContainers(Json& json, const std::string& key, T value) {
  UseWithJson(json, key, value);
  std::vector<T> list = {value}, other(list.begin(), list.end());
  list.push_back(value);
  list.push_back(T(value));
  list.insert(list.end(), other.begin(), other.end());
  list.append_range(other);
  list.append_range(std::as_const(other));
  list.append_range(std::vector<T>());
  list.erase(std::find(list.begin(), list.end(), value));
  list.resize(list.size());
  other = list;
  other = std::move(list);
  std::sort(other.begin(), other.end());
  json = other;
  std::set<T> set(other.begin(), other.end());
  set.insert(value);
  set.insert(T(value));
  set.erase(value);
  std::map<std::string, T> map = {{key, value}}, copy = map;
  map[key] = copy[std::string(key)];
  map.erase(map.find(key));
  copy = map;
  std::optional<T> maybe = value, none = std::nullopt;
  none = maybe;
  none = std::move(maybe);
}

/// Each length of a string literal is a type, for which JSON instantiates some forty functions.
template <size_t kSize>
bool UseLiteralsUpTo(Json& json) {
  const char literal[kSize] = {};
  const Json& fixed = json;
  json = {{literal, fixed.at(literal)}};
  if constexpr (kSize > 1) UseLiteralsUpTo<kSize - 1>(json);
  return fixed.contains(literal) || fixed.find(literal) == fixed.end() ||
         std::filesystem::path(literal).empty();
}

/// Each list of arguments is a type. These are all lists of the usual ones, up to this length.
template <size_t kMore, typename... Arguments>
void UseInFormats(const Arguments&... arguments) {
  Format("", arguments...);
  if constexpr (kMore > 0) {
    UseInFormats<kMore - 1>(arguments..., std::string());
    UseInFormats<kMore - 1>(arguments..., static_cast<const char*>(""));
  }
}

inline bool UseCommonTemplates(Json& json, const std::string& key) {
  UseInFormats<3>();
  Format("{}{}{}{}{}", std::string_view(), 0, size_t{0}, int64_t{0}, uint32_t{0});
  UseLiteralsUpTo<16>(json);
  UseInContainers(json, key, key);
  UseInContainers(json, key, 0);
  UseInContainers(json, key, int64_t{0});
  UseInContainers(json, key, uint32_t{0});
  UseInContainers(json, key, json);
  UseWithJson(json, key, size_t{0});
  UseWithJson(json, key, 0.0);
  UseWithJson(json, key, false);
  const std::string text = json["a"];
  const int number = json[0];
  const int64_t wide = json[key];
  const std::vector<std::string> words = json;
  for (const auto& [name, value] : json.items()) json.push_back(value.value(name, ""));
  json.update(Json::object({{"a", Json::array()}}));
  json.erase("a");
  return json == "a" || json == text || json == number || json == wide || json == true ||
         json.contains("a") || json.contains(key) || json.find("a") == json.end() || words.empty();
}

}  // namespace cleave::precompiled
#endif
