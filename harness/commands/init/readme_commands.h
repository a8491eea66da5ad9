// The options of `cleave init` that describe a store as its README does.
#pragma once

#include <string>
#include <vector>

namespace cleave {

struct ReadmeCommands {
  std::vector<int> ports;  // may be empty
  std::vector<std::string> starts;
  std::string procfile;  // instead of `starts`
  std::vector<std::string> setup;
  std::string write, read;
  std::string client;                         // a URL or a program, instead of those two
  std::string cas, remove, status, promises;  // each may be empty
  std::string compose;                        // instead of all others
  std::vector<std::string> without;           // services of that file
  bool yes = false;                           // to trials that take minutes
};

}  // namespace cleave
