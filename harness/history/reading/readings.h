// A file of another tool may contradict itself: a completion its invocation, or the times the order
// of the lines. Each side is a reading of the file. The user chooses one, or the verdict must not
// depend on the choice. The same holds for what a reader had to guess.
#pragma once

#include <functional>
#include <string>

#include "harness/history/reading/changed_updates.h"
#include "harness/history/reading/guesses.h"
#include "harness/history/verdict.h"

namespace cleave {

/// What the user said with --order and --trust.
struct Reading {
  enum class Order : uint8_t { kUnsaid, kLines, kTime };
  enum class Trust : uint8_t { kUnsaid, kInvocation, kCompletion };
  Order order = Order::kUnsaid;
  Trust trust = Trust::kUnsaid;
  bool operator==(const Reading&) const = default;
};

/// What a reading leaves open.
struct OpenQuestions {
  ChangedUpdates updates;
  bool order = false;
  ReaderGuesses guesses = {};
  bool initial = false;  // nobody said with which value registers begin
};

/// A read of nil in EDN says nothing. If the history has such reads, adds the doubt that they saw
/// nil. O(operations).
void DoubtNilReads(History* history, ReaderGuesses* guesses);

/// Rewrites the history as `reading` says, and notes that in its warnings. Throws
/// std::runtime_error if it is to be ordered by time and has no times. An update of a user's model
/// may return anything, so with `own_model` its answer contradicts nothing.
OpenQuestions ApplyReading(const Reading& reading, History* history, bool own_model = false);

/// Why `verdict` on the history cannot be relied on, with the option that settles it; or "". Calls
/// `judge` on a copy for each other reading that could change the verdict.
std::string DoubtAbout(Verdict verdict, const History& history, const OpenQuestions& open,
                       const std::function<Verdict(const History&)>& judge);

}  // namespace cleave
