// Notices a written value in a read's response that the target file takes for an error.
//
// Errors have numbers too, such as ports and terms, and one of them may equal a value by chance. So
// a place in a text counts only if it has had a written value in every response of that form.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/described/requests/meaning.h"

namespace cleave {

class StrayValues {
 public:
  /// A node's ports and addresses, which its errors may name.
  void NoteNode(const Placeholders& node);
  /// Call it before the request is sent.
  void NoteWrite(const Invocation& write);
  /// `kind` is the response's place in its account.
  void NoteRead(const Invocation& read, const RequestAnswer& answer, bool gave_value, size_t kind);

  /// The kinds of response that have dropped a value.
  std::set<size_t> Kinds() const;

 private:
  struct Place {
    bool cleared = false;  // it has had a number that was not written
    bool telling = false;  // it has had a value that chance would hardly give
    std::set<int64_t> values;
  };
  struct Form {
    std::vector<Place> places;
    std::set<size_t> kinds;
  };

  bool WasWritten(const std::string& key, int64_t number) const;

  std::map<std::string, std::pair<int64_t, int64_t>> ranges_;  // of each key's values
  std::set<int64_t> long_values_, of_nodes_;
  std::map<std::string, Form> forms_;  // by the text without its numbers
  std::set<std::string> forms_of_values_;
  std::set<size_t> with_large_value_;
  uint64_t values_read_ = 0;
};

/// Whether it has a part of a text that --value-size writes.
bool HasLargeValue(const std::string& text);

}  // namespace cleave
