// Converts text and JSON to HTML. Invariant: all text from outside passes through Escape or
// EscapeJson before it enters the page. Their results are valid UTF-8 without control characters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"

namespace cleave {

/// Escapes text for element content and quoted attributes, in HTML and in SVG. Invalid UTF-8
/// becomes U+FFFD, and control characters become their visible pictures (U+2400…). Tab and newline
/// stay.
std::string Escape(std::string_view text);
/// Escapes text for an attribute. Also escapes newlines and tabs, because XML would turn them into
/// spaces, and replaces U+FFFE and U+FFFF, which XML forbids.
std::string EscapeXml(std::string_view text);
/// Escapes a sentence, and sets what it quotes in backticks as code.
std::string WithCode(std::string_view text);
/// A relative link. Bytes that are not allowed in a URL are percent-encoded.
std::string RelativeLink(const std::string& path);
/// Repairs text like Escape, but without entities: valid UTF-8, no control characters.
std::string Printable(std::string_view text);

/// JSON for a <script type="application/json">. No text in it can end the element.
std::string EscapeJson(const Json& json);

/// A cell is HTML, not text; the header row is text.
using Row = std::vector<std::string>;
/// A table in a box that scrolls horizontally, so that the page does not have to.
std::string Table(const Row& header, const std::vector<Row>& rows, std::string_view caption);

/// A table without the columns that are empty in every row. "–" counts as empty.
std::string TableOfKnown(const Row& header, const std::vector<Row>& rows, std::string_view caption);

/// On a phone, each row of the table is a card, so that no column is out of sight.
std::string AsCards(const std::string& table);
/// A cell that begins with its column's heading when it is in a card.
std::string Labelled(const std::string& heading, const std::string& html);

/// JSON as it is, folded under a summary, which is HTML.
std::string FoldedJson(const std::string& summary, const Json& json, size_t most_bytes = 20'000);

/// Text in a <span> of a class of the style sheet.
std::string Span(std::string_view style, std::string_view text);

/// A large number with a caption below it, for a "figures" box.
std::string Figure(std::string_view number, std::string_view what);

/// A verdict as a coloured label with a symbol. Unknown words are shown as they are, without
/// colour.
std::string VerdictBadge(std::string_view verdict);

}  // namespace cleave
