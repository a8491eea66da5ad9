// "audit" in test.json: what the audit has compared and found. The judge makes a verdict of it.
#pragma once

#include "harness/run/audit/dump.h"

namespace cleave {

class AuditRecord {
 public:
  void Passed(const std::string& what) { Add("passed", what); }
  /// `failure`: the audit should have checked this. Otherwise the store does not offer it.
  void Unchecked(const std::string& what, bool failure);
  /// At least one node has given no dump that could be compared.
  void NoDump() { json_["no_dump"] = true; }
  /// The first line of `explanation` is a sentence of its own.
  void Found(const std::string& anomaly, const std::string& explanation,
             const std::vector<std::string>& nodes);
  /// One anomaly for each field, so that a known bug does not hide another. Its first sentence is
  /// `what`, followed by the place.
  void Found(const std::string& anomaly, const std::string& what, const std::string& why,
             const std::vector<std::string>& nodes, const std::vector<CopyDifference>& differences);

  /// Null if nothing was added.
  const Json& json() const { return json_; }

 private:
  void Add(const char* list, Json item);

  Json json_;
};

}  // namespace cleave
