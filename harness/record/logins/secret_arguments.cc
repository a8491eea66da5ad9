// See secret_arguments.h.
#include "harness/record/logins/secret_arguments.h"

#include <cstdlib>
#include <cstring>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/logins/store_url.h"

namespace cleave {
namespace {

std::string VariableOfArgument(size_t index) { return Format("CLEAVE_ARGUMENT_{}", index); }

/// A password may be anywhere in a malformed string.
std::string PublicConnectArgument(const std::string& text) try {
  return PublicStoreUrls(text);
} catch (const UsageError&) {
  return kRedacted;
}

}  // namespace

std::vector<std::string> PublicArguments(std::vector<std::string> words) {
  const std::string joined = "--connect=";
  for (size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "--connect") {
      words[i] = PublicConnectArgument(words[i]);
    } else if (words[i].starts_with(joined)) {
      words[i] = joined + PublicConnectArgument(words[i].substr(joined.size()));
    } else {
      words[i] = WithoutSecrets(words[i]);
    }
  }
  return words;
}

ChildOptions WithPublicArguments(ChildOptions child) {
  std::vector<std::string> shown = PublicArguments(child.argv);
  for (size_t i = 0; i < shown.size(); ++i) {
    if (shown[i] != child.argv[i]) child.environment[VariableOfArgument(i)] = child.argv[i];
  }
  child.argv = std::move(shown);
  return child;
}

std::vector<std::string> TakeSecretArguments(int argc, char** argv) {
  std::vector<std::string> words(argv, argv + argc);
  const std::vector<std::string> shown = PublicArguments(words);
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string variable = VariableOfArgument(i);
    if (const char* moved = std::getenv(variable.c_str())) {
      words[i] = moved;
      unsetenv(variable.c_str());
    } else if (shown[i] != words[i]) {
      std::memset(argv[i], ' ', words[i].size());
      shown[i].copy(argv[i], words[i].size());
    }
  }
  return words;
}

}  // namespace cleave
