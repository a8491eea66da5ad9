// Finds out whether a copy is the state that the source had at one moment.
#pragma once

#include <vector>

#include "checkers/migration/damage.h"
#include "checkers/migration/row.h"

namespace cleave {

class Snapshot {
 public:
  explicit Snapshot(const MigrationHistory* history) : history_(*history) {}

  /// Adds the next row, which can have been like its copy during these reigns.
  void AddRow(std::vector<Reign>* reigns);
  /// Reports the rows that do not belong to the moment at which most do. O(rows log rows).
  void Judge(DamageList* damage) const;

 private:
  struct Span {
    uint32_t row;
    Reign reign;
  };
  Position Begin(const Reign& reign) const { return reign.Begin(history_); }
  Position End(const Reign& reign) const { return reign.End(history_); }
  bool Holds(const Reign& reign, Position moment) const {
    return Begin(reign) <= moment && moment < End(reign);
  }
  Position BestMoment() const;

  const MigrationHistory& history_;
  uint32_t rows_ = 0;
  std::vector<Span> spans_;  // by row; those of one row do not overlap, and are in order
};

}  // namespace cleave
