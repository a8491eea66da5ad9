// Turns the anomalies that were found into a verdict on the consistency models that were asked for.
#pragma once

#include <map>
#include <string>

#include "checkers/checker.h"
#include "checkers/transactions/consistency_models.h"

namespace cleave {

class ModelVerdict {
 public:
  /// Throws std::invalid_argument if `options` names an unknown model or anomaly. Writes to
  /// `result`, which must outlive this object.
  ModelVerdict(const CheckOptions& options, CheckResult* result);

  /// Counts an anomaly. `known_as` names the special case in the lattice that it is known to be, if
  /// there is one. Returns whether the anomaly is to be explained as well: it is proscribed, and
  /// one of the first of its class.
  bool Count(const std::string& name, const std::string& known_as = "");
  /// Adds an anomaly for which Count returned true.
  void Explain(Anomaly anomaly);
  /// Whether `name` is forbidden, and there are anomalies, each with more than so many operations.
  bool WantsShorterProof(const std::string& name, size_t operations) const;

  /// Adds models that another search found violated, with its anomalies.
  void Refute(const NameSet& models, CheckResult evidence);

  const NameSet& asked() const { return models_; }
  const NameSet& found() const { return found_; }

  /// Sets the verdict, the reason and the figures not, also-not, holds, cannot-tell, anomalies and
  /// allowed-anomalies. The verdict is invalid exactly if something proscribed was found, valid if
  /// all that was asked for is decided, and otherwise unknown.
  ///
  /// `decided`: the models that hold unless one of their anomalies was found. `searched`: the
  /// anomalies that would have been found if they were there. `undecided`: why neither can be
  /// relied on; "" if both can.
  void Conclude(const NameSet& decided, const NameSet& searched, const std::string& undecided);

 private:
  std::string InvalidReason(const NameSet& weakest, const NameSet& holds) const;
  /// The models and anomalies that were asked for and of which nothing is known.
  NameSet Open(const NameSet& holds, const NameSet& searched) const;

  const size_t max_anomalies_;
  NameSet models_, anomalies_;  // asked for
  NameSet proscribed_, found_, refuted_;
  std::map<std::string, uint64_t> counts_, allowed_;
  CheckResult& result_;
};

}  // namespace cleave
