// Decides one key of `kv-append`, and finds the evidence of a violation.
//
// A linearizable history stays so without some of its gets, and without writes that the remaining
// gets cannot show. So when the search is stuck, the few gets near that place are checked alone.
// This mostly proves a violation without trying every order of the past.
#pragma once

#include "checkers/object/fast_path.h"
#include "checkers/object/search.h"
#include "checkers/strings/string_key.h"

namespace cleave {

class StringCheck {
 public:
  /// `model` is that of `kv-append`. The object must outlive the check.
  StringCheck(const Model& model, const ObjectHistory& object);

  /// The result has no `failed` and no `possible`. `bounds.steps` is the number of dead ends after
  /// which the search first counts as stuck, if that is less than usual.
  SearchResult Decide(const SearchBounds& bounds);
  /// Call it after a violation. It shrinks the evidence within the budget.
  FastResult Explain(const SearchBounds& bounds);

 private:
  using Indices = std::vector<uint32_t>;  // into key_.ops()

  Indices WritesNear(const Indices& gets) const;
  bool Impossible(Indices some, const Indices& more, const SearchBounds& bounds) const;
  bool RefuteNearby(size_t most_gets, const SearchBounds& bounds);
  std::string Words(const Indices& sources, const Indices& missed) const;

  const ObjectHistory& object_;
  const StringKey key_;
  Indices gets_;  // after a violation, these are enough to prove it
  Position stuck_ = 0;
};

}  // namespace cleave
