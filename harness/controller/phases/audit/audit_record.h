// "audit" in test.json: what the audit has compared and found. The judge makes a verdict of it.
#pragma once

#include "harness/controller/phases/audit/dump.h"
#include "harness/history/verdict.h"

namespace cleave {

class AuditRecord {
 public:
  void Passed(const std::string& what) { Add("passed", what); }
  /// A step that was due, and that failed or ran out of time.
  void Unfinished(const std::string& subject, const std::string& cause);
  /// A step that the store or the run does not allow.
  void NotOffered(const std::string& subject, const std::string& cause);
  /// At least one node has given no dump that could be compared.
  void NoDump() { json_["no_dump"] = true; }
  /// Whether a step has passed on dumps that show what the run has written.
  void Judged(bool data) {
    if (!json_.is_null()) json_["judged_data"] = data;
  }
  /// The first line of `explanation` is a sentence of its own. For `log_line`, see Anomaly.
  void Found(const std::string& anomaly, const std::string& explanation,
             const std::vector<std::string>& nodes, const std::string& log_line = "");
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

/// The steps in such a record that were due, and that failed or ran out of time.
std::vector<Unchecked> UnfinishedOfAudit(const Json& audit);

}  // namespace cleave
