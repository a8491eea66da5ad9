// See hard_models.h.
#include "checkers/object/hard_models.h"

#include <algorithm>
#include <iterator>

namespace cleave {
namespace {

constexpr std::string_view kAdviceForQueues = "--model queue checks all but the order";

constexpr HardModel kHardModels[] = {
    {"linearizable-counter",
     "--model counter --consistency linearizable checks the bounds of each read",
     SearchOneWayCounter, "counter", true},
    {"linearizable-set", "--model listing checks each element by itself", SearchSetWithRemoves,
     "listing"},
    {"multi-register", "--model rw-register checks the registers whose values are unique",
     SearchAsTransactions},
    {"stack", "the check is quick if the values are unique, and every pop has an answer",
     SearchStackWithCrashedPops},
    {"fifo-queue", kAdviceForQueues},
    {"unordered-queue", kAdviceForQueues},
    {"priority-queue", kAdviceForQueues},
};

}  // namespace

const HardModel* FindHardModel(std::string_view model) {
  const auto* row = std::ranges::find(kHardModels, model, &HardModel::model);
  return row == std::end(kHardModels) ? nullptr : row;
}

}  // namespace cleave
