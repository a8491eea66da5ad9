// Escapes text, repairs invalid UTF-8, and renders the HTML elements that several sections use.
#include "reports/html.h"

#include <unicode/utf8.h>

#include "harness/record/logins/store_url.h"

namespace cleave {
namespace {

constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

/// The length of the well-formed UTF-8 sequence at the start of `text`, or 0 if there is none.
size_t SequenceLength(std::string_view text) {
  size_t length = 0;
  UChar32 code = 0;
  U8_NEXT(text, length, text.size(), code);
  return code < 0 ? 0 : length;
}

/// U+2400 + c: the picture of a control character. U+2421 for DEL.
void AppendControlPicture(uint8_t c, std::string* out) {
  *out += "\xE2\x90";
  *out += static_cast<char>(0x80 + (c == 0x7F ? 0x21 : c));
}

template <class AppendAscii>
std::string Repair(std::string_view text, AppendAscii append_ascii) {
  std::string out;
  out.reserve(text.size() + text.size() / 8);
  while (!text.empty()) {
    const size_t length = SequenceLength(text);
    const auto c = static_cast<uint8_t>(text[0]);
    if (length == 0) {
      out += kReplacement;
    } else if (length > 1) {
      const bool c1_control = c == 0xC2 && static_cast<uint8_t>(text[1]) < 0xA0;
      out += c1_control ? kReplacement : text.substr(0, length);
    } else if ((c < 0x20 && c != '\n' && c != '\t') || c == 0x7F) {
      AppendControlPicture(c, &out);
    } else {
      append_ascii(text[0], &out);
    }
    text.remove_prefix(std::max<size_t>(length, 1));
  }
  return out;
}

}  // namespace

std::string EscapeXml(std::string_view text) {
  std::string out;
  for (const char c : Escape(text)) {
    if (c == '\n')
      out += "&#10;";
    else if (c == '\t')
      out += "&#9;";
    else
      out += c;
  }
  for (const char* forbidden : {"\xEF\xBF\xBE", "\xEF\xBF\xBF"}) {
    for (size_t at; (at = out.find(forbidden)) != std::string::npos;)
      out.replace(at, 3, "\xEF\xBF\xBD");
  }
  return out;
}

std::string WithCode(std::string_view text) {
  std::string html;
  for (;;) {
    const size_t open = text.find('`');
    const size_t close = open == text.npos ? open : text.find('`', open + 1);
    if (close == text.npos) return html + Escape(text);
    html += Escape(text.substr(0, open)) + "<code>" +
            Escape(text.substr(open + 1, close - open - 1)) + "</code>";
    text.remove_prefix(close + 1);
  }
}

std::string RelativeLink(const std::string& path) { return PercentEncoded(path, "/"); }

std::string Printable(std::string_view text) {
  return Repair(text, [](char c, std::string* out) { *out += c; });
}

std::string Escape(std::string_view text) {
  return Repair(text, [](char c, std::string* out) {
    switch (c) {
      case '<': *out += "&lt;"; break;
      case '>': *out += "&gt;"; break;
      case '&': *out += "&amp;"; break;
      case '"': *out += "&quot;"; break;
      case '\'': *out += "&#39;"; break;
      default: *out += c;
    }
  });
}

std::string EscapeJson(const Json& json) {
  std::string out;
  for (const char c : json.dump(-1, ' ', true, Json::error_handler_t::replace)) {
    switch (c) {  // they occur only inside strings, where an escape is equivalent
      case '<': out += "\\u003c"; break;
      case '>': out += "\\u003e"; break;
      case '&': out += "\\u0026"; break;
      default: out += c;
    }
  }
  return out;
}

std::string Table(const Row& header, const std::vector<Row>& rows, std::string_view caption) {
  std::string html = "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"" +
                     Escape(caption) + "\"><table><caption>" + Escape(caption) +
                     "</caption><thead><tr>";
  for (const std::string& cell : header) html += "<th scope=\"col\">" + Escape(cell) + "</th>";
  html += "</tr></thead><tbody>";
  for (const Row& row : rows) {
    html += "<tr>";
    for (const std::string& cell : row) {
      html += cell.size() < 16 ? "<td class=\"short\">" : "<td>";
      html += cell + "</td>";
    }
    html += "</tr>";
  }
  return html + "</tbody></table></div>";
}

std::string TableOfKnown(const Row& header, const std::vector<Row>& rows,
                         std::string_view caption) {
  Row known;
  std::vector<Row> cells(rows.size());
  for (size_t column = 0; column < header.size(); ++column) {
    const auto empty = [&](const Row& row) { return row[column].empty() || row[column] == "–"; };
    if (std::all_of(rows.begin(), rows.end(), empty)) continue;
    known.push_back(header[column]);
    for (size_t i = 0; i < rows.size(); ++i) cells[i].push_back(rows[i][column]);
  }
  return Table(known, cells, caption);
}

std::string AsCards(const std::string& table) { return "<div class=\"cards\">" + table + "</div>"; }

std::string Labelled(const std::string& heading, const std::string& html) {
  return html.empty() ? "" : "<span data-label=\"" + Escape(heading) + "\"></span>" + html;
}

std::string FoldedJson(const std::string& summary, const Json& json, size_t most_bytes) {
  return "<details><summary>" + summary + "</summary><pre tabindex=\"0\">" +
         Escape(Shorten(DumpJson(json, 1), most_bytes)) + "</pre></details>";
}

std::string Span(std::string_view style, std::string_view text) {
  return "<span class=\"" + std::string(style) + "\">" + Escape(text) + "</span>";
}

std::string Figure(std::string_view number, std::string_view what) {
  return "<div><b>" + Escape(number) + "</b><span>" + Escape(what) + "</span></div>";
}

std::string VerdictBadge(std::string_view verdict) {
  constexpr std::pair<std::string_view, const char*> kShapes[] = {
      {"valid", "✓"}, {"invalid", "✕"}, {"unknown", "?"}, {"vacuous", "◌"}};
  for (const auto& [word, shape] : kShapes) {
    if (word != verdict) continue;
    return "<span class=\"badge " + std::string(word) + "\"><span aria-hidden=\"true\">" + shape +
           "</span> " + std::string(word) + "</span>";
  }
  return Span("badge", verdict);
}

}  // namespace cleave
