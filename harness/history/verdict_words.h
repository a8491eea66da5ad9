// The words in which the checkers, the terminal, junit.xml and the report speak of an anomaly.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/base/json.h"
#include "harness/history/history.h"

namespace cleave {

/// An explanation is built like a commit message. Its first line says what happened, in a sentence
/// for somebody who has never seen the store or the checker. The further lines, if there are any,
/// prove it with processes and events.
std::string WhatHappened(const std::string& explanation);
std::string WhyItIsWrong(const std::string& explanation);

/// Whether an operation returned a list that has the element which the anomaly's `detail` names.
/// Nothing if it returned no list, or if the anomaly is not about an element.
std::optional<bool> HasElement(const History& history, size_t operation, const Json& detail);

/// Describes an operation that an anomaly with this `detail` cites. If the anomaly is about an
/// element, a read of a long list says only whether it has that element: "read without 7234". Of a
/// read of whole tables it says what `detail` has under "shows" for the tables' store:
/// `scan "source": version 5 of order 17`.
std::string DescribeCited(const History& history, size_t operation, const Json& detail);

/// How many anomalies an anomaly with this `detail` stands for: "count" where several are alike.
uint64_t StandsFor(const Json& detail);

/// " on n3"; "" if the history does not say which node answered.
std::string OnNode(const History& history, size_t operation);

/// "3.1 s after"; "after" if the history has no times. The first operation returned before the
/// second one was called.
std::string HowLongAfter(const History& history, size_t first, size_t second);

/// "1,234,567".
std::string Grouped(uint64_t number);
/// "1 run", "1,200 runs".
std::string CountOf(size_t count, const std::string& noun);

/// Cuts `text` after at most `bytes` bytes, between two code points, and adds "…" if something is
/// left out.
std::string Shorten(std::string_view text, size_t bytes);
/// Nanoseconds as readable text: "412 µs", "1.83 s", "2 min 5 s".
std::string Duration(int64_t nanoseconds);

/// HowLongAfter for a sentence that says when the second one returned. If it was slow, this counts
/// until its return, and `wait` gets a sentence that says so, with a space before it.
std::string ReturnedHowLongAfter(const History& history, size_t first, size_t second,
                                 std::string* wait);

}  // namespace cleave
