// The JSON type of everything that is not on a hot path: operation values in a run, evidence,
// results. Objects keep the order in which they were written, so that files read as their author
// meant them. json.cc parses and prints, because the library's own functions are templates that
// take seconds to compile in every file that uses them.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

extern template class nlohmann::basic_json<nlohmann::ordered_map>;  // in json.cc

namespace cleave {

using Json = nlohmann::ordered_json;

/// Throws Json::parse_error, which says where the error is. More than 4,096 levels of nesting are
/// an error too, because printing and comparing recurse into them.
Json ParseJson(std::string_view text);
/// Returns a discarded value (is_discarded()) if `text` is not JSON.
Json TryParseJson(std::string_view text);

/// Compact for indent -1, otherwise on several lines. Never throws because of the content: bytes
/// that are not UTF-8 become U+FFFD.
std::string DumpJson(const Json& json, int indent = -1);

}  // namespace cleave
