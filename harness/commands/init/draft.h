// A target file that `cleave init` makes from the commands of a store's README.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct Draft {
  std::filesystem::path folder;  // the user's, which gets the file
  std::vector<int> ports;        // of each node's clients
  Json json = Json::object();
  std::map<std::string, std::string> comments = {};  // by key, or by function of the client
  std::vector<std::string> notes = {};               // for the user, before anything starts
  std::vector<std::string> offers = {};  // lines of comment, with keys that the user may want
  std::vector<std::string> questions = {};      // for the user, before the first test
  std::set<std::filesystem::path> inputs = {};  // of the start command; these are no data
  std::set<std::filesystem::path> made = {};    // by its script
  std::set<std::string> words_of_servers = {};
  std::set<std::string> placeholders = {};  // that only the request at hand has
  bool is_early = false;   // nobody knows yet what the start command builds
  bool has_rules = false;  // the file says what the responses to reads and writes mean

  /// Ignores a note that it has already.
  void Note(const std::string& note);
  std::string Text() const;
};

// These throw UsageError.

/// The request that does what this command line does, on any node.
Json DraftRequest(const std::string& line, Draft* draft);

/// Sets "client" to one of Cleave's own clients by its URL, or to a program of the user's.
void DraftClient(const std::string& url_or_command, Draft* draft);

/// DraftRequest for the words of these two commands. Null if only curl itself can do it.
Json RequestOfGrpcurl(const std::vector<std::string>& words, Draft* draft);
Json RequestOfCurl(const std::vector<std::string>& words, Draft* draft);

/// A line for bash that finds the user's programs and variables. It refuses a line that could make
/// a correct store look broken.
std::string LineForBash(std::string line, Draft* draft);

/// Changes the text between the placeholders. Other braces are the store's, as in GraphQL.
std::string AroundPlaceholders(const std::string& text, const Draft& draft,
                               const std::function<std::string(const std::string&)>& change);

/// The program as a command in any folder finds it. Cleave gives its commands a PATH of its own.
std::string ProgramOfUser(const std::string& word, const Draft& draft);

}  // namespace cleave
