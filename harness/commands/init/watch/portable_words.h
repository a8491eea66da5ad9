// Spells the words and variables of watched programs for a file that can be committed.
#pragma once

#include "harness/commands/init/store_layout.h"
#include "harness/project/script/seen_program.h"

namespace cleave {

class PortableWords {
 public:
  /// `typed` has the user's lines. `layout` gets the secrets that are used, and notes on them.
  PortableWords(const SeenStart& seen, std::string typed, StoreLayout* layout);

  /// With placeholders for the secrets, and for the user's folder and home.
  std::string Word(std::string text);
  /// Relative, if it lies in the user's folder.
  std::string Path(const std::filesystem::path& path) const;

  /// Its words, with a program that a node's PATH finds.
  std::vector<std::string> CommandOf(const SeenProgram& program) const;
  /// NAME=VALUE for what the command has set, and for those variables of the user's that the
  /// program's sources or its shim name, or that lead to files which it has opened.
  std::vector<std::string> VariablesOf(const SeenProgram& program);

 private:
  bool LeadsToFilesOf(const SeenProgram& program, const std::string& name,
                      const std::string& value) const;

  const std::filesystem::path folder_ = std::filesystem::current_path();
  const std::string typed_;
  const VariableValues dot_env_;
  const std::set<int> ports_;
  VariableValues inherited_;
  std::map<std::string, std::string> assignments_;              // names, by NAME=VALUE
  std::map<std::string, std::string, std::greater<>> secrets_;  // names; a prefix comes later
  StoreLayout& layout_;
};

}  // namespace cleave
