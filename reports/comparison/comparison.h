// Puts the figures of several runs side by side: a column for each configuration, headed by what
// differs from the others.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/record/test_record.h"
#include "reports/run_figures.h"

namespace cleave {

struct ComparedRun {
  std::string name;  // its path, as the user knows it
  TestRecord test;
  Judgement results;
  std::string link;  // to its report, from where the page will be; "": none
};

/// Runs of one configuration, which differ only in their seeds.
struct ComparedColumn {
  std::vector<std::string>
      title;                 // what differs from other columns: "raft 0.1.0", "bug stale-read"
  std::vector<size_t> runs;  // indices into the runs that were compared
  RunFigures figures;
};

/// A figure in all columns. If there are no cells, it is the title of the rows that follow.
struct ComparedRow {
  std::string label;
  std::vector<std::string> cells;
  std::vector<double> sizes;  // what the cells say, as lengths of bars; empty for words, < 0: none
  std::optional<size_t> best = {};  // the one column that did better than all others
};

struct Comparison {
  std::vector<ComparedColumn> columns;
  std::vector<std::string> same;   // what all runs have in common
  std::vector<std::string> notes;  // what the reader must know to compare fairly
  std::vector<ComparedRow> rows;
};

/// If all runs have one configuration, and few enough to see them all, each has a column.
/// `brief`: each fault gets one row, as on a screen.
Comparison Compare(const std::vector<ComparedRun>& runs, bool brief = false);

/// A table for a terminal. Columns that do not fit beside each other follow below.
std::string ComparisonText(const Comparison& comparison);
std::string ComparisonMarkdown(const Comparison& comparison);
/// A page as safe as report.html, without script. `runs` are those that were compared.
std::string ComparisonPage(const Comparison& comparison, const std::vector<ComparedRun>& runs);

}  // namespace cleave
