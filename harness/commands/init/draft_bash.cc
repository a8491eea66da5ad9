// Prepares a client's command line that Cleave cannot translate, so that bash runs it.
#include <re2/re2.h>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/commands/init/draft.h"
#include "harness/commands/init/shell_line.h"
#include "harness/project/script/script_secrets.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

std::set<std::string> MatchesInLine(const std::string& line, const RE2& pattern) {
  std::set<std::string> matches;
  re2::StringPiece rest(line);
  for (std::string one; RE2::FindAndConsume(&rest, pattern, &one);) matches.insert(one);
  return matches;
}

/// "" if nothing does.
std::string WhatMisleadsInLine(const std::string& line) {
  std::string bare = line;
  RE2::GlobalReplace(&bare, R"('[^']*'|"(?:[^"\\]|\\.)*"|\\.|\s#.*)", "''");
  if (RE2::PartialMatch(bare, "[^&<>|]&[^&>]"))
    return "nothing waits for the command before the &. If the & belongs to a URL, quote that";
  RE2::GlobalReplace(&bare, R"(\|\|\s*exit(\s+[1-9]|\s*($|[;)])))", ";");
  if (RE2::PartialMatch(bare, R"(\|\||(^|[;&(])\s*(until|while\s+!)\s|&&\s*break\b)"))
    return "a failure could pass for a success, or a write take effect twice: make one attempt";
  for (const std::string& file : MatchesInLine(bare, R"((?:>|\s-o\s|\btee\s)\s*([^\s;&|()'>]+))")) {
    if (RE2::PartialMatch(file, R"(^/dev/|^-|\$|_number\})")) continue;
    const std::string name = R"([\s<>@=])" + RE2::QuoteMeta(file);
    if (!RE2::PartialMatch(bare, Join({name, ".*", name, R"(($|[\s;&|)]))"}, ""))) continue;
    return "all clients would share the file " + file + ": put {client_number} into its name";
  }
  return "";
}

/// A command of Cleave's inherits no variable, and has a PATH of its own.
std::string AssignmentsForLine(const std::string& line, Draft* draft) {
  std::set<std::string> assignments;
  for (const std::string& name : MatchesInLine(line, R"(\$\{?([A-Za-z]\w*))")) {
    const char* const value = std::getenv(name.c_str());
    if (value == nullptr || name == "HOME" || name == "PWD" || name == "PATH") continue;
    if (MayBeSecret(value, {std::from_range, draft->ports}) || RE2::PartialMatch(value, "'")) {
      draft->json["environment"][name]["from"] = name;
    } else {
      assignments.insert(Format("{}='{}'; ", name, value));
    }
  }
  for (const std::string& word : MatchesInLine(line, R"(([\w./+-]+))")) {
    if (word.contains('/') || FindUserProgram(word).empty()) continue;
    const std::string folder = std::filesystem::path(ProgramOfUser(word, *draft)).parent_path();
    if (!folder.empty()) assignments.insert(Format("PATH=\"{}:$PATH\"; ", folder));
  }
  return Join({assignments.begin(), assignments.end()}, "");
}

}  // namespace

std::string LineForBash(std::string line, Draft* draft) {
  RE2::Replace(&line, R"(^\s*\$\s+)", "");  // the prompt in a README
  RE2::Replace(&line, R"(([^&\\])&\s*$)", "\\1");
  if (const std::string why = WhatMisleadsInLine(line); !why.empty())
    throw UsageError(Format("in `{}`, {}", WithoutSecrets(line), why));
  line.insert(0, AssignmentsForLine(line, draft));
  RE2::GlobalReplace(&line, R"(\$\{([A-Za-z]\w*)\})", R"(${{\1}})");
  return AroundPlaceholders(line, *draft, WithoutPlaceholders);
}

}  // namespace cleave
