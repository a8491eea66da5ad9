// See log_pattern.h. PCRE2's own limit of steps begins anew at each place in the line, and does not
// count the bytes that a repetition passes. So a callout keeps the budget.
#include "nemesis/logs/log_pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <array>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <utility>

namespace cleave {
namespace {

template <class T>
using OwnedByPcre = std::unique_ptr<T, void (*)(T*)>;

struct MatchBudget {
  int64_t bytes = 400'000'000;  // some tenths of a second
  int64_t place = 0;
};

int SpendOnStep(pcre2_callout_block* step, void* data) {
  constexpr int64_t kBytesPerStep = 32;  // a repetition passes so many in the time of a step
  auto& budget = *static_cast<MatchBudget*>(data);
  const auto place = static_cast<int64_t>(step->current_position);
  budget.bytes -= kBytesPerStep + std::abs(place - std::exchange(budget.place, place));
  return budget.bytes < 0 ? PCRE2_ERROR_CALLOUT : 0;
}

}  // namespace

struct LogPattern::Compiled {
  OwnedByPcre<pcre2_code> code;
  OwnedByPcre<pcre2_match_data> data = {pcre2_match_data_create(1, nullptr), pcre2_match_data_free};
  OwnedByPcre<pcre2_match_context> context = {pcre2_match_context_create(nullptr),
                                              pcre2_match_context_free};
};

LogPattern::LogPattern(const std::string& pattern) {
  constexpr uint32_t kMostKibibytes = 64 << 10;
  uint32_t options = PCRE2_ALT_BSUX | PCRE2_ALLOW_EMPTY_CLASS | PCRE2_MATCH_UNSET_BACKREF |
                     PCRE2_DOLLAR_ENDONLY | PCRE2_AUTO_CALLOUT;
  if (pattern.contains("\\u")) options |= PCRE2_UTF | PCRE2_MATCH_INVALID_UTF;
  // With its shortcuts, PCRE2 10.42 finds no "(?=a).*a" in "a".
  if (pattern.contains("(?=")) options |= PCRE2_NO_START_OPTIMIZE;
  const OwnedByPcre<pcre2_compile_context> context(pcre2_compile_context_create(nullptr),
                                                   pcre2_compile_context_free);
  pcre2_set_newline(context.get(), PCRE2_NEWLINE_ANYCRLF);
  int error = 0;
  PCRE2_SIZE offset = 0;
  pcre2_code* const code = pcre2_compile(reinterpret_cast<PCRE2_SPTR>(pattern.data()),
                                         pattern.size(), options, &error, &offset, context.get());
  if (code == nullptr) {
    std::array<PCRE2_UCHAR, 256> words = {};
    pcre2_get_error_message(error, words.data(), words.size());
    throw std::invalid_argument(reinterpret_cast<const char*>(words.data()));
  }
  compiled_ = std::make_shared<Compiled>(Compiled{{code, pcre2_code_free}});
  pcre2_set_heap_limit(compiled_->context.get(), kMostKibibytes);
}

bool LogPattern::FoundIn(std::string_view line) {
  if (gave_up_) return false;
  MatchBudget budget;
  pcre2_set_callout(compiled_->context.get(), SpendOnStep, &budget);
  const int found = pcre2_match(compiled_->code.get(), reinterpret_cast<PCRE2_SPTR>(line.data()),
                                line.size(), 0, 0, compiled_->data.get(), compiled_->context.get());
  gave_up_ = found < 0 && found != PCRE2_ERROR_NOMATCH;
  return found >= 0;
}

}  // namespace cleave
