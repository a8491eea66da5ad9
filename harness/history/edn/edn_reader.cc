// Reads the events of an EDN file where they lie in the loaded block. If the end of the block cuts
// an event, it is parsed again from its first byte once more text is loaded. Invariant: everything
// before at_ has become events, errors or blanks.
#include "harness/history/edn/edn_reader.h"

#include <algorithm>
#include <cstring>

#include "harness/history/edn/edn_event.h"
#include "harness/history/edn/edn_fast_path.h"
#include "harness/history/json/json_array.h"

namespace cleave {
namespace {

class EdnReader {
 public:
  EdnReader(TextSource* source, size_t lines, EventCollector* collector)
      : fast_(source, collector),
        source_([this](char* to, size_t room) { return fast_.TakeText(to, room); },
                source->size_hint()),
        collector_(collector),
        scanner_(&collector->values()),
        parser_(collector, &scanner_),
        line_(lines + 1) {}

  void Run() {
    fast_.TakeEvents(&line_);
    source_.Load();
    Look();
    while (Step()) {
    }
    if (open_ != 0 && !collector_->failed()) {
      collector_->Abort(line_, std::string("the file is truncated: its list of events is never "
                                           "closed with ") +
                                   open_);
    }
  }

 private:
  // Reads one event or bracket, or loads more text. Returns false at the end.
  bool Step() {
    const char* const p = scanner_.Blank(at_);
    if (p == nullptr) return scanner_.ended() ? More() : Resync();
    if (scanner_.AtEnd(p)) {
      Commit(p);
      fast_.TakeEvents(&line_);
      return More();
    }
    if (open_ == 0 && (*p == '[' || *p == '(')) {
      open_ = *p == '[' ? ']' : ')';
    } else if (open_ != 0 && *p == open_) {
      open_ = 0;
    } else {
      return Event(p);
    }
    Commit(p + 1);
    return true;
  }

  bool Event(const char* p) {
    const size_t line = scanner_.line();
    RawEvent event;
    std::optional<int64_t> index;
    const char* const behind = parser_.Parse(p, &event, &index);
    if (behind == nullptr) {
      if (!scanner_.ended()) return Resync();
      const ptrdiff_t blank = p - at_;
      if (More()) return true;
      Torn(at_ + blank, line);
      return false;
    }
    if (parser_.problem()) {
      collector_->Fail(line, std::move(*parser_.problem()));
    } else {
      if (index) collector_->NoteIndex(*index, line);
      collector_->Add(event, line);
    }
    Commit(behind);
    return true;
  }

  void Commit(const char* p) {
    at_ = p;
    line_ = scanner_.line();
  }

  // Points the scanner at the pending text that was not read yet.
  void Look() {
    const std::string_view text = source_.pending();
    at_ = text.data();
    scanner_.Begin(text.data() + text.size(), line_);
  }

  // Loads as much text as is pending already, so that a long event is not parsed too often. Returns
  // false at the end of the file.
  bool More() {
    const size_t used = static_cast<size_t>(at_ - source_.pending().data());
    source_.Consume(used);
    const size_t wanted = 2 * source_.pending().size();
    if (wanted > 2 * kMaxEventBytes) {
      collector_->Abort(line_, "the event that begins here is longer than 1 GiB");
    }
    bool grew = false;
    while (source_.Load()) {
      grew = true;
      if (source_.pending().size() >= wanted) break;
    }
    Look();
    return grew;
  }

  // Reports the problem and goes on at the next line that begins like an event, so that one broken
  // event is one error.
  bool Resync() {
    const char* const bad = scanner_.problem_at();
    const std::string_view rest(bad, std::min<size_t>(32, static_cast<size_t>(End() - bad)));
    line_ = scanner_.line();
    collector_->Fail(line_, std::string(scanner_.problem()) + ", near \"" +
                                Excerpt(rest.substr(0, rest.find('\n'))) + "\"");
    at_ = bad;
    for (bool line_begins = false;; ++at_) {
      if (at_ == End() && !More()) return false;
      if (line_begins && (*at_ == '{' || *at_ == '#')) break;
      line_ += *at_ == '\n';
      line_begins = *at_ == '\n' || (line_begins && (*at_ == ' ' || *at_ == ',' || *at_ == '['));
    }
    scanner_.Begin(End(), line_);
    return true;
  }

  const char* End() const { return source_.pending().data() + source_.pending().size(); }

  // Handles a file that ends inside the event at p. On the last line this is what a crash leaves,
  // and only a warning.
  void Torn(const char* p, size_t line) {
    const bool last_line = std::memchr(p, '\n', static_cast<size_t>(End() - p)) == nullptr;
    if (open_ == 0 && last_line) return collector_->WarnTorn(line);
    collector_->Abort(line, "the file is truncated: the event that begins here never ends");
  }

  EdnFastPath fast_;
  TextSource source_;  // the text that the fast path leaves
  EventCollector* collector_;
  EdnScanner scanner_;
  EdnEventParser parser_;
  const char* at_ = nullptr;
  size_t line_;    // of at_
  char open_ = 0;  // closes the vector or list around the events; 0 if there is none
};

}  // namespace

void ReadEdn(TextSource* source, size_t lines, EventCollector* collector) {
  EdnReader(source, lines, collector).Run();
}

}  // namespace cleave
