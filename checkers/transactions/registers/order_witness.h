// Finds an order of transactions that shows that a consistency model holds, as a witness.
#pragma once

#include "checkers/checker.h"
#include "checkers/transactions/registers/isolation_order.h"

namespace cleave {

struct OrderedModel {
  const char* name;
  IsolationLevel level;
};

/// The models that an order of transactions can show, the strongest first.
std::span<const OrderedModel> OrderedModels();
/// Finds one of these by its name; nullptr if no order can show the model.
const OrderedModel* FindOrderedModel(std::string_view name);

/// Takes the strongest of the models that `options` asks for, all of which must hold. For each of
/// them, adds the order of `history` that shows it to *options.witnesses. If there is none,
/// result->data["no-witness"] says why. `history` must come from `columns`, and `model` is
/// "list-append" or "rw-register". Costs what FindIsolationOrder does, within options.timeout.
void AddOrderWitnesses(const TransactionColumns& columns, const IsolationHistory& history,
                       const char* model, const CheckOptions& options, CheckResult* result);

}  // namespace cleave
