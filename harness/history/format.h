// The formats that histories come in: their names, and how one is recognised.
#pragma once

#include <optional>
#include <span>
#include <string_view>

namespace cleave {

enum class HistoryFormat {
  kDetect,
  kJsonLines,
  kJsonArray,
  kEdn,
  kPorcupineEtcd,
  kAwditTest,
  kPlume,
  kDbcop,
  kCobra,
  kJepsenText,
  kJepsenLog,
  kRecords,
  kCsv,
  kEtcdReport,
};

/// A row of the table of formats: `name` is what --format says.
struct HistoryFormatInfo {
  const char* name;
  HistoryFormat format;
  const char* summary;
};

std::span<const HistoryFormatInfo> HistoryFormats();
/// Returns nothing if no format has this name.
std::optional<HistoryFormat> FindHistoryFormat(std::string_view name);

/// Recognises a format from `text`, the beginning of a file. Returns kDetect if it looks like no
/// format.
HistoryFormat DetectFormat(std::string_view text);

}  // namespace cleave
