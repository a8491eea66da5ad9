// The table of formats, and how each format is recognised.
#include "harness/history/format.h"

#include "harness/history/formats/formats.h"
#include "harness/history/formats/jepsen_text.h"
#include "harness/history/records/csv_records.h"
#include "harness/history/records/json_records.h"

namespace cleave {
namespace {

constexpr HistoryFormatInfo kFormats[] = {
    {"auto", HistoryFormat::kDetect, "recognised by how the file begins"},
    {"jsonl", HistoryFormat::kJsonLines, "one JSON object per line: Cleave's history.jsonl"},
    {"json", HistoryFormat::kJsonArray,
     "JSON: an array of events, as for elle-cli, or one object after another"},
    {"edn", HistoryFormat::kEdn, "EDN maps: Jepsen, Knossos, Elle; Porcupine's key-value files"},
    {"jepsen-txt", HistoryFormat::kJepsenText, "Jepsen's history.txt"},
    {"jepsen-log", HistoryFormat::kJepsenLog, "jepsen.log, also as JSON, or Jepsen's console"},
    {"etcd-log", HistoryFormat::kPorcupineEtcd, "Jepsen's log, as in Porcupine's etcd histories"},
    {"records", HistoryFormat::kRecords,
     "JSON: an object for each operation, with call and return time; Porcupine's structs"},
    {"csv", HistoryFormat::kCsv, "CSV or TSV: a row for each operation, with call and return time"},
    {"etcd-report", HistoryFormat::kEtcdReport,
     "etcd's robustness tests: the folder of a report, or one operations.json"},
    {"awdit-test", HistoryFormat::kAwditTest, "AWDIT's test format: lines like r KEY VALUE"},
    {"plume", HistoryFormat::kPlume, "Plume, PolySI: lines like r(KEY,VALUE,SESSION,TRANSACTION)"},
    {"dbcop", HistoryFormat::kDbcop, "dbcop: its JSON, or history.bincode or the folder of it"},
    {"cobra", HistoryFormat::kCobra, "Cobra: a session's log, or a folder of such logs"},
};

constexpr std::string_view kBlank = " \t\r\n,";  // in EDN a comma is a blank

std::string_view WithoutBlanks(std::string_view text) {
  const size_t first = text.find_first_not_of(kBlank);
  return first == std::string_view::npos ? std::string_view() : text.substr(first);
}

bool IsTagOrDiscard(std::string_view text) {
  if (!text.starts_with('#') || text.size() < 2) return false;
  const char c = text[1];
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c == ':';
}

/// Whether the text begins with something that only EDN has: a keyword, a comment, a list or a tag.
bool IsEdnOnly(std::string_view text) {
  return text.starts_with(':') || text.starts_with(';') || text.starts_with('(') ||
         IsTagOrDiscard(text);
}

/// {"params": …} or [[{"events": …
bool IsDbcopJson(std::string_view text) {
  const bool with_parameters = text.starts_with('{');
  for (const char bracket : with_parameters ? std::string_view("{") : std::string_view("[[{")) {
    if (!text.starts_with(bracket)) return false;
    text = WithoutBlanks(text.substr(1));
  }
  return text.starts_with(with_parameters ? "\"params\"" : "\"events\"");
}

bool IsEdnMap(std::string_view text) {
  return text.starts_with('{') && IsEdnOnly(WithoutBlanks(text.substr(1)));
}

/// The first event decides. In a log it may come after any amount of set-up.
HistoryFormat DetectJepsenText(std::string_view text) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    if (IsJepsenEvent(line)) return HistoryFormat::kJepsenText;
    if (line.find("jepsen.util - ") != line.npos) return HistoryFormat::kPorcupineEtcd;
    if (IsJepsenEvent(JepsenLogMessage(line))) return HistoryFormat::kJepsenLog;
    if (line.starts_with('{') && line.find("\"logger_name\"") != line.npos) {
      return HistoryFormat::kJepsenLog;
    }
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  const bool log = text.find(" jepsen.") != text.npos && text.find("INFO") != text.npos;
  return log ? HistoryFormat::kJepsenLog : HistoryFormat::kDetect;
}

}  // namespace

std::span<const HistoryFormatInfo> HistoryFormats() { return kFormats; }

std::optional<HistoryFormat> FindHistoryFormat(std::string_view name) {
  if (name == "tsv") return HistoryFormat::kCsv;
  if (name == "porcupine") return HistoryFormat::kRecords;
  for (const HistoryFormatInfo& info : kFormats) {
    if (name == info.name) return info.format;
  }
  return std::nullopt;
}

HistoryFormat DetectFormat(std::string_view text) {
  const std::string_view whole = text;
  text = WithoutBlanks(text);
  if (IsDbcopJson(text)) return HistoryFormat::kDbcop;
  const std::string_view object = text.starts_with('[') ? WithoutBlanks(text.substr(1)) : text;
  if (object.starts_with('{') && !IsEdnMap(object)) {
    const HistoryFormat records = DetectJsonRecords(object);
    if (records != HistoryFormat::kDetect) return records;
  }
  // A title may begin with anything, and an empty row of semicolons looks like a comment of EDN.
  if (!object.starts_with('{') && HasRecordHeader(whole)) return HistoryFormat::kCsv;
  if (IsEdnMap(text) || (IsEdnOnly(text) && text[0] != ':')) return HistoryFormat::kEdn;
  if (text.starts_with('[')) {
    const std::string_view first = WithoutBlanks(text.substr(1));
    if (IsEdnMap(first) || IsEdnOnly(first)) return HistoryFormat::kEdn;
    if (first.starts_with('{')) return HistoryFormat::kJsonArray;
    const HistoryFormat log = DetectJepsenText(text);  // its lines may begin with [TIME]
    return log == HistoryFormat::kDetect ? HistoryFormat::kJsonArray : log;
  }
  if (text.starts_with('{')) return HistoryFormat::kJsonLines;
  const std::string_view line = text.substr(0, text.find('\n'));
  if (IsAwditTestLine(line)) return HistoryFormat::kAwditTest;
  if (IsPlumeLine(line)) return HistoryFormat::kPlume;
  const HistoryFormat log = DetectJepsenText(text);
  return log == HistoryFormat::kDetect && LooksLikeTable(whole) ? HistoryFormat::kCsv : log;
}

}  // namespace cleave
