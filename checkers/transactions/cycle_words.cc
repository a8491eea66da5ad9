// See isolation_words.h. Describes cycles of commits and cycles of versions.
#include <algorithm>

#include "checkers/transactions/cycle_shapes.h"
#include "checkers/transactions/registers/core_words.h"
#include "checkers/transactions/registers/isolation_words.h"

namespace cleave {
namespace {

class WeakWords {
 public:
  WeakWords(const TransactionColumns& registers, const IsolationHistory& history,
            const std::vector<WeakStep>& cycle)
      : words_(registers, history), registers_(registers), assumed_(AssumedOrders(history)) {
    for (const WeakStep& step : cycle) {
      if (step.edge.from != IsolationHistory::kInitial) Place(step.edge.from);
    }
    for (const WeakStep& step : cycle) {
      if (const AssumedOrder* assumed = AssumedOf(step.edge)) {
        Place(assumed->from), Place(assumed->to);
      }
    }
    for (const WeakStep& step : cycle) {
      if (step.edge.reason == CommitReason::kForced) Place(step.edge.reader);
      for (const CommitEdge& seen : step.seen_by) Place(seen.from), Place(seen.to);
    }
    for (const WeakStep& step : cycle) Place(step.edge.from);  // the initial state is the last one
  }

  std::string Sentence(const WeakStep& step) const {
    const CommitEdge& e = step.edge;
    if (e.reason != CommitReason::kForced) return Sentence(e);
    const bool initial = e.to == IsolationHistory::kInitial;
    std::string text =
        Name(e.reader) + " read " + registers_.KeyText(e.key) +
        (initial ? " as " + words_.Version(e.to, e.key) + ", its initial value"
                 : " from " + Name(e.to)) +
        ", although it had seen " + Name(e.from) + ", which wrote it" +
        (initial ? "." : " too. So " + Name(e.from) + " came before " + Name(e.to) + ".");
    for (const CommitEdge& seen : step.seen_by) text += " " + Sentence(seen);
    return text;
  }

  /// Draws the cycle, and the relations from which its forced edges follow.
  Json Picture(const std::vector<WeakStep>& cycle) const {
    std::vector<PictureEdge> edges;
    for (const WeakStep& step : cycle) {
      const CommitEdge& e = step.edge;
      Draw(e, Sentence(step), &edges);
      if (e.reason != CommitReason::kForced) continue;
      Draw({e.to, e.reader, CommitReason::kRead, e.key}, "", &edges);
      for (const CommitEdge& seen : step.seen_by) Draw(seen, "", &edges);
    }
    return DependencyPicture(registers_, words_.Transactions(named_), edges);
  }

  std::string Names() const {
    std::string text;
    for (const uint32_t t : named_) {
      if (t != IsolationHistory::kInitial) text += Name(t) + " is " + words_.Name(t) + ". ";
    }
    return text;
  }

  std::vector<uint32_t> Operations() const {
    std::vector<uint32_t> operations;
    for (const uint32_t t : named_) {
      if (t == IsolationHistory::kInitial) continue;
      operations.push_back(words_.OperationOf(t));
    }
    std::sort(operations.begin(), operations.end());
    return operations;
  }

 private:
  void Place(uint32_t t) { NameToo(t, &named_); }

  const AssumedOrder* AssumedOf(const CommitEdge& e) const {
    if (e.reason != CommitReason::kVersions) return nullptr;
    const auto place = std::find_if(assumed_.begin(), assumed_.end(), [&](const AssumedOrder& a) {
      return a.key == e.key && a.before == e.from && a.after == e.to;
    });
    return place == assumed_.end() ? nullptr : &*place;
  }

  std::string Name(uint32_t t) const {
    if (t == IsolationHistory::kInitial) return "the initial state";
    return CoreWords::Short(PlaceOf(t));
  }
  uint32_t PlaceOf(uint32_t t) const { return PlaceAmong(named_, t); }

  void Draw(const CommitEdge& e, std::string text, std::vector<PictureEdge>* edges) const {
    const RelationType type = e.reason == CommitReason::kRead      ? RelationType::kWr
                              : e.reason == CommitReason::kSession ? RelationType::kProcess
                                                                   : RelationType::kWw;
    PictureEdge edge =
        e.reason == CommitReason::kInitial
            ? PictureEdge{PlaceOf(e.from), PlaceOf(e.to), "first", ""}
            : words_.Pictured({e.from, e.to, type, e.key}, PlaceOf(e.from), PlaceOf(e.to), "");
    edge.text = std::move(text);
    const bool drawn = std::any_of(edges->begin(), edges->end(), [&](const PictureEdge& other) {
      return other.from == edge.from && other.to == edge.to && other.type == edge.type &&
             other.key == edge.key;
    });
    if (!drawn || !edge.text.empty()) edges->push_back(std::move(edge));
  }

