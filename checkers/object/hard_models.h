// The fallbacks of models whose general search may never end, for histories without a fast path.
#pragma once

#include <string_view>

#include "checkers/object/guided_searches.h"

namespace cleave {

struct HardModel {
  std::string_view model;
  std::string_view advice;  // for an unknown verdict: a checker that is quick, but asks less
  GuidedResult (*search)(const ObjectHistory&, ValueId initial, const Budget&) = nullptr;
  /// A checker whose violations are violations of the model too, for a search that finds none.
  std::string_view refuter = {};
  bool refutes_first = false;  // because the search would take long to give up
};

/// nullptr if nothing helps.
const HardModel* FindHardModel(std::string_view model);

}  // namespace cleave
