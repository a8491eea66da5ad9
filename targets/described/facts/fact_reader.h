// Makes terms and positions of the values that a node tells. It keeps account of each value that
// the file declares, so that none can go missing in silence. It does no I/O.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "targets/described/facts/fact_source.h"
#include "targets/described/facts/term_recorder.h"

namespace cleave {

struct ToldPosition {
  Json position;  // by name; the first one is ordered
  Json values;    // that it determines, by name; empty if they were not confirmed
  bool committed = false;
};

/// What one answer, or one line of a log, has told.
struct ToldFacts {
  TermStream stream;
  std::optional<uint64_t> term = {};
  std::optional<bool> leads = {};
  std::vector<ToldPosition> positions = {};
  std::string quote = {};  // see ToldTerm
  Json state = nullptr;    // for the rules of the source; null if it has none
  std::string source = {};
  bool delayed = false;        // see ToldTerm
  bool term_inferred = false;  // from the lines before this one

  bool empty() const { return !term && !leads && positions.empty() && state.empty(); }
};

/// A source, or one of its values, that has never told anything.
struct FactGap {
  std::string subject, why;
  bool owed = false;  // the run is no pass without it
};

class FactReader {
 public:
  /// The sources must outlive this.
  explicit FactReader(std::span<const FactSource> sources) : sources_(sources) {}

  /// Takes only what both answers agree on. Then the values were read between two equal positions.
  ToldFacts TakeAnswers(const std::string& node, const FactSource& source, const ProbeAnswer& first,
                        const ProbeAnswer& again);
  /// One entry for each source that matches.
  std::vector<ToldFacts> TakeLine(const std::string& node, const std::string& file,
                                  const std::string& line, bool delayed = false);

  std::vector<FactGap> Gaps() const;
  /// The roles that were seen, unless one was that of a leader.
  std::vector<std::string> RolesWithoutLeader() const;

 private:
  struct Account {
    std::set<std::string> usable;                 // names
    std::map<std::string, std::string> unusable;  // by name, an example
    std::string failure;                          // of the last answer without a value
    std::string example;                          // of an answer with values
    std::set<std::string> roles;
    bool heard = false, led = false;
  };

  ToldFacts Take(const FactSource& source, TermStream stream, const Json& values,
                 const Json& again);
  void CountValues(const FactSource& source, const Json& values);
  std::vector<FactGap> GapsOf(const FactSource& source, const Account& account) const;

  std::span<const FactSource> sources_;
  std::map<const FactSource*, Account> accounts_;
  std::map<TermStream, uint64_t> logged_terms_;  // the last one; without a file, that of any
  bool led_ = false;
};

/// For a store whose facts have shown only these roles.
std::string WhyNoLeaderAmong(const std::vector<std::string>& roles);

}  // namespace cleave
