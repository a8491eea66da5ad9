// See verdict_words.h.
#include "harness/history/verdict_words.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <utility>

#include "harness/base/text.h"
#include "harness/base/visible_text.h"

namespace cleave {
namespace {

/// A description that is not longer than this is shown whole.
constexpr size_t kShortEnough = 40;

/// The value that `detail` calls the element; kNoValue if there is none.
ValueId ElementOf(const Json& detail, const ValueTable& values) {
  const auto element = detail.is_object() ? detail.find("element") : detail.end();
  if (!detail.is_object() || element == detail.end()) return kNoValue;
  const ValueId found = element->is_number_integer() ? values.FindInt(element->get<int64_t>())
                        : element->is_string() ? values.FindString(element->get<std::string>())
                                               : kNoValue;
  return found != kNoValue && values.ToShortJson(found) == *element ? found : kNoValue;
}

/// What `detail` says of a read of many rows; "" if nothing.
std::string ShownBy(const History& history, const Operation& op, const Json& detail) {
  const auto shows = detail.is_object() ? detail.find("shows") : detail.end();
  if (!detail.is_object() || shows == detail.end() || !shows->is_object()) return "";
  const ValueTable& values = history.values();
  if (op.input == kNoValue || values.kind(op.input) != ValueKind::kString) return "";
  const auto shown = shows->find(std::string(values.AsText(op.input)));
  return shown != shows->end() && shown->is_string() ? shown->get<std::string>() : "";
}

}  // namespace

std::string WhatHappened(const std::string& explanation) {
  return explanation.substr(0, explanation.find('\n'));
}

std::string WhyItIsWrong(const std::string& explanation) {
  const size_t end = explanation.find('\n');
  return end == std::string::npos ? "" : explanation.substr(end + 1);
}

std::optional<bool> HasElement(const History& history, size_t operation, const Json& detail) {
  const Operation& op = history.operations()[operation];
  const ValueId element = ElementOf(detail, history.values());
  const bool returned = op.outcome == Outcome::kOk && history.values().IsList(op.output);
  if (!returned || element == kNoValue) return std::nullopt;
  const auto shown = history.values().Elements(op.output);
  return std::find(shown.begin(), shown.end(), element) != shown.end();
}

std::string DescribeCited(const History& history, size_t operation, const Json& detail) {
  const Operation& op = history.operations()[operation];
  const std::string function = Shortened(history.FunctionName(op.function));
  if (detail.is_object() && detail.contains("labels")) {
    const Json& labels = detail["labels"];
    const auto label = labels.find(std::to_string(op.call));
    if (label != labels.end() && label->is_string()) return VisibleText(label->get<std::string>());
  }
  const std::string shown = ShownBy(history, op, detail);
  if (!shown.empty()) return function + " " + history.values().ToShortText(op.input) + ": " + shown;
  const std::string whole = history.Describe(operation);
  const auto has = HasElement(history, operation, detail);
  if (whole.size() <= kShortEnough || !has) return whole;
  return function + (*has ? " with " : " without ") +
         history.values().ToShortText(ElementOf(detail, history.values()));
}

uint64_t StandsFor(const Json& detail) {
  const auto count = detail.is_object() ? detail.find("count") : detail.end();
  const bool known = detail.is_object() && count != detail.end() && count->is_number_unsigned();
  return known ? std::max<uint64_t>(count->get<uint64_t>(), 1) : 1;
}

std::string OnNode(const History& history, size_t operation) {
  const std::string& node = history.node_names()[history.nodes()[operation]];
  return node.empty() ? "" : " on " + VisibleText(Shortened(node));
}

std::string HowLongAfter(const History& history, size_t first, size_t second) {
  const int64_t from = history.times()[first].ret, to = history.times()[second].call;
  return from == kNoTime || to <= from ? "after" : Duration(to - from) + " after";
}

std::string CountOf(size_t count, const std::string& noun) {
  return Grouped(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string Shorten(std::string_view text, size_t bytes) {
  if (text.size() <= bytes) return std::string(text);
  return FirstBytes(text, bytes) + "…";
}

std::string Grouped(uint64_t number) {
  const std::string digits = std::to_string(number);
  std::string text;
  for (size_t i = 0; i < digits.size(); ++i) {
    if (i > 0 && (digits.size() - i) % 3 == 0) text += ',';
    text += digits[i];
  }
  return text;
}

std::string Duration(int64_t nanoseconds) {
  if (nanoseconds < 0) {
    return std::string("−") + Duration(nanoseconds == INT64_MIN ? INT64_MAX : -nanoseconds);
  }
  const double seconds = static_cast<double>(nanoseconds) / 1e9;
  if (seconds >= 90) {
    const int64_t whole = std::llround(seconds);
    const auto with = [](std::string text, int64_t rest, const char* unit) {
      return rest == 0 ? text : text + " " + std::to_string(rest) + unit;
    };
    if (whole >= 3600) return with(Grouped(whole / 3600) + " h", whole / 60 % 60, " min");
    return with(std::to_string(whole / 60) + " min", whole % 60, " s");
  }
  const auto [scale, unit] = seconds >= 1      ? std::pair(1.0, " s")
                             : seconds >= 1e-3 ? std::pair(1e3, " ms")
                             : seconds >= 1e-6 ? std::pair(1e6, " µs")
                                               : std::pair(1e9, " ns");
  char text[32];
  std::snprintf(text, sizeof text, "%.3g", seconds * scale);
  return text + std::string(unit);
}

std::string ReturnedHowLongAfter(const History& history, size_t first, size_t second,
                                 std::string* wait) {
  constexpr int64_t kNoticeableWait = 50'000'000;
  const int64_t from = history.times()[first].ret;
  const auto [call, ret] = history.times()[second];
  if (from < 0 || call <= from || ret < call ||
      ret - call < std::max(kNoticeableWait, (call - from) / 10)) {
    return HowLongAfter(history, first, second);
  }
  *wait = " It had begun " + Duration(call - from) + " after that, and waited for " +
          Duration(ret - call) + ".";
  return Duration(ret - from) + " after";
}

}  // namespace cleave
