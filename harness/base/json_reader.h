// Reads the keys of an object that a person wrote, in a description, schedule, suite or cluster
// file. A mistake is a UsageError that names the place, the key, and what its value must be.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/suggest.h"

namespace cleave {

/// Also for 2.0, which programs write that have only one type of number.
std::optional<uint64_t> WholeNumber(const Json& json);

class JsonReader {
 public:
  using Quote = std::string (*)(const Json& value);

  /// `json` must outlive the reader. `place` begins each message: "store.json". Without `quote` no
  /// message shows a value, because it may be a password.
  explicit JsonReader(const Json& json, std::string place = "", Quote quote = nullptr)
      : json_(json), place_(std::move(place)), quote_(quote) {}
  /// A reader of an object inside this one.
  JsonReader Part(const std::string& name, const Json& json) const;
  const Json& json() const { return json_; }

  [[noreturn]] void Fail(const std::string& words) const;
  [[noreturn]] void Expect(const std::string& key, const std::string& what,
                           const Json& found) const;
  /// It must be an object without other keys, because a misspelt key would go unnoticed.
  void RequireKeys(const std::vector<std::string>& known,
                   const std::vector<std::string>& required = {}) const;

  /// Returns nullptr if the key is absent.
  const Json* Find(const std::string& key) const;
  const Json& Require(const std::string& key, const std::string& what) const;

  // If the key is absent, these return `otherwise`, false, or something empty.
  std::string Text(const std::string& key, const std::string& otherwise = "") const;
  bool Flag(const std::string& key) const;
  const Json& Object(const std::string& key, const std::string& what) const;
  /// A list of texts, or a single one.
  std::vector<std::string> Texts(const std::string& key) const;

  // These read `found`, which is the value of the key or a part of it.
  int Number(const std::string& key, const Json& found, int most, int least = 1) const;
  /// A list of strings whose first is not empty, such as a command.
  std::vector<std::string> Words(const std::string& key, const std::string& what,
                                 const Json& found) const;

 private:
  std::string Instead(const Json& found) const;
  std::string TextOf(const std::string& key, const Json& found) const;

  const Json& json_;
  std::string place_;
  Quote quote_;
};

}  // namespace cleave
