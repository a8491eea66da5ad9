// Says which final values the clients' operations allow. Nodes can agree while a write is still on
// its way, so agreement is not enough. The table of the run's end decides that for a set or a
// counter. For a register it matters what each replica has returned, which the table lacks.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/generator.h"
#include "harness/run/live/end_table.h"
#include "workloads/types/replaced_value.h"

namespace cleave {

class AllowedEnds {
 public:
  /// `type` is "register", "set" or "counter".
  AllowedEnds(std::string type, WriteOrder order) : type_(std::move(type)), order_(order) {}

  /// Takes every event of a client before the final reads.
  void Take(const Event& event);
  std::vector<Json> Keys() const;

  /// The form in which answers are compared.
  Json Normal(Json value) const;
  /// Whether the key may end with this normal value.
  bool Allows(const EndTable& table, const Json& key, const Json& value) const;

  /// A new write that changes no normal value, whether it takes effect or not.
  Op NeutralWrite();

 private:
  const std::string type_;
  const WriteOrder order_;
  std::map<int32_t, Event> open_;  // by process
  std::map<std::string, int64_t> replicas_;
  std::map<Json, std::vector<RegisterAccess>> keys_;
  int64_t neutral_writes_ = 0;
  int64_t neutral_amount_ = 1;  // exceeds twice the sum of a counter, so a remainder undoes it
};

}  // namespace cleave
