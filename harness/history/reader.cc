// Reads a whole history: recognises its format, reads its events, and handles the torn end that a
// crash leaves. Invariant: every line that is not blank becomes an event, an error or a warning.
#include "harness/history/reader.h"

#include <algorithm>
#include <cctype>
#include <cstring>

#include "harness/history/edn/edn_reader.h"
#include "harness/history/formats/formats.h"
#include "harness/history/formats/jepsen_text.h"
#include "harness/history/json/json_array.h"
#include "harness/history/json/json_event.h"
#include "harness/history/json/line_blocks.h"
#include "harness/history/reading/decoded_text.h"
#include "harness/history/reading/event_collector.h"
#include "harness/history/reading/event_fields.h"
#include "harness/history/reading/readings.h"
#include "harness/history/reading/text_source.h"
#include "harness/history/records/csv_records.h"
#include "harness/history/records/etcd_report.h"
#include "harness/history/records/json_records.h"
#include "harness/history/records/other_events.h"

namespace cleave {
namespace {

constexpr const char* kSpace = " \t\r\n";

bool IsBlank(std::string_view text) {
  return text.find_first_not_of(kSpace) == std::string_view::npos;
}

bool HasNul(std::string_view text) { return std::memchr(text.data(), 0, text.size()) != nullptr; }

/// Reads the formats that have one event per line. NUL bytes are forgiven in the last line only,
/// because the Journal leaves them there when its process is killed.
class LineReader {
 public:
  /// `line` is the number of lines before the pending text.
  LineReader(TextSource* source, EventCollector* collector, HistoryFormat format, size_t line)
      : source_(source),
        collector_(collector),
        format_(format),
        canonical_(collector),
        careful_(collector),
        jepsen_(collector),
        first_line_(line),
        line_(line) {}

  void Run() {
    // The fast reader knows only the usual name of the value.
    LineBlocks blocks(source_,
                      format_ == HistoryFormat::kJsonLines && collector_->spelling().field.empty());
    while (const LineBlock* block = blocks.Next()) {
      if (block->too_long) collector_->Abort(line_ + 1, "the line is longer than 1 GiB");
      Take(*block);
    }
    Tail();
    if (others_ == 0) return;
    const std::string more = others_ == 1 ? "" : ", like " + std::to_string(others_ - 1) + " more";
    collector_->Warn(first_other_, "the line is not an operation, so it was left out" + more);
  }

 private:
  void Take(const LineBlock& block) {
    size_t bytes = 0;
    for (const LexedLine& line : block.lines) {
      ++line_;
      bytes += line.text.size() + 1;
      if (!line.is_canonical || !Fast(line.canonical, block.tape)) Careful(line.text);
    }
    if (reserved_ == 0) Reserve(bytes);
  }

  /// Returns false if the careful reader must read the line.
  bool Fast(const CanonicalLine& line, const CanonicalTape& tape) {
    RawEvent event;
    if (!canonical_.Take(line, tape, &event)) return false;
    RefuseHole();
    if (collector_->independent()) {
      if (auto problem = SplitTuple(collector_->values(), &event)) {
        collector_->Fail(line_, std::move(*problem));
        return true;
      }
      // Equal keys need equal ids, which the loose lists of a transaction do not have.
      if (event.function == kTxn && event.key != kNoValue &&
          collector_->values().IsList(event.key)) {
        return false;
      }
    }
    if (line.has_index) collector_->NoteIndex(line.index, line_);
    collector_->Add(event, line_);
    return true;
  }

  void Careful(std::string_view line) {
    if (HasNul(line)) {
      RefuseHole();
      hole_ = line_;
      return;
    }
    if (IsBlank(line)) return;
    RefuseHole();
    if (auto problem = TryLine(line)) collector_->Fail(line_, std::move(*problem));
  }

  /// The text of the event in a line of Jepsen's, or "" if the line has none.
  std::string_view LoggedEvent(std::string_view line) const {
    const std::string_view text =
        format_ == HistoryFormat::kJepsenText ? line : JepsenLogMessage(line);
    if (format_ == HistoryFormat::kPorcupineEtcd) return IsPorcupineEvent(line) ? text : "";
    return IsJepsenEvent(text) ? text : "";
  }

