// The words of `go run` are its build flags, the package, and then the server's own arguments. So
// the server shows where the package ends, and `go build` takes the words up to there.
#include "harness/init/watch/build_advice.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/words.h"

namespace cleave {
namespace {

bool IsTemporary(const SeenProgram& program) {
  const bool cached = program.executable.native().find("/go-build/") != std::string::npos;
  std::error_code none;
  return cached || !exists(program.executable, none);
}

std::string AsTypedInShell(std::string word) {
  if (RE2::FullMatch(word, R"([\w./=:,@+-]+)")) return word;
  RE2::GlobalReplace(&word, "'", R"('\\'')");
  return "'" + word + "'";
}

/// The flags and the package. Empty unless `go run` has started the server, and `go build` takes
/// the same words.
std::vector<std::string> WordsOfGoBuild(const SeenStart& seen, const SeenProgram& server) {
  if (server.parent < 0) return {};
  const std::vector<std::string>& go = seen.programs[server.parent].words;
  if (go.size() < server.words.size() + 2 || std::filesystem::path(go[0]).filename() != "go" ||
      go[1] != "run") {
    return {};
  }
  std::vector<std::string> words(go.begin() + 2, go.end() - (std::ssize(server.words) - 1));
  const auto only_for_run = [](const std::string& word) {
    return RE2::FullMatch(word, "--?(exec|C)(=.*)?|[^-].*@.*");
  };
  if (std::ranges::any_of(words, only_for_run)) words.clear();
  return words;
}

}  // namespace

const SeenProgram* TemporaryServer(const SeenStart& seen) {
  for (const SeenServer& server : seen.servers) {
    if (IsTemporary(seen.programs[server.program])) return &seen.programs[server.program];
  }
  return nullptr;
}

std::string HowToBuild(const SeenStart& seen, std::vector<std::string> starts,
                       const std::filesystem::path& folder) {
  std::string advice = "the command builds the program \"" +
                       TemporaryServer(seen)->executable.filename().string() +
                       "\", but Cleave keeps no file that it writes. ";
  std::string builds, edits;
  std::set<std::pair<std::filesystem::path, std::vector<std::string>>> packages;
  std::set<std::filesystem::path> outputs;
  for (const SeenServer& one : seen.servers) {
    const SeenProgram& server = seen.programs[one.program];
    if (!IsTemporary(server)) continue;
    const std::vector<std::string> words = WordsOfGoBuild(seen, server);
    if (words.empty()) {
      const bool of_go = server.executable.native().find("/go-build") != std::string::npos;
      return advice + "Build " + (of_go ? "it" : server.executable.string()) + " yourself first";
    }
    if (!packages.emplace(server.folder, words).second) continue;
    // The name may be that of the package's folder, or of another file of the user's.
    std::filesystem::path output = server.folder / server.executable.filename();
    for (std::error_code none; exists(output, none) || !outputs.insert(output).second;)
      output += ".bin";
    const std::string program = AsTypedInShell("./" + output.filename().string());
    std::string typed, pattern = R"(\S*\bgo\s+run)";
    for (const std::string& word : words) {
      typed += " " + AsTypedInShell(word);
      pattern += R"(\s+)" + RE2::QuoteMeta(word);
    }
    const std::string build = Join({"go build -o ", program, typed}, "");
    const std::string place = AsTypedInShell(server.folder.lexically_relative(folder));
    builds += "\n  " + (place == "." ? build : Join({"(cd ", place, " && ", build, ")"}, ""));
    int replaced = 0;
    for (std::string& start : starts)
      replaced += RE2::GlobalReplace(&start, pattern + R"((\s|$))", program + "\\1");
    if (replaced == 0) edits += Join({"\nPut ", program, " in place of `go run", typed, "`."}, "");
  }
  advice += "Build it first:" + builds + edits + "\nThen run `init` again";
  if (!starts.empty()) advice += " with:";
  for (const std::string& start : starts) advice += "\n  --start " + AsTypedInShell(start);
  return advice;
}

}  // namespace cleave
