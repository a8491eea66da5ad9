// The anomalies of a run, as suites, searches and shrinking tell them apart.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/record/results.h"

namespace cleave {

/// A bug of a store that the gallery or the target's pages describe.
struct PublishedBug {
  std::string id = {};  // "etcd-watch-misses-delete"; "": none
  std::string title = {};
  std::string link = {};       // a URL, or a page among Cleave's files
  std::string by_design = {};  // how to test the real promise; "" unless the vendor documents it
};

/// An anomaly that stands for all of its sort in one run. Of its evidence, it keeps only what the
/// members below say, so it has neither operations nor a detail. A night stores no explanation.
struct SeenAnomaly : Anomaly {
  SeenAnomaly() = default;
  SeenAnomaly(std::string its_name, std::string its_kind, std::string words, std::string line = {})
      : Anomaly{std::move(its_name), "", {}, kNoKey, nullptr, std::move(its_kind), std::move(line)},
        sentence(std::move(words)) {}

  std::string sentence;
  std::string ticket;  // if it is a known failure
  PublishedBug bug;    // that it looks like

  std::vector<std::string> features;  // of SQL, that the anomaly needs
  Json needs;         // see harness/verdict/needs.h; null for the runs of older releases
  size_t number = 0;  // in AnomaliesOf, from 1; 0: the night did not store it
  std::vector<std::string> broken;  // the levels that its check has refuted; not stored
  std::string check;                // that has found it
  uint64_t count = 0;               // of all anomalies of that check; 0: unknown
};
using SeenAnomalies = std::vector<SeenAnomaly>;

/// One of each sort, and at least one for each invalid check.
SeenAnomalies SeenAnomaliesOf(const Judgement& judgement);

/// The "needed-features" of an anomaly in a night, or of its detail in results.json. Files of
/// version 0.2 have them only in the kind: "write skew with crowd and tid-scan".
std::vector<std::string> NeededFeaturesAt(const Json& json, const std::string& kind);

}  // namespace cleave
