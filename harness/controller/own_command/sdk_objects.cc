// See sdk_objects.h.
#include "harness/controller/own_command/sdk_objects.h"

namespace cleave {
namespace {

/// Whatever stands between two marks of JSON outside of a string, as a value that JSON allows.
std::string MendedWord(std::string_view word) {
  return TryParseJson(word).is_discarded() ? "null" : std::string(word);
}

/// JSON's own writer replaces the bytes that are not UTF-8, so this lets it quote the text. It then
/// takes the quotes of the backslashes and of the quotation marks back.
std::string MendedString(std::string_view inner) {
  const std::string quoted = DumpJson(Json(std::string(inner)));
  std::string mended;
  for (size_t i = 0; i < quoted.size(); ++i) {
    if (quoted[i] == '\\' && (quoted[i + 1] == '\\' || quoted[i + 1] == '"')) ++i;
    mended += quoted[i];
  }
  return mended;
}

}  // namespace

std::optional<Json> SdkObjectAt(std::string_view text) {
  constexpr std::string_view kMarks = "{}[]:,\" \t\r\n";
  std::string mended;
  int depth = 0;
  for (size_t at = text.find('{'); at < text.size();) {
    size_t end = at + 1;
    if (text[at] == '"') {
      while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
      if (end >= text.size()) break;
      mended += MendedString(text.substr(at + 1, end++ - at - 1));
    } else if (kMarks.contains(text[at])) {
      mended += text[at];
      depth += static_cast<int>(text[at] == '{') - static_cast<int>(text[at] == '}');
      if (depth == 0) return TryParseJson(mended);
    } else {
      end = std::min(text.find_first_of(kMarks, at), text.size());
      mended += MendedWord(text.substr(at, end - at));
    }
    at = end;
  }
  return std::nullopt;
}

Json CutSdkObjectAt(std::string_view text) {
  const size_t details = text.find("\"details\"");
  if (details == std::string_view::npos) return nullptr;
  return SdkObjectAt(std::string(text.substr(0, details)) + "\"details\":null}").value_or(Json());
}

}  // namespace cleave