  std::optional<std::string> TryLogLine(std::string_view line) {
    std::optional<std::string> plain;
    if (format_ == HistoryFormat::kJepsenLog && line.starts_with("{\"")) {
      plain = PlainLogLine(line);
      if (!plain) return "malformed JSON in a line of the log";
      line = *plain;
    }
    const std::string_view text = LoggedEvent(line);
    if (text.empty()) {
      if (logged_event_ && BeginsJepsenTest(line)) {
        collector_->Abort(line_, "a second test begins here: give each test a file of its own");
      }
      if (others_++ == 0) first_other_ = line_;
      return std::nullopt;
    }
    logged_event_ = true;
    RawEvent event;
    auto problem = format_ == HistoryFormat::kPorcupineEtcd && !IsBeyondPorcupine(line, collector_)
                       ? ParsePorcupineLine(line, collector_, &event)
                       : jepsen_.Parse(text, &event);
    if (!problem) collector_->Add(event, line_);
    return problem;
  }

  /// Text that was pasted often lacks its last newline, and its last line is the one that matters.
  void LastLogLine(std::string_view line) {
    const bool cut_nil = line.ends_with("\tn") || line.ends_with("\tni");
    if (cut_nil || TryLogLine(line)) return collector_->WarnTorn(line_);
    if (!LoggedEvent(line).empty() && std::isalnum(static_cast<unsigned char>(line.back()))) {
      collector_->Warn(line_, "the last line has no newline; if it was cut off, remove it");
    }
  }

  std::optional<std::string> TryLine(std::string_view line) {
    if (format_ != HistoryFormat::kJsonLines) return TryLogLine(line);
    RawEvent event;
    std::optional<int64_t> index;
    if (auto problem = careful_.Parse(line, &event, &index)) return problem;
    if (index) collector_->NoteIndex(*index, line_);
    collector_->Add(event, line_);
    return std::nullopt;
  }

  void RefuseHole() {
    if (hole_ != 0) collector_->Abort(hole_, "a NUL byte: the file is binary or damaged");
  }

  // Reads the text after the last newline.
  void Tail() {
    std::string_view text = source_->pending();
    const size_t last = text.find_last_not_of('\0');
    text = text.substr(0, last == std::string_view::npos ? 0 : last + 1);
    if (!IsBlank(text)) {
      ++line_;
      RefuseHole();
      if (HasNul(text)) {
        hole_ = line_;
      } else if (format_ == HistoryFormat::kPorcupineEtcd) {
        // Half a number is a number too, so only the newline shows that the line is whole.
        collector_->WarnTorn(line_);
      } else if (format_ != HistoryFormat::kJsonLines) {
        LastLogLine(text);
      } else if (auto problem = TryLine(text)) {
        if (careful_.well_formed())
          collector_->Fail(line_, std::move(*problem));
        else
          collector_->WarnTorn(line_);
      }
    }
    if (hole_ != 0) collector_->WarnTorn(hole_);
  }

  void Reserve(size_t bytes) {
    reserved_ = source_->size_hint() / std::max<size_t>(1, bytes / (line_ - first_line_));
    collector_->builder().Reserve(reserved_ + reserved_ / 32);
  }

