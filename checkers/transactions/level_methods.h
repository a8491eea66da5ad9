// How each consistency model is decided. Lists and registers share this table, so that a model has
// one meaning for both.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/sessions/consistency.h"
#include "checkers/transactions/consistency_models.h"
#include "checkers/transactions/registers/isolation_order.h"
#include "checkers/transactions/registers/weak_levels.h"

namespace cleave {

/// `session` decides if it is set, otherwise `weak` if it is set, otherwise `level`. A method
/// judges dependencies. The lattice says which anomalies of single reads the model forbids besides.
struct LevelMethod {
  const char* name = "";
  std::optional<WeakLevel> weak = std::nullopt;
  IsolationLevel level = {};
  const ConsistencyLevelInfo* session = nullptr;
  bool surveyed = false;  // whether an invalid history of registers is judged by it unasked
};

/// The surveyed methods come first, and among them the strongest.
const std::vector<LevelMethod>& LevelMethods();

/// The strongest models that `options` asks for. Each has a method: of models that no history tells
/// apart, one stands for all. Throws std::invalid_argument for an unknown name.
NameSet AskedModels(const CheckOptions& options);

/// Whether a model is one of single objects, such as `sequential` or a session guarantee.
bool OfSingleObjects(const std::string& model);

/// What `models` proscribe, and what implies one of `anomalies`.
NameSet ForbiddenAnomalies(const NameSet& models, const std::vector<std::string>& anomalies);

}  // namespace cleave