  std::string Sentence(const CommitEdge& e) const {
    switch (e.reason) {
      case CommitReason::kRead:
        return words_.Sentence({e.from, e.to, RelationType::kWr, e.key}, Name(e.from), Name(e.to));
      case CommitReason::kSession:
        return words_.Sentence({e.from, e.to, RelationType::kProcess}, Name(e.from), Name(e.to));
      case CommitReason::kVersions: {
        std::string text =
            words_.Sentence({e.from, e.to, RelationType::kWw, e.key}, Name(e.from), Name(e.to));
        if (const AssumedOrder* assumed = AssumedOf(e)) {
          text +=
              " The reason: " + words_.Because(*assumed, [&](uint32_t t) { return Name(t); }) + ".";
        }
        return text;
      }
      case CommitReason::kInitial:
      case CommitReason::kForced: break;
    }
    return "Nothing came before the initial state.";
  }

  const CoreWords words_;
  const TransactionColumns& registers_;
  const std::vector<AssumedOrder> assumed_;
  std::vector<uint32_t> named_;
};

}  // namespace

Anomaly ExplainWeakCycle(const TransactionColumns& registers, const IsolationHistory& history,
                         const std::vector<WeakStep>& cycle, const std::string& level_name) {
  const auto forced = [](const WeakStep& step) {
    return step.edge.reason == CommitReason::kForced;
  };
  const auto count = std::count_if(cycle.begin(), cycle.end(), forced);
  const bool fractured = cycle.size() == 2 && count == 2 &&
                         cycle[0].edge.reader == cycle[1].edge.reader &&
                         cycle[0].edge.key == cycle[1].edge.key;
  const WeakWords words(registers, history, cycle);
  Anomaly anomaly;
  const bool sessions = std::any_of(cycle.begin(), cycle.end(), [](const WeakStep& step) {
    return step.edge.reason == CommitReason::kSession;
  });
  anomaly.name = count == 0  ? (sessions ? "G1c-process" : "G1c")
                 : fractured ? "fractured-read"
                             : "non-" + level_name;
  // One sentence says it all if a read returned the initial value after a write had been seen.
  const bool late = cycle[0].edge.reason == CommitReason::kInitial && count == 1;
  anomaly.explanation = (late ? "A read returned the initial value too late.\n"
                              : WhatACycleIs(cycle.size(), registers.noun(), "")) +
                        words.Names();
  for (const WeakStep& step : cycle) {
    if (!late || forced(step)) anomaly.explanation += words.Sentence(step) + " ";
  }
  anomaly.explanation.pop_back();
  anomaly.detail = words.Picture(cycle);
  anomaly.operations = words.Operations();
  return anomaly;
}

Anomaly ExplainCyclicVersions(const TransactionColumns& registers, const IsolationHistory& history,
                              const std::vector<AssumedOrder>& circle, const std::string& premise) {
  const CoreWords words(registers, history);
  std::vector<uint32_t> named;
  for (const AssumedOrder& a : circle) NameToo(a.from, &named), NameToo(a.to, &named);
  std::vector<uint32_t> cited = named;  // and those that wrote the versions
  for (const AssumedOrder& a : circle) {
    NameToo(a.before, &cited);
    if (a.after != IsolationHistory::kInitial) NameToo(a.after, &cited);
  }
  const auto name = [&](uint32_t t) { return CoreWords::Short(PlaceAmong(named, t)); };
  const std::string key = registers.KeyText(circle[0].key);
  std::vector<std::string> steps;
  for (const AssumedOrder& a : circle) {
    std::string step = words.Because(a, name) + ": so " + words.Version(a.before, a.key) +
                       " came before " + words.Version(a.after, a.key);
    if (a.after == IsolationHistory::kInitial) step += ", the initial value, which is impossible";
    steps.push_back(step + ".");
  }
  Anomaly anomaly;
  anomaly.name = "cyclic-versions";
  anomaly.explanation =
      premise + ", the versions of " + key +
      (circle[0].after != IsolationHistory::kInitial ? " form a cycle: each comes before the next. "
                                                     : " include one before the initial value. ");
  anomaly.explanation.back() = '\n';
  for (const uint32_t t : named) anomaly.explanation += name(t) + " is " + words.Name(t) + ". ";
  for (const std::string& step : steps) anomaly.explanation += step + " ";
  anomaly.explanation.pop_back();
  anomaly.detail = {
      {"key", registers.history.values().ToShortJson(registers.names[circle[0].key].name)},
      {"steps", steps}};
  anomaly.key = registers.names[circle[0].key].independent;
  for (const uint32_t t : cited) anomaly.operations.push_back(words.OperationOf(t));
  std::sort(anomaly.operations.begin(), anomaly.operations.end());
  return anomaly;
}

}  // namespace cleave