  TextSource* source_;
  EventCollector* collector_;
  HistoryFormat format_;
  CanonicalEvents canonical_;
  JsonEventParser careful_;
  JepsenTextParser jepsen_;
  bool logged_event_ = false;
  const size_t first_line_;
  size_t line_;
  size_t hole_ = 0;                      // the line with NUL bytes, 0: none so far
  size_t others_ = 0, first_other_ = 0;  // lines of a log that are no events
  size_t reserved_ = 0;
};

/// Consumes the blank lines that the text begins with. Returns how many.
size_t SkipBlankLines(TextSource* source) {
  size_t lines = 0;
  for (;;) {
    const std::string_view text = source->pending();
    const size_t first = text.find_first_not_of(kSpace);
    const bool found = first != std::string_view::npos;
    // The blanks before an event on its own line stay, because messages count columns.
    const size_t blank = found ? text.substr(0, first).rfind('\n') + 1 : text.size();
    lines += static_cast<size_t>(std::count(text.begin(), text.begin() + blank, '\n'));
    source->Consume(blank);
    if (found || !source->Load()) return lines;
  }
}

/// Consumes the comment lines above JSON or EDN. Returns how many. A table's header may begin with
/// "#" too, and so does a tag of EDN.
size_t SkipTitle(TextSource* source) {
  const std::string_view text = source->pending();
  size_t begin = 0, lines = 0;
  for (size_t end = 0; (end = text.find('\n', begin)) != text.npos; begin = end + 1, ++lines) {
    const std::string_view line = text.substr(begin, end - begin);
    const bool tag = line.starts_with("#_") ||
                     (!line.starts_with("# ") && line.find_first_of("{[(") != line.npos);
    if (!IsBlank(line) && !line.starts_with("//") && (!line.starts_with('#') || tag)) break;
  }
  const size_t first = text.find_first_not_of(kSpace, begin);
  if (first == text.npos || text.find_first_of("{[(#", first) != first) return 0;
  source->Consume(begin);
  return lines;
}

/// Refuses a text that no format allows: an empty one, or only zeros.
void RefuseNothing(std::string_view text, EventCollector* collector) {
  if (IsBlank(text)) collector->Abort(1, "the file is empty: nothing was recorded");
  if (text.find_first_not_of('\0') == std::string_view::npos) {
    collector->Abort(1, "the file holds only zeros: it was created, and nothing was recorded");
  }
  if (text.size() >= 2 && (text[0] == '\0') != (text[1] == '\0')) {
    collector->Abort(1, "the file is not text, or it is UTF-16 without a byte order mark");
  }
}

/// Whether --columns says that JSON holds records. Events too may name a key or ignore a field.
bool ColumnsMeanRecords(std::string_view text, const RecordNames& names) {
  if (names.columns.empty()) return false;
  const auto has = [&](std::string_view part) { return text.find(part) != text.npos; };
  const bool events = has("\"process\"") && has("\"type\"") &&
                      ((has("\"f\"") && has("\"invoke\"")) || has("[[\""));
  return !events || std::ranges::any_of(names.columns, [](const auto& column) {
    return column.first != "key" && column.first != "ignore";
  });
}

/// `line` is the number of lines before `text`.
HistoryFormat Detect(std::string_view text, size_t line, const RecordNames& names,
                     EventCollector* collector) {
  const HistoryFormat format = DetectFormat(text);
  if (!names.columns.empty()) {  // the usual names are missing, by which records are recognised
    if (format == HistoryFormat::kDetect) return HistoryFormat::kCsv;
    const bool json = format == HistoryFormat::kJsonLines || format == HistoryFormat::kJsonArray;
    if (json && ColumnsMeanRecords(text, names)) return HistoryFormat::kRecords;
  }
  if (format != HistoryFormat::kDetect) return format;
  collector->Abort(line + 1,
                   HasNul(text)
                       ? "a NUL byte: the file is binary, not a history"
                       : "not a history: JSON lines, a JSON array of events, EDN, a log "
                         "of Jepsen's, CSV with a header or transactions by session are expected");
}

void ReadArray(TextSource* source, size_t lines, EventCollector* collector) {
  JsonEventParser parser(collector);
  ReadJsonArray(source, lines, collector, [&](std::string_view text, size_t line) {
    RawEvent event;
    std::optional<int64_t> index;
    if (auto problem = parser.Parse(text, &event, &index)) {
      collector->Fail(line, std::move(*problem));
      return;
    }
    if (index) collector->NoteIndex(*index, line);
    collector->Add(event, line);
  });
}

History Read(TextSource bytes, std::string_view name, const ReadOptions& options) {
  EventCollector collector(name, options.independent, options.spelling);
  bytes = WithoutZstd(std::move(bytes), std::string(name));
  TextSource* const source = &bytes;
  if (options.format == HistoryFormat::kCobra) {  // a binary file has no blank lines
    SessionTransactions sessions(&collector);
    ReadCobraLog(source, &collector, &sessions);
    sessions.Finish();
    return collector.Finish();
  }
  if (options.format == HistoryFormat::kDbcop) {
    ReadDbcop(source, 0, &collector);
    return collector.Finish();
  }
  bytes = AsUtf8(std::move(bytes), std::string(name));
  size_t blank = SkipBlankLines(source);
  RefuseNothing(source->pending(), &collector);
  if (options.format != HistoryFormat::kCsv) blank += SkipTitle(source);
  HistoryFormat format = options.format;
  const std::string_view text = source->pending();
  if (format == HistoryFormat::kDetect) {
    format = Detect(text, blank, options.records, &collector);
  } else if (format == HistoryFormat::kJsonArray || format == HistoryFormat::kJsonLines) {
    const HistoryFormat special = DetectJsonRecords(text);  // people say json for these too
    if (special != HistoryFormat::kDetect) format = special;
    if (ColumnsMeanRecords(text, options.records)) format = HistoryFormat::kRecords;
  }
  if (format == HistoryFormat::kJsonArray && text[text.find_first_not_of(kSpace)] != '[') {
    format = HistoryFormat::kJsonLines;  // people say json for both
  }
  if (format == HistoryFormat::kJsonLines && IsJsonStream(text)) format = HistoryFormat::kJsonArray;
  if (format == HistoryFormat::kJsonLines || format == HistoryFormat::kJsonArray) {
    if (SpellsEventsOtherwise(text, blank, options, &collector)) format = HistoryFormat::kRecords;
  }
  // The reader of records also translates numbers and synonyms.
  if (format != HistoryFormat::kRecords && format != HistoryFormat::kCsv) {
    collector.RenameFunctions(options.records.functions);
  }
  switch (format) {
    case HistoryFormat::kEdn: ReadEdn(source, blank, &collector); break;
    case HistoryFormat::kJsonArray: ReadArray(source, blank, &collector); break;
    case HistoryFormat::kAwditTest: ReadAwditTest(source, blank, &collector); break;
    case HistoryFormat::kPlume: ReadPlume(source, blank, &collector); break;
    case HistoryFormat::kDbcop: ReadDbcop(source, blank, &collector); break;
    case HistoryFormat::kRecords:
      ReadJsonRecords(source, blank, options.records, &collector);
      break;
    case HistoryFormat::kCsv: ReadCsvRecords(source, blank, options.records, &collector); break;
    case HistoryFormat::kEtcdReport: ReadEtcdOperations(source, blank, &collector); break;
    default: LineReader(source, &collector, format, blank).Run();
  }
  History history = collector.Finish();
  if (options.guesses != nullptr) *options.guesses = std::move(collector.guesses());
  const bool forgets_nil = format == HistoryFormat::kEdn || format == HistoryFormat::kJepsenText ||
                           format == HistoryFormat::kJepsenLog;
  if (options.guesses != nullptr && forgets_nil &&
      (collector.has_deletes() || options.records.for_own_model) &&
      options.records.omitted != RecordNames::Omitted::kUnknown) {
    DoubtNilReads(&history, options.guesses);
  }
  collector.left_out().Finish(name, options.records, &history, options.guesses);
  return history;
}

/// Reads a folder that has a log for each session, in the order of their names.
History ReadCobraFolder(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> logs;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".log") logs.push_back(entry.path());
  }
  std::sort(logs.begin(), logs.end());
  EventCollector collector(folder.string());
  SessionTransactions sessions(&collector);
  for (const std::filesystem::path& log : logs) {
    TextSource source = WithoutZstd(TextSource::OpenFile(log), log);
    ReadCobraLog(&source, &collector, &sessions);
  }
  sessions.Finish();
  return collector.Finish();
}

}  // namespace

bool MayBeFolder(HistoryFormat format) {
  return format == HistoryFormat::kCobra || format == HistoryFormat::kDbcop;
}

History ReadHistory(const std::filesystem::path& file, const ReadOptions& options) {
  if (MayBeFolder(options.format) && std::filesystem::is_directory(file)) {
    if (options.format == HistoryFormat::kCobra) return ReadCobraFolder(file);
    return ReadHistory(file / "history.bincode", options);
  }
  const bool standard_input = file == "-";
  if (!standard_input && IsEtcdReport(file)) return ReadEtcdReport(file);
  TextSource source = standard_input ? TextSource::StandardInput() : TextSource::OpenFile(file);
  return Read(std::move(source), standard_input ? "standard input" : file.string(), options);
}

History ReadHistoryText(std::string_view text, std::string_view name, const ReadOptions& options) {
  return Read(TextSource::FromMemory(text), name, options);
}

}  // namespace cleave
