// What every pass of the register search (frontier_pass.h) needs to know of one key's operations:
// the order of their events, a slot for each while it is open, and the classes of crashed ones.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/register/register_ops.h"

namespace cleave {

class FrontierPlan {
 public:
  /// `all` are in call order, and must outlive this object. Their values are below `values`.
  /// O(operations · log concurrency + values).
  FrontierPlan(std::span<const RegisterOp> all, size_t values);

  struct Happening {
    uint32_t op;
    bool is_return;
  };
  /// Crashed operations with the same effect are interchangeable, so only their number counts.
  struct CrashedClass {
    RegisterOp::Kind kind;
    uint32_t a, b;
  };

  /// The classes that make a value: first those of cas, then that of writes.
  std::span<const uint32_t> Makers(uint32_t value) const { return makers_.Of(value); }
  /// The classes of cas that expect a value.
  std::span<const uint32_t> Takers(uint32_t value) const { return takers_.Of(value); }

  const std::span<const RegisterOp> ops;
  const uint32_t other;  // stands for all values that no operation asks about
  /// In the order of events. Crashed operations that only observe are left out.
  std::vector<Happening> happenings;
  /// By operation: its slot, which no other operation has while it is open. If it crashed, its
  /// class.
  std::vector<uint32_t> place;
  std::vector<CrashedClass> classes;
  uint32_t slots = 0;
  /// By value: the last return of an operation that asks about it, or about a value to which
  /// crashed cas lead from it. Afterwards it is as good as `other`. Empty if there are no classes.
  std::vector<Position> last_asked;

 private:
  struct ClassesByValue {
    std::span<const uint32_t> Of(uint32_t value) const {
      return std::span(classes).subspan(begin[value], begin[value + 1] - begin[value]);
    }
    std::vector<uint32_t> begin, classes;
  };
  void OrderEvents();
  void Classify();
  void FindLastAsked();

  ClassesByValue makers_, takers_;  // empty if there are no classes
};

}  // namespace cleave
