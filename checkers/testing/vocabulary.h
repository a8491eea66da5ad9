// The few values that small test histories consist of, for every model. Random histories and those
// of the fuzz targets use the same ones. Only for tests.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/object/model.h"

namespace cleave {

class Vocabulary {
 public:
  /// Made once; thread-safe.
  static const Vocabulary& Get();

  /// The arguments that a function of the model may get,
  /// and the answers that its functions may give.
  const std::vector<ValueId>& Inputs(const ModelInfo& info, const std::string& function) const;
  const std::vector<ValueId>& Answers(const ModelInfo& info) const;
  /// Every function of every model.
  FunctionId Function(const std::string& name) const { return functions_.at(name); }

  /// A builder that knows all these values under the same ids. history() is what it makes without
  /// any event, for models to look values up in.
  HistoryBuilder Builder() const { return builder_; }
  const History& history() const { return history_; }

 private:
  Vocabulary();
  void AddLists(std::vector<ValueId> list, int more);

  HistoryBuilder builder_;
  std::vector<ValueId> ints_, pairs_, lists_, micro_, transactions_, strings_;
  std::vector<ValueId> versioned_, versioned_cas_;
  std::map<std::string, FunctionId> functions_;
  History history_;
};

}  // namespace cleave
