// The latest transactions of a run, as a history of their own for the online checker.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "checkers/online/token.h"
#include "harness/history/history.h"

namespace cleave {

/// Appends are numbered through the whole run, in the order of their invocations.
struct NumberedElement {
  Token element;
  int64_t number = 0;  // 0: its append is forgotten
};

/// The longest list that was read from a key. Every other read is a prefix of it.
struct LongestList {
  int64_t key = 0;
  std::vector<NumberedElement> elements;
};

struct WindowStep {
  std::shared_ptr<const LongestList> list;
  int64_t append = 0;  // its number; 0 for a read
  size_t length = 0;   // of what a read returned
};

struct WindowTransaction {
  int32_t process = 0;
  int64_t call = 0;          // the index of the invocation
  int64_t first_append = 0;  // lower numbers belong to earlier transactions
  std::vector<WindowStep> steps;
};

class AppendWindow {
 public:
  void Add(EventType type, std::shared_ptr<const WindowTransaction> transaction) {
    events_.push_back({type, std::move(transaction)});
  }
  void KeepLast(size_t events) {
    while (events_.size() > events) events_.pop_front();
  }
  size_t size() const { return events_.size(); }

  /// The transactions that began within the window. Lists lack the elements of all others. Leaving
  /// a transaction out in this way never makes a possible history impossible.
  History ToHistory() const;

 private:
  struct Entry {
    EventType type;
    std::shared_ptr<const WindowTransaction> transaction;
  };
  std::deque<Entry> events_;
};

}  // namespace cleave
