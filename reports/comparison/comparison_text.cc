// Writes a comparison as text for a terminal, and as a Markdown table for documents.
#include <algorithm>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "reports/comparison/comparison.h"
#include "reports/html.h"

namespace cleave {
namespace {

constexpr size_t kTerminal = 100;   // columns of a usual terminal
constexpr size_t kWidestCell = 22;  // longer text is wrapped
constexpr char kBetween[] = "  ";

std::string Padded(const std::string& text, size_t width) {
  return text + std::string(width - std::min(width, CountCharacters(text)), ' ');
}

/// Breaks the text between words. A longer word has a line of its own.
std::vector<std::string> Wrap(const std::string& text) {
  std::vector<std::string> lines = {""};
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find(' ', at), text.size());
    const std::string word = text.substr(at, end - at);
    std::string& line = lines.back();
    if (line.empty()) {
      line = word;
    } else if (CountCharacters(line) + 1 + CountCharacters(word) <= kWidestCell) {
      line += " " + word;
    } else {
      lines.push_back(word);
    }
    at = end + 1;
  }
  return lines;
}

/// The label and a cell for each column; each cell has its lines.
using TextRow = std::vector<std::vector<std::string>>;

TextRow TitleRow(const Comparison& comparison) {
  TextRow row = {{""}};
  for (const ComparedColumn& column : comparison.columns) {
    std::vector<std::string>& lines = row.emplace_back();
    for (const std::string& part : column.title) {
      const std::vector<std::string> wrapped = Wrap(Printable(part));
      lines.insert(lines.end(), wrapped.begin(), wrapped.end());
    }
  }
  return row;
}

std::string Lines(const TextRow& row, const std::vector<size_t>& widths, size_t from, size_t to) {
  size_t height = 0;
  for (const std::vector<std::string>& cell : row) height = std::max(height, cell.size());
  std::string text;
  for (size_t i = 0; i < height; ++i) {
    std::string line;
    const auto add = [&](size_t column) {
      const bool has = column < row.size() && i < row[column].size();
      line += (column == 0 ? "" : kBetween) + Padded(has ? row[column][i] : "", widths[column]);
    };
    add(0);
    for (size_t column = from; column < to; ++column) add(column);
    text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }
  return text;
}

std::string Notes(const Comparison& comparison) {
  std::string text;
  if (!comparison.same.empty()) text += "All: " + Printable(Join(comparison.same, " · ")) + "\n";
  for (const std::string& note : comparison.notes) text += note + "\n";
  return text;
}

/// So that no text from a run becomes markup.
std::string MarkdownEscape(const std::string& text) {
  std::string escaped;
  for (const char c : Printable(text)) {
    if (std::string_view("\\|*_`<>[]&").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c == '\n' ? ' ' : c;
  }
  return escaped;
}

}  // namespace

std::string ComparisonText(const Comparison& comparison) {
  std::vector<TextRow> rows = {TitleRow(comparison)};
  for (const ComparedRow& row : comparison.rows) {
    TextRow& lines = rows.emplace_back();
    lines.push_back({(row.cells.empty() ? "" : "  ") + Printable(row.label)});
    for (const std::string& cell : row.cells) lines.push_back(Wrap(Printable(cell)));
  }
  std::vector<size_t> widths(comparison.columns.size() + 1);
  for (const TextRow& row : rows) {
    for (size_t column = 0; column < row.size(); ++column) {
      for (const std::string& line : row[column]) {
        widths[column] = std::max(widths[column], CountCharacters(line));
      }
    }
  }
  std::string text = Notes(comparison);
  for (size_t from = 1, to = 1; from < widths.size(); from = to) {
    size_t width = widths[0];
    do {
      width += sizeof kBetween - 1 + widths[to++];
    } while (to < widths.size() && width + sizeof kBetween - 1 + widths[to] <= kTerminal);
    text += "\n";
    for (const TextRow& row : rows) text += Lines(row, widths, from, to);
  }
  return text;
}

std::string ComparisonMarkdown(const Comparison& comparison) {
  std::string text = "| |", rule = "|---|";
  for (const ComparedColumn& column : comparison.columns) {
    text += " " + MarkdownEscape(Join(column.title)) + " |";
    rule += "---|";
  }
  text += "\n" + rule + "\n";
  for (const ComparedRow& row : comparison.rows) {
    const std::string label = MarkdownEscape(row.label);
    text += row.cells.empty() ? "| **" + label + "** |" : "| " + label + " |";
    for (size_t i = 0; i < comparison.columns.size(); ++i) {
      text += row.cells.empty() ? " |" : " " + MarkdownEscape(row.cells[i]) + " |";
    }
    text += "\n";
  }
  std::string notes;
  if (!comparison.same.empty())
    notes += "All: " + MarkdownEscape(Join(comparison.same, " · ")) + ".\n";
  for (const std::string& note : comparison.notes) notes += MarkdownEscape(note) + "\n";
  return text + (notes.empty() ? "" : "\n" + notes);
}

}  // namespace cleave
