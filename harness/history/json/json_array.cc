// Splits an array by counting brackets outside of strings. Whoever parses the elements decides
// whether they are JSON.
#include "harness/history/json/json_array.h"

namespace cleave {
namespace {

class JsonBrackets {
 public:
  /// Takes the next byte. Returns whether it closes the outermost bracket.
  bool Closes(char c) {
    if (escaped_) {
      escaped_ = false;
    } else if (in_string_) {
      escaped_ = c == '\\';
      in_string_ = c != '"';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '{' || c == '[') {
      ++depth_;
    } else if (c == '}' || c == ']') {
      return --depth_ == 0;
    }
    return false;
  }

 private:
  size_t depth_ = 0;
  bool in_string_ = false, escaped_ = false;
};

class ArraySplitter {
 public:
  ArraySplitter(TextSource* source, size_t lines, EventCollector* collector)
      : source_(source), collector_(collector), line_(lines + 1) {}

  void Run(const std::function<void(std::string_view, size_t)>& event) {
    const bool stream = SkipSpace() == '{';
    if (!stream) Expect('[');
    if (SkipSpace() == ']') return End();
    for (;;) {
      const char first = SkipSpace();
      if (first != '{') {
        if (first == 0 && Ended()) TooShort();
        collector_->Abort(line_, "an event must be a JSON object, but this one is not");
      }
      const size_t line = line_;
      const size_t length = ObjectLength();
      event(source_->pending().substr(0, length), line);
      source_->Consume(length);
      const char next = SkipSpace();
      if (stream) {
        if (next == ',') source_->Consume(1);
        if (SkipSpace() == 0 && Ended()) return;
        continue;
      }
      if (next == ']') return End();
      if (next == 0 && Ended()) TooShort();
      Expect(',');
    }
  }

 private:
  [[noreturn]] void TooShort() {
    collector_->Abort(line_, "the file is truncated: its array is never closed with ]");
  }

  bool Ended() { return source_->pending().empty() && !source_->Load(); }

  // Skips spaces. Returns the next byte, which stays pending, or 0 at the end of the text.
  char SkipSpace() {
    while (!Ended()) {
      const char c = source_->pending()[0];
      if (c != ' ' && c != '\n' && c != '\r' && c != '\t') return c;
      line_ += c == '\n';
      source_->Consume(1);
    }
    return 0;
  }

  void Expect(char wanted) {
    const char c = SkipSpace();
    if (c != wanted) {
      collector_->Abort(line_,
                        "malformed JSON array: a " + std::string(1, wanted) + " is missing here");
    }
    source_->Consume(1);
  }

  void End() {
    source_->Consume(1);
    if (SkipSpace() != 0 || !source_->pending().empty()) {
      collector_->Abort(line_, "there is text after the end of the array");
    }
  }

  // Loads the whole object that pending() begins with. Returns its length.
  size_t ObjectLength() {
    JsonBrackets brackets;
    const size_t first_line = line_;
    for (size_t at = 0;; ++at) {
      if (at == source_->pending().size()) {
        if (at > kMaxEventBytes) {
          collector_->Abort(first_line, "the event that begins here is longer than 1 GiB");
        }
        if (!source_->Load()) {
          collector_->Abort(first_line,
                            "the file is truncated: the event that begins here never ends");
        }
      }
      const char c = source_->pending()[at];
      if (c == '\n') ++line_;
      if (brackets.Closes(c)) return at + 1;
    }
  }

  TextSource* source_;
  EventCollector* collector_;
  size_t line_;
};

}  // namespace

bool IsJsonStream(std::string_view text) {
  const auto next = [&](size_t at, const char* blanks) {
    at = text.find_first_not_of(blanks, at);
    return at == text.npos ? '\0' : text[at];
  };
  if (next(0, " \t") != '{') return false;
  JsonBrackets brackets;
  for (size_t at = 0; at < text.size(); ++at) {
    // After a damaged first line of JSON lines, the next event begins.
    if (text[at] == '\n') return next(at, " \t\r\n") != '{' && next(at, " \t\r\n") != '\0';
    if (brackets.Closes(text[at])) return next(at + 1, " \t\r") == '{' || next(at + 1, " ") == ',';
  }
  return false;
}

void ReadJsonArray(TextSource* source, size_t lines, EventCollector* collector,
                   const std::function<void(std::string_view, size_t)>& event) {
  ArraySplitter(source, lines, collector).Run(event);
}

}  // namespace cleave
