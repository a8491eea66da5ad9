// See dot_env.h.
#include "targets/described/dot_env.h"

#include <re2/re2.h>

#include "harness/base/environment.h"
#include "harness/base/user_text.h"

namespace cleave {
namespace {

std::string WithDotEnvVariables(const std::string& value, bool quoted,
                                const std::map<std::string, std::string>& earlier) {
  static const RE2 kVariable(R"(\$(?:\{(\w+)\}|([A-Za-z_]\w*)))"), kEscaped(R"(\\(["\\$]))");
  std::string text;
  for (re2::StringPiece rest(value); !rest.empty();) {
    std::string part(1, rest[0]), name, plain;
    if (RE2::Consume(&rest, kVariable, &name, &plain)) {
      name += plain;
      part = earlier.contains(name) ? earlier.at(name) : EnvironmentVariable(name.c_str());
    } else if (!quoted || !RE2::Consume(&rest, kEscaped, &part)) {
      rest.remove_prefix(1);
    }
    text += part;
  }
  return text;
}

std::string WithPlainLineEnds(std::string text) {
  static const RE2 kEnd(R"(\r\n?)", RE2::Latin1);
  RE2::GlobalReplace(&text, kEnd, "\n");
  return text;
}

}  // namespace

std::map<std::string, std::string> ParseDotEnv(const std::string& text) {
  // A value may be in any encoding.
  static const RE2 kName(R"([ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*)"),
      kSingle(R"('([^']*)')", RE2::Latin1), kDouble(R"re((?s)"((?:[^"\\]|\\.)*)")re", RE2::Latin1),
      kLine(R"((.*)\n?)", RE2::Latin1), kComment(R"((?:^#.*|[ \t]+#.*|[ \t]+)$)", RE2::Latin1);
  const std::string lines = WithPlainLineEnds(text);
  std::map<std::string, std::string> variables;
  for (re2::StringPiece rest(lines); !rest.empty();) {
    std::string name, value, line;
    const bool named = RE2::Consume(&rest, kName, &name);
    const bool literal = named && RE2::Consume(&rest, kSingle, &value);
    const bool quoted = named && !literal && RE2::Consume(&rest, kDouble, &value);
    RE2::Consume(&rest, kLine, &line);
    if (!named) continue;
    RE2::Replace(&line, kComment, "");
    if (!literal) value = WithDotEnvVariables(quoted ? value : line, quoted, variables);
    variables[name] = value;
  }
  return variables;
}

std::map<std::string, std::string> ParseForemanEnv(const std::string& text) {
  static const RE2 kLine(R"re((?m)^(\w+)=(?:'(.*)'|"(.*)"|(.*))$)re", RE2::Latin1),
      kNewLine(R"(\\n)", RE2::Latin1), kEscaped(R"(\\(.))", RE2::Latin1);
  const std::string lines = WithPlainLineEnds(text);
  std::map<std::string, std::string> variables;
  re2::StringPiece rest(lines);
  for (std::string name, literal, quoted, bare;
       RE2::FindAndConsume(&rest, kLine, &name, &literal, &quoted, &bare);) {
    RE2::GlobalReplace(&quoted, kNewLine, "\n");
    RE2::GlobalReplace(&quoted, kEscaped, R"(\1)");
    variables[name] = literal.append(quoted).append(bare);
  }
  return variables;
}

std::map<std::string, std::string> DotEnvOfProject() {
  std::error_code none;
  return ParseDotEnv(std::filesystem::is_regular_file(".env", none) ? ReadUserText(".env") : "");
}

}  // namespace cleave
