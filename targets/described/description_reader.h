// Reads the fields of a description file, and names the field in which a mistake is.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"
#include "harness/run/target.h"

namespace cleave {

inline constexpr const char* kCommandExpected =
    R"(a list of words, the program first, e.g. ["./store", "--port", "{port}"])";

/// The content of the file, which must be an object. Throws DescriptionError.
Json ReadDescriptionFile(const std::filesystem::path& file);
/// From now on, this process takes `json` for the content of the file, which need not exist.
void AssumeDescriptionFile(const std::filesystem::path& file, Json json);
/// Its absolute path. A description from a pipe counts as one in the working directory.
std::filesystem::path DescriptionPath(const std::filesystem::path& file);

/// Every member that finds a mistake throws DescriptionError. `file` and `json` must outlive it.
class DescriptionReader : public JsonReader {
 public:
  DescriptionReader(const std::filesystem::path& file, const Json& json);

  std::filesystem::path Folder() const { return DescriptionPath(file_).parent_path(); }

  /// Whether a placeholder can have this name.
  static bool IsName(const std::string& text);

  std::vector<std::string> CommandOf(const std::string& field, const Json& found) const;
  /// Empty when the file does not have the field.
  std::vector<std::string> CommandOf(const std::string& field) const;

  // The fields that all descriptions have.
  std::string Name() const;
  std::vector<TargetFlag> Settings() const;
  std::map<std::string, std::string> Environment() const;
  /// The variables of "env_file". They become secrets, unless a Compose file has them as they are.
  std::map<std::string, std::string> EnvFile() const;
  std::vector<std::string> Packages() const;
  /// Those of the first node. Only with `steps` and `lists` may they differ by node.
  std::map<std::string, int> Ports(std::map<std::string, int>* steps = nullptr,
                                   std::map<std::string, std::vector<int>>* lists = nullptr) const;

 private:
  /// {"from": NAME}, with or without "file"; or {"from": PLACE, "compose": FILE}.
  static bool IsReference(const Json& value);
  Json FromCompose(const std::string& field, const Json& reference) const;
  std::string FromCaller(const std::string& field, const Json& reference) const;

  const std::filesystem::path& file_;
};

}  // namespace cleave
