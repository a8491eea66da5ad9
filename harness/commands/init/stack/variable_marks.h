// A draft may be committed, so it names the user's variables and has none of their values. While
// the draft is made, its texts have a mark in place of each value.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

class VariableMarks {
 public:
  /// `file` has the value unless the variable is exported; empty: no file has it.
  std::string Mark(const std::string& name, const std::string& value,
                   const std::filesystem::path& file);
  /// A shell splits the values in such a text at their blanks.
  std::string Unquoted(const std::string& text) const;
  static bool HasUnquoted(const std::string& text);

  std::string WithValues(const std::string& text) const;
  /// With ${NAME}, for the user to read.
  std::string WithNames(const std::string& text) const;
  /// The words for sh, which reads the marked values from its variables.
  static std::string ShellWords(const std::vector<std::string>& words);

  /// {"from": NAME} if the text is one mark, and otherwise the text. `folder` gets the draft.
  Json ReferenceOrText(const std::string& text, const std::filesystem::path& folder) const;
  /// Turns the marks in a role into placeholders, and gives the role the variables for them.
  void Resolve(Json* role, const std::filesystem::path& folder) const;

 private:
  struct Variable {
    std::string name, value;
    std::filesystem::path file;
  };

  std::map<std::string, Variable> variables_;  // by their names in a role
};

}  // namespace cleave
