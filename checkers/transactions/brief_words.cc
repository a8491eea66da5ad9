// See brief_words.h.
#include "checkers/transactions/brief_words.h"

#include <algorithm>

#include "checkers/words.h"
#include "harness/base/format.h"

namespace cleave {

std::string FoldedList(const ValueTable& values, ValueId list, size_t place) {
  constexpr size_t kLongestWhole = 5, kShown = 3;
  if (list == kNull) return "[]";
  const auto elements = values.Elements(list);
  const size_t size = elements.size();
  const bool whole = size <= kLongestWhole;
  if (place == kEndOfList && !whole) place = size - kShown + 1;
  const size_t begin = whole || place == 0 ? 0 : std::min(place, size) - 1;
  const size_t end = whole ? size : std::min(begin + kShown, size);
  std::string text = begin > 0 ? "[… " : "[";
  for (size_t i = begin; i < end; ++i) {
    text += (i > begin ? ", " : "") + values.ToShortText(elements[i]);
  }
  if (end < size) text += (end + 1 < size ? " … " : ", ") + values.ToShortText(elements.back());
  return text + "]";
}

std::string BriefNameOf(const TransactionColumns& columns, uint32_t transaction) {
  const Operation& op = columns.OperationOf(transaction);
  return Format("{}transaction{}", ProcessOf(columns.history, op), AtEvent(op.call));
}

Json BriefOnKey(const TransactionColumns& columns, std::span<const uint32_t> transactions,
                uint32_t key, size_t place) {
  const ValueTable& values = columns.history.values();
  const std::string name = KeyLabel(columns, columns.names[key].name);
  Json labels = Json::object();
  for (const uint32_t t : transactions) {
    std::string text;
    for (const MicroOp& m : columns.MopsOf(t)) {
      if (m.key != key) continue;
      text += text.empty() ? "" : ", ";
      text += m.write ? Format("append {} {}", name, values.ToShortText(m.value))
                      : Format("read {} = {}", name, FoldedList(values, m.value, place));
    }
    if (!text.empty()) labels[std::to_string(columns.OperationOf(t).call)] = text;
  }
  return labels;
}

std::string KeyLabel(const TransactionColumns& columns, ValueId name) {
  if (name == kNoValue) return "";
  const ValueTable& values = columns.history.values();
  return values.kind(name) == ValueKind::kString ? std::string(values.AsText(name))
                                                 : values.ToShortText(name);
}

}  // namespace cleave
