// See compose_file.h.
#include "harness/commands/init/stack/compose_file.h"

#include <re2/re2.h>
#include <yaml-cpp/yaml.h>

#include <cstdlib>
#include <map>

#include "harness/base/suggest.h"
#include "harness/base/user_text.h"
#include "targets/described/dot_env.h"

namespace cleave {
namespace {

/// A few aliases can stand for an endless document.
constexpr int kMostYamlValues = 100'000, kDeepestYaml = 50;

class ComposeReader {
 public:
  explicit ComposeReader(const std::filesystem::path& file) : file_(file) {
    if (is_regular_file(DotEnvFile())) dot_env_ = ParseDotEnv(ReadUserText(DotEnvFile()));
  }

  ComposeFile Read() {
    if (!is_regular_file(file_)) throw UsageError("there is no Compose file " + file_.string());
    try {
      read_.json = JsonOf(YAML::Load(ReadUserText(file_)), 0);
    } catch (const YAML::Exception& error) {
      Fail("line " + std::to_string(error.mark.line + 1) + ": " + error.msg);
    }
    return read_;
  }

 private:
  std::filesystem::path DotEnvFile() const { return absolute(file_).parent_path() / ".env"; }

  [[noreturn]] void Fail(const std::string& words) const {
    throw UsageError(file_.string() + ": " + words);
  }

  Json JsonOf(const YAML::Node& node, int depth) {
    if (++values_ > kMostYamlValues || depth > kDeepestYaml) Fail("its aliases make it too large");
    if (node.IsScalar()) return WithVariables(node.Scalar());
    if (node.IsNull()) return nullptr;
    Json json = node.IsMap() ? Json::object() : Json::array();
    for (const auto& item : node) {
      if (!node.IsMap()) {
        json.push_back(JsonOf(item, depth + 1));
        continue;
      }
      const Json value = JsonOf(item.second, depth + 1);
      if (item.first.Scalar() != "<<") {
        json[item.first.Scalar()] = value;
        continue;
      }
      for (const Json& merged : value.is_array() ? value : Json::array({value})) {
        if (!merged.is_object()) Fail("<< needs a mapping");
        for (const auto& [key, inherited] : merged.items()) {
          if (!json.contains(key)) json[key] = inherited;
        }
      }
    }
    return json;
  }

  /// Knows $$, $NAME, ${NAME}, and ${NAME} with -, + or ?, each also after a colon.
  std::string WithVariables(std::string text) {
    static const RE2 kVariable(
        R"(\$(?:(\$)|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\}))");
    std::string filled;
    re2::StringPiece rest = text, groups[7];
    while (kVariable.Match(rest, 0, rest.size(), RE2::UNANCHORED, groups, std::size(groups))) {
      const size_t before = groups[0].data() - rest.data();
      filled += std::string(rest.substr(0, before));
      rest.remove_prefix(before + groups[0].size());
      filled += !groups[1].empty()
                    ? "$"
                    : ValueOf(std::string(groups[2].empty() ? groups[3] : groups[2]),
                              !groups[4].empty(), std::string(groups[5]), std::string(groups[6]));
    }
    return filled + std::string(rest);
  }

  std::string ValueOf(const std::string& name, bool empty_is_unset, const std::string& sign,
                      const std::string& word) {
    const char* value = std::getenv(name.c_str());
    if (value == nullptr && dot_env_.contains(name)) value = dot_env_.at(name).c_str();
    const bool set = value != nullptr && (!empty_is_unset || *value != 0);
    if (sign == "+") return set ? WithVariables(word) : "";
    if (!set && sign == "-") return WithVariables(word);
    if (!set && sign == "?")
      Fail("it needs the variable " + name + (word.empty() ? "" : ": " + word));
    if (!set) read_.unset.insert(name);
    if (!set) return "";
    return read_.marks.Mark(name, value, dot_env_.contains(name) ? DotEnvFile() : "");
  }

  const std::filesystem::path file_;
  std::map<std::string, std::string> dot_env_;
  ComposeFile read_;
  int values_ = 0;
};

}  // namespace

ComposeFile ReadComposeFile(const std::filesystem::path& file) {
  return ComposeReader(file).Read();
}

}  // namespace cleave
